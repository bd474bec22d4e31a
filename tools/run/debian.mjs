/**
 * `npm run build:debian [FILE]`: makes a Debian package of the one-file program in `dist/`. Builds
 * the program first unless FILE names it.
 *
 * It uses Debian's own tools: install them with `apt-get install debhelper`.
 */
import { execFileSync } from "node:child_process";
import { chmodSync, copyFileSync, cpSync, mkdirSync, mkdtempSync, readdirSync } from "node:fs";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { fail, prepare, root, run, toolScript } from "./prepare.mjs";

await prepare();
const [, , given] = process.argv;
const program = resolve(given ?? join(root, "dist", "serf"));
if (given === undefined) {
  const status = run(process.execPath, [join(root, "tools", "run", "executable.mjs"), program]);
  if (status !== 0) process.exit(status);
}
const manifest = JSON.parse(readFileSync(join(root, "apps/cli/package.json"), "utf8"));
// Debian sorts a version with a tilde before the release itself.
const version = manifest.version.replace("-", "~");
const { DEBFULLNAME, DEBEMAIL } = process.env;
const maintainer = `${DEBFULLNAME || "The maintainers of serf-ts"} <${DEBEMAIL || "nobody@localhost"}>`;
const folder = mkdtempSync(join(tmpdir(), "serf-debian-"));
const source = join(folder, "source");
try {
  cpSync(join(root, "packaging", "debian"), join(source, "debian"), { recursive: true });
  copyFileSync(program, join(source, "serf"));
  chmodSync(join(source, "serf"), 0o755);
  copyFileSync(join(root, "packaging", "debian", "agent.json"), join(source, "agent.json"));
  const control = join(source, "debian", "control");
  writeFileSync(
    control,
    readFileSync(control, "utf8").replace("@MAINTAINER@", () => maintainer),
  );
  writeFileSync(join(source, "serf.1"), manualPage());
  writeFileSync(join(source, "debian", "copyright"), copyright());
  writeFileSync(join(source, "debian", "changelog"), changelog());
  const status = run("dpkg-buildpackage", ["--build=binary", "--no-sign"], { cwd: source });
  if (status !== 0) fail("Building the Debian package failed: see the lines above.");
  mkdirSync(join(root, "dist"), { recursive: true });
  for (const name of readdirSync(folder).filter((each) => each.endsWith(".deb"))) {
    copyFileSync(join(folder, name), join(root, "dist", name));
    console.log(join(root, "dist", name));
  }
} finally {
  rmSync(folder, { recursive: true, force: true });
}

function manualPage() {
  const script = join(root, "tools", "site", "src", "print-man-page.ts");
  return execFileSync(process.execPath, [toolScript("tsx", "tsx"), script], { cwd: root });
}

/** The program's own notices. Debian keeps one copy of the long licences for all packages. */
function copyright() {
  const notices = execFileSync(join(source, "serf"), ["licenses"], { encoding: "utf8" });
  return notices.replaceAll(
    /(^The text of (LGPL-2\.1|LGPL-2|Apache-2\.0).*\n-{80}\n\n)[^]*?(?=^-{80}$)/gm,
    "$1See /usr/share/common-licenses/$2.\n\n",
  );
}

/** Debian reads the version from here. The changes are described in the release notes. */
function changelog() {
  const date = new Date().toUTCString().replace("GMT", "+0000");
  return `serf-ts (${version}) stable; urgency=medium

  * Release ${version}.

 -- ${maintainer}  ${date}
`;
}
