/**
 * `npx vitest run arm64.nightly`: cross-builds the arm64 Debian package, and runs its binary under
 * QEMU. Needs `apt-get install debhelper qemu-user-static libc6-arm64-cross`.
 */
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort } from "@x/test-support";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { ourProgram, type Program } from "@x/test-support/programs";
import { outputOf, RunningProgram } from "@x/test-support/running-program";
import { root } from "../../bundle/workspace.mjs";

const directory = mkdtempSync(join(tmpdir(), "serf-arm64-"));
const emulated: Program = {
  name: "ours",
  executable: "qemu-aarch64-static",
  words: ["-L", "/usr/aarch64-linux-gnu", join(directory, "usr/bin/serf")],
};
const read = (path: string): string => readFileSync(join(directory, path), "utf8");
const serf = ({ executable, words }: Program, ...args: string[]): Promise<string> =>
  outputOf(executable, [...words, ...args]);
let debianPackage: string;

/** Runs a build script, and returns the last line of its output. */
function build(script: string, ...args: string[]): string {
  const output = execFileSync(process.execPath, [join(root, "tools/run", script), ...args]);
  return output.toString().trim().split("\n").at(-1) ?? "";
}

async function startAgent(program: Program, name: string, ...flags: string[]) {
  const bind = `127.0.0.1:${await freePort()}`;
  const rpc = `-rpc-addr=127.0.0.1:${await freePort()}`;
  const agent = RunningProgram.serf(program, [
    "agent",
    `-node=${name}`,
    `-bind=${bind}`,
    rpc,
    ...flags,
  ]);
  onTestFinished(async () => void (await agent.kill()));
  await agent.sees("Serf agent running!");
  return { agent, bind, rpc };
}

beforeAll(() => {
  const binary = join(directory, "binary");
  build("executable.mjs", "--target=linux-arm64", binary);
  debianPackage = build("binary/debian.mjs", binary);
  execFileSync("dpkg-deb", ["-x", debianPackage, directory]);
}, 900_000);

afterAll(() => rmSync(directory, { recursive: true }));

describe("the arm64 Debian package", { timeout: 240_000 }, () => {
  it("declares its architecture, and depends on the only library that it needs", async () => {
    const fields = await outputOf("dpkg-deb", ["--field", debianPackage]);
    const dynamic = await outputOf("readelf", ["--dynamic", join(directory, "usr/bin/serf")]);
    const glibc = /^(ld-linux-aarch64|libc|libdl|libm|libpthread)\.so/;
    const needed = dynamic.match(/(?<=\(NEEDED\).*\[).*(?=\])/g);

    expect(fields).toMatch(/^Architecture: arm64$/m);
    expect(fields).toMatch(/^Depends: .*libc6 \(>= 2\.\d+\)/m);
    expect(needed?.filter((name) => !glibc.test(name))).toEqual([]);
  });

  it("contains the completion script and the licence notices of its binary", async () => {
    const sources = /https:\S+\/oven-sh\/\w+\/tree\/\S+/g;
    const notices = await serf(emulated, "licenses");

    expect(read("usr/share/bash-completion/completions/serf")).toBe(
      await serf(emulated, "completion", "bash"),
    );
    expect(notices.match(sources)).toHaveLength(2);
    expect(read("usr/share/doc/serf-ts/copyright").match(sources)).toEqual(notices.match(sources));
  });

  it("joins an x64 agent with encryption, answers its query and leaves", async () => {
    const key = `-encrypt=${(await serf(emulated, "keygen")).trim()}`;
    const x64 = await startAgent(ourProgram(), "x64", key);
    const arm64 = await startAgent(emulated, "arm64", key, "-event-handler=query:greet=echo hello");

    await serf(emulated, "join", arm64.rpc, x64.bind);

    await expect.poll(() => serf(ourProgram(), "members", x64.rpc)).toMatch(/arm64 .* alive/);
    expect(await serf(emulated, "info", arm64.rpc)).toMatch(/arch = arm64/);
    await expect
      .poll(() => serf(ourProgram(), "query", x64.rpc, "greet"))
      .toContain("'arm64': hello");
    expect(await arm64.agent.kill("SIGINT")).toBe(0);
    await expect.poll(() => serf(ourProgram(), "members", x64.rpc)).toMatch(/arm64 .* left/);
  });
});
