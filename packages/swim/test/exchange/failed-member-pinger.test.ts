import { describe, expect, it } from "vitest";
import type { Endpoint } from "@x/swim";
import { startSwim } from "@x/swim/node";
import { createTestNetwork } from "@x/swim/testing";
import type { DatagramMessage } from "@x/swim/wire";
import { workload } from "@x/test-support";
import {
  aliveOf,
  CoreHarness,
  type CoreHarnessSettings,
  endpoint,
  entryOf,
} from "../harness/core-harness.ts";
import { asked, state } from "../harness/push-pull-helpers.ts";

const MINUTE_MS = 60_000;

/** Creates a core whose only peers have failed in this order, at 10.0.0.2 and upwards. */
function withFailed(names: readonly string[], settings: CoreHarnessSettings = {}): CoreHarness {
  const core = new CoreHarness(settings);
  for (const [index, node] of names.entries()) {
    core.receive(aliveOf(node, index + 2));
    core.receive({ kind: "dead", incarnation: 1, node, from: "x" });
  }
  core.takeSent();
  return core;
}

/** Advances the time, and returns the names in the pings that the core has sent meanwhile. */
function pingedWithin(core: CoreHarness, durationMs: number): string[] {
  core.takeSent();
  core.advance(durationMs);
  return core.takeMessages().flatMap((message) => (message.kind === "ping" ? message.node : []));
}

/** Advances to the next ping, and returns a function that acks it. */
function nextPing(core: CoreHarness): (...gossip: DatagramMessage[]) => void {
  for (let count = 0; count < 100; count += 1) {
    core.advance(100);
    const ping = core.takeMessages().find((message) => message.kind === "ping");
    if (ping === undefined) continue;
    const { sequenceNumber } = ping;
    const ack = { kind: "ack", sequenceNumber, payload: new Uint8Array(0) } as const;
    return (...gossip) => core.receive([ack, ...gossip], endpoint(2));
  }
  throw new Error("the core has sent no ping");
}

/** Fails a send to the target, and returns whether the core reports the error. */
function reportsSendFailure(core: CoreHarness, target: Endpoint): boolean {
  const before = core.reportsOf("datagram-failed").length;
  core.call(() => core.swim.handleDatagramFailure({ target, message: "no route" }, core.nowMs));
  return core.reportsOf("datagram-failed").length > before;
}

describe("a send error", () => {
  it("is not reported for a ping to a failed member, even if the transport adds a zone", () => {
    const core = withFailed(["web"]);
    const { address, port } = endpoint(2);

    nextPing(core);
    expect(reportsSendFailure(core, { address, port })).toBe(false);
    nextPing(core);
    expect(reportsSendFailure(core, { address: `${address}%eth0`, port })).toBe(false);
  });

  it("is reported for another endpoint, and for another datagram to the failed member", () => {
    const core = withFailed(["web"]);
    nextPing(core);

    const targets = [endpoint(3), { ...endpoint(2), port: 1 }, endpoint(2), endpoint(2)];

    expect(targets.map((each) => reportsSendFailure(core, each))).toEqual([
      true,
      true,
      false,
      true,
    ]);
  });

  it("is reported once the member has returned", () => {
    const core = withFailed(["web"]);
    nextPing(core);

    core.receive({ ...aliveOf("web", 2), incarnation: 2 });

    expect(reportsSendFailure(core, endpoint(2))).toBe(true);
  });
});

