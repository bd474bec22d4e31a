/** Tests the `log` option. These tests need a build, because worker threads run the built code. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { serfReportLevel, serfReportText } from "@x/serf";
import { startSerf } from "@x/serf/node";
import { createTestNetwork } from "@x/serf/testing";
import { startSerfThread } from "@x/serf/thread";
import { endpointText, startSwim } from "@x/swim/node";
import { createTestNetwork as createSwimNetwork } from "@x/swim/testing";
import { startSwimThread } from "@x/swim/thread";
import { pino } from "pino";
import { afterEach, describe, expect, it, onTestFinished, vi } from "vitest";

const bind = "127.0.0.1:0";
const POLL_OPTIONS = { timeout: 30_000, interval: 10 };

afterEach(() => void vi.restoreAllMocks());

function recordingPino() {
  const lines: string[] = [];
  const write = (json: string): void => {
    const { level, msg } = JSON.parse(json) as { level: string; msg: string };
    lines.push(`${level} ${msg}`);
  };
  return { lines, log: pino({ formatters: { level: (level) => ({ level }) } }, { write }) };
}

function recordWarnings(): string[] {
  const warnings: string[] = [];
  vi.spyOn(process, "emitWarning").mockImplementation((text) => void warnings.push(String(text)));
  return warnings;
}

function fail(): never {
  throw new Error("disk full");
}

describe.each([
  ["startSwim", startSwim, startSwim, "swim: Member joined:", "logging"],
  ["startSwimThread", startSwimThread, startSwim, "swim: Member joined:", "logger"],
  ["startSerf", startSerf, startSerf, "serf: EventMemberJoin:", "logger"],
  ["startSerfThread", startSerfThread, startSerf, "serf: EventMemberJoin:", "logger"],
] as const)("%s", (_, start, startPeer, joined, misspelt) => {
  it("logs to pino, and also calls onReport and onMeasure", async () => {
    const { lines, log } = recordingPino();
    const seen: string[] = [];
    const onReport = ({ kind }: { kind: string }): void => void seen.push(kind);
    const onMeasure = (quantity: string): void => void seen.push(quantity);
    await using member = await start({ name: "blue", bind, log, onReport, onMeasure });
    await using peer = await startPeer({ name: "green", bind });

    log.level = "debug";
    await member.join(endpointText(peer.localMember.endpoint));

    await vi.waitFor(() => {
      expect(lines.join()).toContain(`info ${joined} blue 127.0.0.1`);
      expect(lines.join()).toContain(`info ${joined} green 127.0.0.1`);
      expect(lines.join()).toContain("debug swim: Initiating push/pull");
      expect(seen).toEqual(
        expect.arrayContaining(["push-pull-started", "stream-dialled", "state-sent-bytes"]),
      );
    }, POLL_OPTIONS);
  });

  it("keeps running and warns once if the logger throws or rejects", async () => {
    const warnings = recordWarnings();
    const log = {
      debug: vi.fn<() => unknown>(async () => fail()),
      info: vi.fn<() => unknown>(fail),
      warn: fail,
      error: fail,
    };
    await using member = await start({ name: "blue", bind, log });
    await using peer = await startPeer({ name: "green", bind });

    await member.join(endpointText(peer.localMember.endpoint));

    expect(member.members).toHaveLength(2);
    expect(log.debug).toHaveBeenCalled();
    expect(log.info).toHaveBeenCalled();
    expect(warnings).toEqual(["the logger failed, so log lines may be missing: disk full"]);
  });

  it("still starts with a misspelt or invalid logger, but warns", async () => {
    const warnings = recordWarnings();
    const options: object = { log: console.log, [misspelt]: recordingPino().log };

    await using member = await start({ bind, ...options });

    expect(member.members).toHaveLength(1);
    expect(warnings.join()).toMatch(/log is ignored: .* got a function/);
    expect(warnings.join()).toMatch(new RegExp(`${misspelt} is not .* did you mean log\\?`));
  });
});

describe("the log option", () => {
  it("is silent by default, and sends no debug lines to the console", async () => {
    const info = vi.spyOn(console, "info").mockReturnValue();
    const debug = vi.spyOn(console, "debug").mockReturnValue();
    const network = createTestNetwork();
    await network.startCluster(["blue", "green"]);
    expect(info).not.toHaveBeenCalled();

    await network.start({ name: "red", join: "blue", log: console });

    expect(info).toHaveBeenCalledWith(expect.stringContaining("EventMemberJoin: blue"));
    expect(debug).not.toHaveBeenCalled();
  });

  it("logs what serfReportLevel and serfReportText return, for both layers", async () => {
    const [builtIn, manual] = [recordingPino(), recordingPino()];
    const network = createTestNetwork();
    await network.start({
      name: "blue",
      log: builtIn.log,
      onReport: (report) => manual.log[serfReportLevel(report)](serfReportText(report)),
    });
    await network.start({ name: "green", join: "blue" });

    network.crash("green");
    await network.advance(60_000);

    expect(builtIn.lines).toContain("info swim: Suspect green has failed, no acks received");
    expect(builtIn.lines.map((line) => line.replace(/ \w+:/, ""))).toEqual(manual.lines);
  });

  it("distinguishes a leave from a failure of a SWIM member", async () => {
    const { lines, log } = recordingPino();
    const network = createSwimNetwork();
    const [green] = await network.startCluster(["green", "red"]);
    await network.start({ name: "blue", join: "green", log });

    await network.until(green.leave());
    network.crash("red");
    await network.advance(60_000);

    expect(lines.join()).toMatch(/Member left: green .*Member failed: red /);
  });

  it("escapes, truncates and rate-limits text from other members", async () => {
    const { lines, log } = recordingPino();
    log.level = "debug";
    const network = createTestNetwork();
    await network.start({ name: "blue", log });
    const green = await network.start({ name: "green", join: "blue", userEventSizeLimit: 2_000 });
    const received = (): string[] => lines.filter((line) => /message\w+Type/.test(line));

    green.userEvent(`a\n\u001b${"x".repeat(1_100)}`);
    await network.advance(1_000);
    for (let count = 0; count < 150; count += 1) green.userEvent("deploy");
    await network.advance(7_000);

    expect(received().join()).toMatch(/Type: a\\n\\x1bx+… \(1126 characters\)/);
    expect(received()).toHaveLength(100);
    await network.advance(60_000);
    expect(lines.join()).toMatch(/Suppressed \d+ more lines of this kind: message-received/);
  });

  it("includes reports about the snapshot", async () => {
    const { lines, log } = recordingPino();
    const directory = mkdtempSync(join(tmpdir(), "serf-log-"));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const snapshotPath = join(directory, "snapshot");
    writeFileSync(snapshotPath, "clock: 1\nnonsense\n");
    const onSnapshotReport = vi.fn<() => unknown>();

    await (await startSerf({ bind, snapshotPath, log, onSnapshotReport })).close();

    expect(lines).toContain("warn serf: Unrecognized snapshot line: nonsense");
    expect(onSnapshotReport).toHaveBeenCalled();
  });
});

it("logs a failing seed once a minute, and that the member is ready alone", async () => {
  await using network = createTestNetwork();
  const warnings: string[] = [];
  const log = { debug() {}, info() {}, error() {}, warn: (line: string) => warnings.push(line) };
  await network.start({ name: "seed" });
  network.crash("seed");

  await network.start({
    name: "app",
    retryJoin: "seed",
    readyTimeoutMs: 30_000,
    onRetryJoin() {},
    log,
  });
  await network.advance(100_000);

  const failure = expect.stringContaining("Failed to join seed");
  expect(warnings).toEqual([failure, expect.stringContaining("ready alone"), failure]);
});
