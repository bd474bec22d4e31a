import { execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";

const prepare = new URL("../prepare.mjs", import.meta.url);

/** While the first npm runs, a second installation of the same package starts and finishes. */
const FAKE_NPM = `#!/bin/sh -e
[ -n "$IS_SECOND" ] || IS_SECOND=1 "$NODE" --input-type=module --eval "$SCRIPT"
modules=\${2#--prefix=}/node_modules
mkdir -p "$modules"
echo "\${IS_SECOND:+second}" > "$modules/installer"`;

it("never changes an extra package that a concurrent build is already using", () => {
  const name = `test-${randomUUID()}`;
  const bin = mkdtempSync(join(tmpdir(), "install-extra-"));
  const installed = new URL(`../../node_modules/.cache/extra/${name}@1.0.0/`, prepare);
  onTestFinished(() => {
    for (const path of [bin, installed]) rmSync(path, { recursive: true, force: true });
  });
  writeFileSync(join(bin, "npm"), FAKE_NPM, { mode: 0o755 });
  // An incomplete installation must be replaced.
  mkdirSync(new URL("node_modules", installed), { recursive: true });
  const SCRIPT = `import { installExtra } from ${JSON.stringify(prepare.href)};
    console.log(installExtra({ "${name}": "1.0.0" }));`;
  const PATH = `${bin}:${process.env["PATH"]}`;

  const modules = execFileSync(process.execPath, ["--input-type=module", "--eval", SCRIPT], {
    env: { ...process.env, PATH, SCRIPT, NODE: process.execPath },
    encoding: "utf8",
    stdio: "pipe",
  });

  expect(readFileSync(join(modules.trim(), "installer"), "utf8")).toBe("second\n");
});