describe("the ping to a failed member", () => {
  it("names only its recipient, and carries no gossip", () => {
    const core = withFailed(["web"]);

    core.advance(7_500);

    expect(core.swim.broadcastQueueDepth).toBeGreaterThan(0);
    const [packet, ...others] = core.takeSent();
    expect(packet).toMatchObject({
      target: endpoint(2),
      messages: [{ kind: "ping", node: "web" }],
    });
    expect(packet?.messages[0]).not.toHaveProperty("sourceNode", "self");
    expect(others).toEqual([]);
  });

  it("causes a reconnection if it is acked, and the gossip on the ack is ignored", () => {
    const core = withFailed(["web"]);

    nextPing(core)(aliveOf("foreign", 8));

    expect(core.dialled()).toMatchObject([{ target: endpoint(2) }]);
    expect(core.swim.member("foreign")).toBeUndefined();
    core.receive(aliveOf("later", 9));
    expect(core.swim.member("later")?.state).toBe("alive");
  });

  it("ignores the gossip on a duplicate ack", () => {
    const core = withFailed(["web"]);
    const ack = nextPing(core);
    ack();

    ack(aliveOf("foreign", 8));

    expect(core.swim.member("foreign")).toBeUndefined();
  });

  it("ignores the gossip on a late ack, for the latest 256 pings", () => {
    const core = withFailed(["web"]);
    const ack = nextPing(core);

    expect(pingedWithin(core, 255 * 7_500)).toHaveLength(255);
    ack(aliveOf("foreign", 8));
    expect(core.swim.member("foreign")).toBeUndefined();

    nextPing(core);
    ack(aliveOf("foreign", 8));
    expect(core.swim.member("foreign")?.state).toBe("alive");
  });

  it.each<[string, (core: CoreHarness) => void]>([
    ["the member has returned", (core) => core.receive(aliveOf("web", 2, { incarnation: 2 }))],
    ["the sender has left", (core) => core.swim.leave({ timeoutMs: 0 }, core.nowMs, () => {})],
  ])("causes no reconnection and is not repeated once %s", (_, change) => {
    const core = withFailed(["web"]);
    const ack = nextPing(core);

    change(core);
    ack();

    expect(pingedWithin(core, 10 * MINUTE_MS)).toEqual([]);
    expect(core.dialled()).toEqual([]);
  });

  it.each([
    { by: "this member", reply: state([entryOf("web", 2)]) },
    { by: "the peer", reply: { kind: "error", error: "not ours" } as const },
  ])("is not repeated after $by has rejected the merge", ({ reply }) => {
    const core = withFailed(["web"], { delegate: { vetoMerge: () => "not ours" } });
    nextPing(core)();

    core.answer(asked(core).streamId, reply);

    expect(pingedWithin(core, 10 * MINUTE_MS)).toEqual([]);
  });

  it("is repeated if the connection fails", () => {
    const core = withFailed(["web"]);
    nextPing(core)();
    core.advance(MINUTE_MS);

    expect(pingedWithin(core, MINUTE_MS)).toContain("web");
  });

  it("is not sent to a member that has left", () => {
    const core = withFailed(["web"]);

    core.receive(aliveOf("web", 2, { incarnation: 2 }));
    core.receive({ kind: "dead", incarnation: 2, node: "web", from: "web" });

    expect(pingedWithin(core, 10 * MINUTE_MS)).toEqual([]);
  });

  it("is not sent to an address that a live member has taken over", () => {
    const core = withFailed(["web"]);

    core.receive(aliveOf("successor", 2));

    expect(pingedWithin(core, 10 * MINUTE_MS)).toEqual([]);
  });

  it.each<CoreHarnessSettings>([
    { lostMemberLimit: 0 },
    { lostMemberRetryMs: 0 },
    { lostMemberTimeoutMs: 0 },
    { requireNames: true },
  ])("is disabled by %o", (settings) => {
    expect(pingedWithin(withFailed(["web"], settings), 10 * MINUTE_MS)).toEqual([]);
  });

  it("goes to the latest lostMemberLimit failures, until lostMemberTimeoutMs", () => {
    const settings = { lostMemberLimit: 2, lostMemberTimeoutMs: 10 * MINUTE_MS };
    const core = withFailed(["a", "b", "c"], settings);

    expect(new Set(pingedWithin(core, 10 * MINUTE_MS))).toEqual(new Set(["b", "c"]));
    expect(pingedWithin(core, 10 * MINUTE_MS)).toEqual([]);
  });

  it("is sent at most four times per lostMemberRetryMs, most often to recent failures", () => {
    const names = Array.from({ length: 20 }, (_, index) => `pod-${index}`);
    const core = withFailed(names, { gossipToTheDeadMs: 1_000, lostMemberRetryMs: MINUTE_MS });

    const pinged = pingedWithin(core, 200 * MINUTE_MS);

    const countOf = (name: string): number => pinged.filter((each) => each === name).length;
    expect(pinged.length).toBeLessThanOrEqual(800);
    expect(new Set(pinged)).toEqual(new Set(names));
    expect(countOf("pod-19")).toBeGreaterThan(3 * countOf("pod-0"));
  });
});

describe.each(workload({ local: [1], full: [1, 2, 3, 4, 5] }))("a cluster (seed %i)", (seed) => {
  it.each([
    { size: 2, crashCount: 0, outageMs: 10_000 },
    { size: 3, crashCount: 0, outageMs: 35 * MINUTE_MS },
    { size: 3, crashCount: workload({ local: 30, full: 120 }), outageMs: 6 * MINUTE_MS },
  ])(
    "of $size heals within a minute of a $outageMs ms outage, after $crashCount crashes",
    async ({ size, crashCount, outageMs }) => {
      await using network = createTestNetwork({ seed, latencyMs: 1 });
      const members = await network.startCluster(["a", "b", "c"].slice(0, size));
      for (let index = 0; index < crashCount; index += 1) {
        await network.start({ name: `pod-${index}`, join: "a" });
        await network.advance(2_000);
        network.crash(`pod-${index}`);
        await network.advance(6_000);
      }
      const isWhole = (): boolean => members.every((each) => each.members.length === size);
      network.partition(["b"]);
      await network.advance(outageMs);
      expect(isWhole()).toBe(false);

      network.heal();

      await network.until(isWhole, { withinMs: size === 2 ? 20_000 : MINUTE_MS });
    },
  );

  it("does not merge with a short-lived stranger at the address of an old failure", async () => {
    await using network = createTestNetwork({ seed, latencyMs: 1 });
    const [ours] = await network.startCluster(["a", "b", "old"]);
    network.crash("old");
    await network.advance(40 * MINUTE_MS);

    await using stranger = await startSwim({ name: "other", transport: network.transport("old") });
    await network.advance(2 * MINUTE_MS);

    expect([ours.members.length, stranger.members.length]).toEqual([2, 1]);
  });
});
