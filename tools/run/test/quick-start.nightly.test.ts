/**
 * Runs the README's quick start from an archive of the last commit, on a host that has only Node,
 * npm and standard utilities. The host imitates some properties of macOS, but its kernel is still
 * Linux.
 */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import type { RunningProgram } from "../../interop/src/running-program.ts";
import { root } from "../workspace.mjs";
import { MinimalHost } from "./support/minimal-host.ts";

const START_TIMEOUT_MS = 10 * 60_000;
const TEST_TIMEOUT_MS = 40 * 60_000;

const directory = mkdtempSync(join(tmpdir(), "quick-start-"));
const host = new MinimalHost(directory);

beforeAll(() => host.install(), START_TIMEOUT_MS);
afterAll(() => rmSync(directory, { recursive: true, force: true }));

/** Waits for a command to exit with code 0, and returns its output. */
async function succeeds(command: RunningProgram, withinMs?: number): Promise<string> {
  const exitCode = await command.ends(withinMs).catch(() => command.kill());
  if (exitCode !== 0)
    throw new Error(`exit code ${exitCode}, with this output:\n${command.output}`);
  return command.output;
}

it("the emulated host has no root, IPv6, second loopback address or extra programs", async () => {
  const evaluate = (code: string): Promise<string> => succeeds(host.start(`node -p '${code}'`));
  const bind = (address: string): Promise<string> =>
    evaluate(`void net.createServer().listen(0, "${address}").unref()`);

  expect(await evaluate("process.getuid() > 0")).toBe("true\n");
  expect(await evaluate("Object.keys(os.networkInterfaces()).join()")).toBe("lo0\n");
  await expect(bind("127.0.0.2")).rejects.toThrow("EADDRNOTAVAIL");
  await expect(bind("::1")).rejects.toThrow(/EADDRNOTAVAIL|EAFNOSUPPORT/);
  for (const name of ["git", "openssl", "serf"]) {
    await expect(succeeds(host.start(`${name} version`))).rejects.toThrow("not found");
  }
});

it("npm start runs a cluster for the README's commands", { timeout: TEST_TIMEOUT_MS }, async () => {
  const commands = readFileSync(join(root, "README.md"), "utf8").match(/(?:^\.\/serf .*\n)+/m)?.[0];
  const cluster = host.start("npm start");
  onTestFinished(async () => void (await cluster.kill()));
  await cluster.sees("The cluster is running", START_TIMEOUT_MS);

  const output = await succeeds(host.startBeside(cluster, `set -e\n${commands}`));

  expect(output.match(/ alive\b/g)).toHaveLength(3);
  expect(output).toContain("Total Responses: 3");
});

it("npm test passes", { timeout: TEST_TIMEOUT_MS + 60_000 }, async () => {
  const output = await succeeds(host.start("npm test"), TEST_TIMEOUT_MS);

  console.log(output);
  expect(output).toMatch(/^\d+ passed, 0 failed$/m);
});
