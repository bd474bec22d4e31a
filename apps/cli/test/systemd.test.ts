import { spawn } from "node:child_process";
import { once } from "node:events";
import {
  closeSync,
  fstatSync,
  mkdtempSync,
  openSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { ourProgram } from "@x/test-support/programs";

const AGENT = ["agent", "-node=a", "-bind=127.0.0.1:", "-rpc-addr=unix:rpc"];

let directory = "";
const stops: (() => Promise<unknown>)[] = [];
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "journal-"));
});
afterEach(async () => {
  for (const stop of stops.splice(0)) await stop();
  rmSync(directory, { recursive: true });
});

/**
 * Runs `serf` with stdout and stderr going to a file that stands in for the systemd journal. With
 * `isRedirected`, `JOURNAL_STREAM` identifies a different file, as if the output had been
 * redirected away from the journal.
 */
function start(words: readonly string[], { isRedirected = false } = {}) {
  const path = join(directory, `${stops.length}.log`);
  const descriptor = openSync(path, "a");
  const { dev, ino } = fstatSync(descriptor, { bigint: true });
  const ours = ourProgram();
  const child = spawn(ours.executable, [...ours.words, ...words], {
    cwd: directory,
    stdio: ["ignore", descriptor, descriptor],
    env: { PATH: process.env["PATH"], JOURNAL_STREAM: `${dev}:${isRedirected ? ino + 1n : ino}` },
  });
  closeSync(descriptor);
  const exited = once(child, "exit");
  stops.push(() => {
    child.kill("SIGKILL");
    return exited;
  });
  const output = (): string => readFileSync(path, "utf8");
  const prints = (pattern: RegExp): Promise<void> =>
    vi.waitFor(() => expect(output()).toMatch(pattern), { timeout: 20_000 });
  return { child, output, prints };
}

describe.skipIf(process.platform !== "linux")("under a service manager", () => {
  it("the agent gives every line a journal priority, including continuation lines", async () => {
    const agent = start([
      ...AGENT,
      "-rejoin",
      "-log-level=debug",
      "-event-handler=echo '<0>a'; echo '<0>b'; false",
    ]);

    await agent.prints(/^<3> .*\[ERR\]/m);
    await agent.prints(/^<7> .*\[DEBUG\].*<0>a\n<7><0>b$/m);
    expect(agent.output()).toMatch(/^<4>==> Warning: 'RejoinAfterLeave'/m);
    expect(agent.output()).toMatch(/^<6> .*\[INFO\] agent: Serf agent starting/m);
    expect(agent.output()).not.toMatch(/^(?!<[3467]>)./m);
  });

  it("the agent truncates a line that the journal would split at 48 KiB", async () => {
    const agent = start([...AGENT, `-event-handler=false ${"€".repeat(20_000)}`]);

    await agent.prints(/Error invoking script.*\n/);
    const [line = ""] = /^<3>.*Error invoking script.*/m.exec(agent.output()) ?? [];
    expect(Buffer.byteLength(line)).toBeLessThan(48 * 1024);
    expect(line.slice(-2)).toBe("€…");
  });

  it("redirected output has no priorities", async () => {
    const agent = start(AGENT, { isRedirected: true });

    await agent.prints(/EventMemberJoin/);
    expect(agent.output()).not.toMatch(/^</m);
  });

  it("render distinguishes warnings, errors and progress", async () => {
    writeFileSync(join(directory, "in"), "text");
    const agent = start(AGENT);
    await agent.prints(/EventMemberJoin/);

    const render = start([
      "render",
      "-rpc-addr=unix:rpc",
      "-template=in:out:echo a; echo b; false",
    ]);

    await render.prints(/^<6>out was written\n<3>out was written, but .*\n<3>a\n<3>b$/m);
    agent.child.kill("SIGKILL");
    await render.prints(/^<4>.*agent/m);
  });

  it.each([[[]], [["-config-dir=."]]])(
    "validate %j reports that it read no file",
    async (flags) => {
      const validate = start(["validate", "-bind=127.0.0.1", ...flags]);

      await validate.prints(/The configuration is valid/);
      expect(validate.output()).toMatch(/^<4>==> No configuration file was read/);
    },
  );

  it.each([
    ["-tag=a=b", "-tag=a=b"],
    ["-encrypt=MDEyMzQ1Njc4OWFiY2RlZg==", "-encrypt=***"],
  ])("the process is named serf and shows %s as %s", async (flag, shown) => {
    const { child, prints } = start([...AGENT, flag]);
    await prints(/EventMemberJoin/);

    expect(readFileSync(`/proc/${child.pid}/comm`, "utf8")).toBe("serf\n");
    expect(readFileSync(`/proc/${child.pid}/cmdline`, "utf8")).toContain(shown);
  });
});
