/**
 * Makes the bundles: one file for the commands, one for the agent, and one for each part that only
 * some agents need.
 *
 * This also runs after an installation from the git URL, so it uses only the sources and the
 * runtime dependencies. Why there are bundles: docs/decisions/0002-two-bundles.md.
 */
import { copyFileSync, existsSync, readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";

export const root = fileURLToPath(new URL("../../", import.meta.url));
export const clock = fileURLToPath(new URL("clock.mjs", import.meta.url));
const loader = fileURLToPath(new URL("load-bundle.cjs", import.meta.url));

/** Loaded for the first regular expression in a query. */
const re2 = { name: "re2.cjs", entry: "re2js" };
/**
 * Loaded by agents with an HTTP or DNS address. Its compiled code is not stored, since such a start
 * may take longer.
 */
const gateway = { name: "gateway.cjs", entry: "apps/agent/src/gateway.ts", keepsCode: false };
/** Loaded by agents with services, and by `serf check`. */
const checks = {
  name: "checks.cjs",
  entry: "packages/agent/src/services/checks/index.ts",
  keepsCode: false,
};
/** Loaded by an agent when it is asked to examine itself. */
const doctor = {
  name: "doctor.cjs",
  entry: "packages/agent/src/doctor/agent-doctor.ts",
  keepsCode: false,
};
/** Loaded by agents with `-discover`. */
const mdns = { name: "mdns.cjs", entry: "packages/agent/src/discovery/mdns.ts", keepsCode: false };
/**
 * In the order in which they are made: the commands are needed to run the agent's typical tasks.
 */
export const serfBundles = [
  re2,
  gateway,
  mdns,
  checks,
  doctor,
  { name: "serf.cjs", entry: "apps/cli/src/main.ts" },
  { name: "agent.cjs", entry: "apps/cli/src/agent-bundle.ts" },
];
export const agentBundles = [
  re2,
  gateway,
  mdns,
  checks,
  doctor,
  { name: "serf-agent.cjs", entry: "apps/agent/src/main.ts" },
];

/**
 * Bundles a program into a folder, together with its loader.
 *
 * @param bundles - items of the list above.
 * @param more - additional options for esbuild.
 * @returns all source files of the bundles.
 */
export async function bundleInto(folder, bundles, more = {}) {
  copyFileSync(loader, join(folder, basename(loader)));
  const inputs = new Set([fileURLToPath(import.meta.url), loader]);
  for (const each of bundles) {
    for (const input of await bundle(folder, each, more)) inputs.add(join(root, input));
  }
  return inputs;
}

async function bundle(folder, { name, entry }, { plugins = [], ...more }) {
  const isPackage = !entry.includes("/");
  const { metafile } = await build({
    absWorkingDir: root,
    ...(isPackage
      ? { stdin: { contents: `export { RE2JS } from "${entry}";`, resolveDir: serfPackage } }
      : { entryPoints: [entry] }),
    outfile: join(folder, name),
    bundle: true,
    metafile: true,
    platform: "node",
    format: "cjs",
    target: "node20.19",
    // The needed part of the project's tsconfig, which is not installed with the project.
    tsconfigRaw: { compilerOptions: { target: "ES2023", verbatimModuleSyntax: true } },
    // Names are kept, so that stack traces are readable.
    minifyWhitespace: true,
    minifySyntax: true,
    legalComments: "linked",
    // `import()` becomes `require()`, which the loader supports.
    supported: { "dynamic-import": false },
    // Node loads `performance` when it is first used, which takes too long.
    inject: [clock],
    alias: { "node:perf_hooks": clock },
    plugins: [...plugins, laterBundles(name), ownPackages, dashboard, laterNodeModules],
    logLevel: "warning",
    ...more,
  });
  return Object.keys(metafile.inputs).filter((input) => !/^later(-node)?:|^<stdin>/.test(input));
}

const serfPackage = join(root, "packages", "serf");

/**
 * Other bundles are loaded at their first use. RE2 is loaded when the first expression is compiled.
 */
function laterBundles(own) {
  return {
    name: "later-bundles",
    setup(build) {
      const leaveTo = (bundle, filter) => {
        if (own === bundle) return;
        build.onResolve({ filter }, () => ({ path: `./${bundle}`, external: true }));
      };
      if (own === "serf.cjs") leaveTo("agent.cjs", /^@x\/agent-app$/);
      leaveTo(gateway.name, /^(\.\/gateway\.ts|@x\/gateway)$/);
      leaveTo(checks.name, /^(\.\.\/services\/checks\/index\.ts|@x\/agent\/checks)$/);
      leaveTo(doctor.name, /^\.\/doctor\/agent-doctor\.ts$/);
      leaveTo(mdns.name, /^\.\/discovery\/mdns\.ts$/);
      if (own === re2.name) return;
      build.onResolve({ filter: /^re2js$/ }, () => ({ path: "re2js", namespace: "later" }));
      build.onLoad({ filter: /.*/, namespace: "later" }, () => ({
        contents: `export const RE2JS = {
          compile: (...words) => require("./re2.cjs").RE2JS.compile(...words),
        };`,
      }));
      leaveTo(re2.name, /^\.\/re2\.cjs$/);
    },
  };
}

/**
 * Finds the sources of our packages through their manifests, since an installation from git has no
 * links.
 */
const ownPackages = {
  name: "own-packages",
  setup(build) {
    const sources = ownSources();
    build.onResolve({ filter: /^@x\// }, ({ path }) => {
      const source = sources.get(path);
      return source === undefined ? undefined : { path: source, sideEffects: false };
    });
  },
};

/**
 * Adds the dashboard to the gateway as text, so that it exists after every kind of installation.
 */
const dashboard = {
  name: "dashboard",
  setup(build) {
    build.onLoad({ filter: /[/\\]bundled-ui\.ts$/ }, async () => {
      const { dashboardFiles } = await import("../../apps/dashboard/build.mjs");
      const { files } = await dashboardFiles([ownPackages]);
      return { contents: `export const bundledUi = ${JSON.stringify(files)};` };
    });
  },
};

/** @returns the source file of every export of our packages, by its import name. */
function ownSources() {
  const sources = new Map();
  for (const group of ["packages", "apps"]) {
    for (const folder of readdirSync(join(root, group))) {
      const manifest = join(root, group, folder, "package.json");
      if (!existsSync(manifest)) continue;
      const { name, exports = {} } = JSON.parse(readFileSync(manifest, "utf8"));
      for (const [path, { "@x/source": source }] of Object.entries(exports)) {
        if (source) sources.set(name + path.slice(1), join(root, group, folder, source));
      }
    }
  }
  return sources;
}

/**
 * Modules of Node that are loaded only when one of their functions is first called. Some take as
 * long to load as our program. For the others, the bundler would copy all exports, which makes Bun
 * create objects that nobody needs, such as the streams of `node:fs`.
 */
const laterModules = new Set([
  "node:child_process",
  "node:crypto",
  "node:dgram",
  "node:dns/promises",
  "node:fs",
  "node:fs/promises",
  "node:os",
  "node:path",
  "node:stream",
  "node:timers/promises",
  "node:v8",
  "node:vm",
]);

const laterNodeModules = {
  name: "later-node-modules",
  setup(build) {
    build.onResolve({ filter: /^node:/ }, ({ path, importer, namespace }) => {
      if (namespace === "later-node") return { path, external: true };
      const isOurs = importer.startsWith(root) && !/node_modules/.test(importer.slice(root.length));
      const isLater = isOurs && (laterModules.has(path) || path === "node:process");
      return isLater ? { path, namespace: "later-node", sideEffects: false } : undefined;
    });
    build.onLoad({ filter: /.*/, namespace: "later-node" }, async ({ path }) => ({
      contents: path === "node:process" ? "export default process;" : await loadLater(path),
    }));
  },
};

/**
 * The source of a module that replaces one of Node's. The bundler removes the exports that nobody
 * imports.
 */
async function loadLater(path) {
  const exported = Object.entries(await import(path)).filter(([name]) => name !== "default");
  const lines = exported.map(([name, value]) =>
    typeof value === "function"
      ? `export function ${name}(...words) {
          if (new.target === undefined) return found().${name}(...words);
          if (new.target !== ${name}) throw new TypeError("bundled, ${name} cannot be extended");
          return new (found().${name})(...words);
        }`
      : `export const ${name} = /* @__PURE__ */ (() => found().${name})();`,
  );
  return `let module; const found = () => (module ??= require("${path}"));\n${lines.join("\n")}`;
}
