/**
 * `node tools/run/bundle.mjs PROGRAM`: bundles `serf`, or `serf-agent`, into `dist/bundle` of its
 * app. Why there are bundles: docs/decisions/0002-two-bundles.md.
 *
 * This also runs after an installation from the git URL, so it uses only the sources and the runtime
 * dependencies.
 */
import { createHash } from "node:crypto";
import fs from "node:fs";
import { basename, join } from "node:path";
import { build } from "esbuild";
import { dashboardFiles } from "../../apps/dashboard/build.mjs";
import { Notices, NOTICES_FILE } from "./notices.mjs";
import { isMain, manifestOf, packageFolders, root } from "./workspace.mjs";

/** Stands for the name of the build, until the hash of all bundles is known. */
const BUILD_MARK = "<hash of the bundles>";

const LOADER = { name: "load-bundle.cjs", entry: "./tools/run/load-bundle.cjs" };

/**
 * The parts that only some agents and commands need. A bundle is made of its `entry`. Other bundles
 * load it when they reach an import that matches `loadedBy`.
 */
const PARTS = [
  { name: "re2.cjs", entry: "re2js" },
  {
    name: "gateway.cjs",
    entry: "./packages/gateway/src/node/gateway.ts",
    loadedBy: /^(\.\/gateway\.ts|@x\/gateway)$/,
  },
  {
    name: "checks.cjs",
    entry: "./packages/agent/src/services/internal.ts",
    loadedBy: /^(\.\.\/\.\.\/services\/internal\.ts|@x\/agent\/services\/internal)$/,
  },
  {
    name: "doctor.cjs",
    entry: "./packages/agent/src/doctor/in-process-doctor.ts",
    loadedBy: /^\.\/doctor\/in-process-doctor\.ts$/,
  },
  {
    name: "mdns.cjs",
    entry: "./packages/agent/src/discovery/mdns.ts",
    loadedBy: /^\.\/discovery\/mdns\.ts$/,
  },
];

/** The commands that need a large library. Every other command would have to compile it too. */
const LARGE_COMMANDS = ["doctor", "drain", "services", "top"].map((command) => ({
  name: `${command}-command.cjs`,
  entry: `./packages/cli/src/commands/${command}.ts`,
  loadedBy: new RegExp(`^\\./commands/${command}\\.ts$`),
}));

const PROGRAMS = {
  serf: {
    app: "cli",
    bundles: [
      { name: "serf.cjs", entry: "./apps/cli/src/main.ts" },
      { name: "agent.cjs", entry: "./apps/cli/src/agent-bundle.ts", loadedBy: /^@x\/agent-app$/ },
      {
        name: "agent-flags.cjs",
        entry: "./apps/cli/src/agent-flag-commands.ts",
        loadedBy: /^\.\/agent-flag-commands\.ts$/,
      },
      ...LARGE_COMMANDS,
      ...PARTS,
    ],
  },
  "serf-agent": {
    app: "agent",
    bundles: [{ name: "serf-agent.cjs", entry: "./apps/agent/src/main.ts" }, ...PARTS],
  },
};

/** Bundles a program. The loader is written last: a folder that has it is complete. */
export async function bundleProgram(program, folder = folderOf(program)) {
  const { bundles } = PROGRAMS[program];
  const notices = new Notices();
  const made = await Promise.all([...bundles, LOADER].map((own) => bundle(own, bundles, notices)));
  fs.mkdirSync(folder, { recursive: true, mode: 0o755 });
  replaceFile(join(folder, NOTICES_FILE), notices.text());
  const files = made.flat();
  const hash = files.reduce((sum, { contents }) => sum.update(contents), createHash("sha256"));
  const name = hash.digest("hex").slice(0, 8);
  for (const { path, text } of files) {
    replaceFile(join(folder, basename(path)), text.replaceAll(BUILD_MARK, name));
  }
}

function folderOf(program) {
  return join(root, "apps", PROGRAMS[program].app, "dist", "bundle");
}

/** A program that has opened the old file keeps it, and none reads half of the new one. */
function replaceFile(file, contents) {
  const fresh = `${file}.${crypto.randomUUID()}`;
  fs.writeFileSync(fresh, contents, { mode: 0o644 });
  fs.renameSync(fresh, file);
}

/** @returns the bundle, and a file with the legal comments of its code if it has any. */
async function bundle(own, bundles, notices) {
  const others = bundles.filter((each) => each !== own);
  const { outputFiles } = await build({
    absWorkingDir: root,
    entryPoints: [own.entry],
    outfile: own.name,
    write: false,
    bundle: true,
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
    plugins: [
      otherBundles(others),
      laterRe2,
      ownPackages,
      buildName,
      dashboard(notices),
      notices.plugin,
    ],
    logLevel: "warning",
  });
  return outputFiles;
}

/** Leaves out what other bundles contain. */
function otherBundles(others) {
  return {
    name: "other-bundles",
    setup(build) {
      for (const { name, loadedBy: filter } of others) {
        if (filter) build.onResolve({ filter }, () => ({ path: `./${name}`, external: true }));
      }
    },
  };
}

/** The library imports RE2 at its start. A bundle loads it when the first expression is compiled. */
const laterRe2 = {
  name: "later-re2",
  setup(build) {
    build.onResolve({ filter: /^re2js$/ }, ({ path, kind }) =>
      kind === "entry-point" ? undefined : { path, namespace: "later" },
    );
    build.onLoad({ filter: /.*/, namespace: "later" }, () => ({
      contents: `export const RE2JS = {
        compile: (...words) => require("./re2.cjs").RE2JS.compile(...words),
      };`,
    }));
    build.onResolve({ filter: /^\.\/re2\.cjs$/ }, ({ path }) => ({ path, external: true }));
  },
};

/** Finds our packages through their manifests, since an installation from git has no links. */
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

/** Lets `serf versions` tell builds of one version apart. */
const buildName = {
  name: "build-name",
  setup(build) {
    build.onLoad({ filter: /[/\\]program-build\.ts$/ }, () => ({
      contents: `export const programBuild = ${JSON.stringify(BUILD_MARK)};`,
    }));
  },
};

/** Adds the dashboard to the gateway as text, so that every kind of installation has it. */
function dashboard(notices) {
  return {
    name: "dashboard",
    setup(build) {
      build.onLoad({ filter: /[/\\]bundled-ui\.ts$/ }, async () => {
        const { files } = await dashboardFiles([ownPackages, notices.plugin]);
        return { contents: `export const bundledUi = ${JSON.stringify(files)};` };
      });
    },
  };
}

/** @returns the source file of every export of our packages, by its import name. */
function ownSources() {
  const sources = new Map();
  for (const folder of packageFolders(["packages", "apps"])) {
    const { name, exports = {} } = manifestOf(folder);
    for (const [path, { "@x/source": source }] of Object.entries(exports)) {
      if (source) sources.set(name + path.slice(1), join(root, folder, source));
    }
  }
  return sources;
}

if (isMain(import.meta.url)) {
  const [, , program] = process.argv;
  if (!Object.hasOwn(PROGRAMS, program)) throw new Error("specify a program: serf or serf-agent");
  await bundleProgram(program);
}
