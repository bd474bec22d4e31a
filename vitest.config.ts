import { readdirSync } from "node:fs";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { defineConfig, type Plugin } from "vitest/config";

const root = fileURLToPath(new URL(".", import.meta.url));

/** Started in the folder of a package, Vitest runs only the tests of that package. */
const packages = ["packages", "apps", "tools"].flatMap((group) =>
  readdirSync(join(root, group)).map((name) => `${group}/${name}`),
);
const ownPackage = packages.find((folder) => resolve(root, folder) === process.cwd());
const otherPackages = packages.filter((folder) => ownPackage && folder !== ownPackage);

/**
 * Tests that take long run only when they are asked for by name (`npx vitest run recipes.long`), and
 * `*.long.test.ts` also under CI, `*.nightly.test.ts` every night.
 */
const leftOut = ["long", "nightly"].filter((kind) => {
  const isNamed = process.argv.some((word) => word.includes(`.${kind}`));
  return !isNamed && !(kind === "long" && process.env["CI"]);
});

/**
 * Files that start programs or change their own process get a process each. The others share a few,
 * which load the sources once; this takes a third of the time.
 */
const ownProcess = [
  "apps/**",
  "tools/{bench,faults,interop,mutation,run,site,tidy}/**",
  "packages/*/test/node/**",
  "packages/agent/test/log/syslog-socket.test.ts",
  // It looks at the spare memory of the process, which other tests would have filled.
  "packages/swim/test/wire/stream-buffer.test.ts",
];

/**
 * Files that Windows leaves out. They need `/bin/sh` and its programs, signals, file modes, links or
 * socket files, or expect the paths and errors of POSIX. `npm run test:windows` covers some of this.
 */
const needsPosix = [
  "apps/agent/test/reload-and-validate.test.ts",
  "apps/agent/test/systemd-notify.test.ts",
  "apps/cli/test/process-list-secrets.test.ts",
  "apps/cli/test/startup.test.ts",
  "packages/agent/test/config/agent-network.test.ts",
  "packages/agent/test/config/secret-args.test.ts",
  "packages/agent/test/discovery/mdns.test.ts",
  "packages/agent/test/doctor/in-process-doctor.test.ts",
  "packages/agent/test/doctor/quoting.test.ts",
  "packages/agent/test/handler/handler-runner.test.ts",
  "packages/agent/test/joining/join-sources.test.ts",
  "packages/agent/test/log/syslog-socket.test.ts",
  "packages/agent/test/node/agent.test.ts",
  "packages/agent/test/node/rpc-unix-socket.test.ts",
  "packages/agent/test/services/local-instances.test.ts",
  "packages/agent/test/services/definitions.test.ts",
  "packages/agent/test/services/local-service-tags.test.ts",
  "packages/agent/test/shell/shell.test.ts",
  "packages/agent/test/state/tags-file.test.ts",
  "packages/cli/test/agent-connection.test.ts",
  "packages/cli/test/commands/gateway-commands.test.ts",
  "packages/cli/test/commands/simple-commands.test.ts",
  "packages/gateway/test/agent/adapters.test.ts",
  "packages/gateway/test/http/secrets.test.ts",
  "packages/gateway/test/templates/template-runner.test.ts",
  "packages/serf/test/node/files-on-disk.test.ts",
  "packages/serf/test/node/replace-file.test.ts",
  "packages/serf/test/node/special-file.test.ts",
  "tools/interop/test/beginner-errors.test.ts",
  "tools/interop/test/handlers.test.ts",
];

const leftOutFiles = ["**/node_modules/**", "**/dist/**", "**/*.types.test.ts"].concat(
  leftOut.map((kind) => `**/*.${kind}.test.ts`),
  otherPackages.map((folder) => `${folder}/**`),
  process.platform === "win32" ? needsPosix : [],
);

const SOURCE = /(\/(?:packages\/[^/]+|tools\/simulator))\/src\/(.+)\.ts$/;
const BUILT = /\/(?:packages\/[^/]+|tools\/simulator)\/dist\//;

/**
 * Replaces each source file of a package by its built file. Node loads these itself, and runs them
 * faster than Vitest runs sources, where each use of an imported name is a function call.
 */
const builtPackages: Plugin = {
  name: "built-packages",
  enforce: "pre",
  async resolveId(id, importer) {
    const found = await this.resolve(id, importer);
    return found && { ...found, id: found.id.replace(SOURCE, "$1/dist/$2.js") };
  },
};

/** `npm test` builds first, and tests the result. `npx vitest` tests the sources and needs no build. */
const isBuilt = process.env["TEST_BUILT"] === "1";
const conditions = isBuilt ? ["node"] : ["@x/source"];

/** `npm test` counts the tests from a report of each package, which turbo keeps. */
const report = { outputFile: join(process.cwd(), "reports", "tests.json") };

export default defineConfig({
  root,
  plugins: isBuilt ? [builtPackages] : [],
  resolve: { conditions },
  ssr: { resolve: { conditions, externalConditions: conditions } },
  test: {
    server: { deps: { external: [BUILT] } },
    setupFiles: ["tools/run/property-seed.ts"],
    ...(process.env["TURBO_HASH"] && { reporters: ["minimal", ["json", report]] }),
    // Simulations run with a hundred seeds under CI, and with a thousand every night.
    env: process.env["CI"] ? {} : { SIM_SEEDS: process.env["SIM_SEEDS"] ?? "3" },
    // Agents that tests spawn are not measured, so an uncovered line is not necessarily dead.
    coverage: {
      provider: "v8",
      include: ["{packages,apps}/*/src/**/*.{ts,tsx}"],
      reporter: ["text-summary", "html", "json"],
      reportOnFailure: true,
    },
    pool: "forks",
    maxWorkers: 2,
    testTimeout: 60_000,
    hookTimeout: 60_000,
    projects: [
      {
        extends: true,
        test: {
          name: "own process",
          include: ownProcess.map((files) => files.replace(/\*\*$/, "**/*.test.ts")),
          exclude: leftOutFiles,
          benchmark: { include: ["{packages,tools}/*/bench/**/*.bench.ts"] },
        },
      },
      {
        extends: true,
        test: {
          name: "shared process",
          include: ["packages/*/test/**/*.test.ts", "tools/*/test/**/*.test.ts"],
          exclude: [...leftOutFiles, ...ownProcess],
          isolate: false,
          benchmark: { include: [] },
        },
      },
    ],
  },
});
