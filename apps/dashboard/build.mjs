/** Makes the dashboard in `dist/`: static files with relative paths, for any folder of any server. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";

const folder = fileURLToPath(new URL(".", import.meta.url));
const copied = { "src/page.html": "index.html", "src/icon.svg": "icon.svg" };

/**
 * Makes the files.
 *
 * @param plugins - for esbuild, where nothing links the packages of this project.
 * @returns the text of each by its name.
 */
export async function dashboardFiles(plugins = []) {
  const { build } = await import("esbuild");
  const { outputFiles } = await build({
    absWorkingDir: folder,
    entryPoints: { dashboard: "src/main.ts" },
    outdir: "dist",
    write: false,
    bundle: true,
    format: "esm",
    platform: "browser",
    target: ["es2023", "chrome115", "firefox115", "safari16.4"],
    conditions: ["@x/source"],
    jsx: "automatic",
    jsxImportSource: "preact",
    // Installed from its git URL the project comes without its compiler options.
    tsconfigRaw: { compilerOptions: { target: "ES2023", verbatimModuleSyntax: true } },
    plugins,
    minify: true,
    legalComments: "none",
    logLevel: "warning",
  });
  const files = Object.fromEntries(outputFiles.map(({ path, text }) => [basename(path), text]));
  for (const [from, to] of Object.entries(copied)) {
    files[to] = readFileSync(join(folder, from), "utf8");
  }
  return { files };
}

export async function buildDashboard() {
  const { files } = await dashboardFiles();
  mkdirSync(join(folder, "dist"), { recursive: true });
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, "dist", name), text);
}

if (process.argv[1] !== undefined && import.meta.url === pathToFileURL(process.argv[1]).href) {
  await buildDashboard();
}
