/**
 * Runs the README's quick start from an archive of the last commit, on hosts that have only Node,
 * npm and standard utilities. One host imitates some properties of macOS, but its kernel is still
 * Linux.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import type { RunningProgram } from "@x/test-support/running-program";
import { container, type HostProfile, laptop, MinimalHost } from "./support/minimal-host.ts";
import { pastedIntoZsh, quickStart } from "./support/quick-start.ts";

const START_TIMEOUT_MS = 10 * 60_000;
const TEST_TIMEOUT_MS = 40 * 60_000;

function useHost(profile: HostProfile): MinimalHost {
  const directory = mkdtempSync(join(tmpdir(), "quick-start-"));
  const host = new MinimalHost(directory, profile);
  beforeAll(() => host.install(), START_TIMEOUT_MS);
  afterAll(() => rmSync(directory, { recursive: true, force: true }));
  return host;
}

async function startDemo(host: MinimalHost, command: string): Promise<RunningProgram> {
  const cluster = host.start(command);
  onTestFinished(async () => void (await cluster.kill()));
  await cluster.sees("Press Ctrl-C", START_TIMEOUT_MS);
  return cluster;
}

/** Waits for a command to exit with code 0, and returns its output. */
async function succeeds(command: RunningProgram, withinMs?: number): Promise<string> {
  const exitCode = await command.ends(withinMs).catch(() => command.kill());
  if (exitCode !== 0)
    throw new Error(`exit code ${exitCode}, with this output:\n${command.output}`);
  return command.output;
}

describe("a laptop", { timeout: START_TIMEOUT_MS + TEST_TIMEOUT_MS }, () => {
  const host = useHost(laptop);

  it("has no root, IPv6, second loopback address or extra programs", async () => {
    const evaluate = (code: string): Promise<string> => succeeds(host.start(`node -p '${code}'`));
    const bind = (address: string): Promise<string> =>
      evaluate(`void net.createServer().listen(0, "${address}").unref()`);

    expect(await evaluate("process.getuid() > 0")).toBe("true\n");
    expect(await evaluate("Object.keys(os.networkInterfaces()).join()")).toBe("lo0\n");
    await expect(bind("127.0.0.2")).rejects.toThrow("EADDRNOTAVAIL");
    await expect(bind("::1")).rejects.toThrow(/EADDRNOTAVAIL|EAFNOSUPPORT/);
    for (const name of ["git", "openssl"]) {
      await expect(succeeds(host.start(`${name} version`))).rejects.toThrow("not found");
    }
  });

  it("runs the quick start, pasted into zsh, with npm test beside the demo", async () => {
    const cluster = await startDemo(host, pastedIntoZsh(quickStart.start));

    const output = await succeeds(host.startBeside(cluster, pastedIntoZsh(quickStart.commands)));

    expect(output.match(/ alive\b/g)).toHaveLength(3);
    expect(output).toContain("Total Responses: 3");
    const tests = host.startBeside(cluster, pastedIntoZsh(quickStart.test));
    expect(await succeeds(tests, TEST_TIMEOUT_MS)).toMatch(/^\d+ passed, 0 failed$/m);
  });
});

describe("a CI container", { timeout: START_TIMEOUT_MS + TEST_TIMEOUT_MS }, () => {
  const host = useHost(container);

  it("passes npm run check, which includes npm test", async () => {
    const output = await succeeds(host.start("npm run check"), TEST_TIMEOUT_MS);

    expect(output).toMatch(/^\d+ passed, 0 failed$/m);
  });
});
