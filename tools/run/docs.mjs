/**
 * Builds the documentation site into `docs/.vitepress/dist`: the manual with VitePress, and the API
 * reference with TypeDoc.
 *
 * Set `SITE_BASE` if the site is served under a path, such as `/serf/`. Set `REPOSITORY_URL` to get
 * links to the source files.
 */
import { fail, installExtra, run, toolScript } from "./prepare.mjs";

function node(...args) {
  if (run(process.execPath, args) !== 0) fail("Building the site failed: see the lines above.");
}

node("tools/run/prepare.mjs", "--no-build");
const modules = installExtra({
  typedoc: "0.28.20",
  // TypeDoc does not support TypeScript 7.
  typescript: "5.9.3",
  vitepress: "1.6.4",
  mermaid: "11.12.2",
});

// VitePress runs first, because it empties the output directory.
node(toolScript("vitepress", "vitepress", modules), "build", "docs");
node("--import=tsx", "tools/site/src/typedoc-input.ts");
node(toolScript("typedoc", "typedoc", modules), "--options", ".cache/typedoc/typedoc.json");
