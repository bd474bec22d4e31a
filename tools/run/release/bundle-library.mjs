// @ts-check
/**
 * Bundles a library's entry points for its tarball. The workspace's `dist` stays unbundled, because
 * Vitest maps each source file to it. See docs/internals/decisions/0002-two-bundles.md.
 */
import { readFileSync } from "node:fs";
import { isAbsolute, join } from "node:path";
import { build } from "rolldown";
import { root } from "../bundle/workspace.mjs";

/**
 * Whether a file is the compiler's JavaScript for one source file, or its source map.
 *
 * @param {string} path - relative to the package.
 */
export function isReplacedByBundle(path) {
  return /^dist\/.*\.js(\.map)?$/.test(path) && path !== "dist/thread-code.js";
}

/**
 * Bundles all entry points in one run, so that they share one copy of each class. Other packages
 * stay external for the same reason.
 *
 * @param {string} directory - a built package, relative to the repository root.
 * @returns {Promise<Map<string, string | Uint8Array>>} the files by their path in the package. It is
 *   empty for a package without entry points.
 */
export async function bundleLibrary(directory) {
  const cwd = join(root, directory);
  /** @type {{ exports?: Record<string, { default?: string }> }} */
  const { exports = {} } = JSON.parse(readFileSync(join(cwd, "package.json"), "utf8"));
  const entries = Object.values(exports).flatMap((target) => target.default ?? []);
  if (entries.length === 0) return new Map();
  const { output } = await build({
    cwd,
    input: Object.fromEntries(
      entries.map((file) => [file.slice("./dist/".length, -".js".length), file]),
    ),
    external: (id) => !id.startsWith(".") && !isAbsolute(id),
    platform: "neutral",
    tsconfig: false,
    preserveEntrySignatures: "strict",
    // Otherwise, an entry point keeps a bare import of modules from which it uses nothing.
    treeshake: { moduleSideEffects: false },
    plugins: [compilerSourceMaps],
    // A module may be both exported and lazily imported, for the sake of the programs' bundles.
    checks: { ineffectiveDynamicImport: false },
    write: false,
    output: {
      dir: "dist",
      chunkFileNames: "chunks/[name]-[hash].js",
      keepNames: true,
      minify: false,
      minifyInternalExports: false,
      // The package also contains the sources and declarations, with their docstrings.
      comments: { jsdoc: false },
      sourcemap: true,
      sourcemapExcludeSources: true,
    },
  });
  return new Map(
    output.map((file) => [
      `dist/${file.fileName}`,
      file.type === "chunk" ? file.code : file.source,
    ]),
  );
}

/**
 * Makes the bundle's source maps point to the TypeScript sources.
 *
 * @type {import("rolldown").Plugin}
 */
const compilerSourceMaps = {
  name: "compiler-source-maps",
  load(id) {
    if (!isAbsolute(id) || !id.endsWith(".js")) return undefined;
    return { code: readFileSync(id, "utf8"), map: readFileSync(`${id}.map`, "utf8") };
  },
};
