import { describe, expect, it } from "vitest";
import { Cluster, type ClusterSetup } from "../support/cluster.ts";

/**
 * The number of members that join within one second. Set `JOIN_STORM=400` for a storm of the size
 * that stalls HashiCorp Serf's broadcasts for 20 s. That run takes several minutes of CPU time.
 */
const newcomers = Number(process.env["JOIN_STORM"] ?? 60);

const STORM_MS = 1_000;

interface Storm {
  /**
   * The total number of intents in the original members' queues when the test sends its user event.
   */
  readonly queuedIntents: number;
  /** The number of members when the test sends its user event, halfway through the storm. */
  readonly memberCount: number;
  /** Time until all members counted in `memberCount` have received the event. */
  readonly membersHeardMs: number;
  /**
   * The time until all original members know that `m4` is leaving. It starts its leave halfway
   * through the storm.
   */
  readonly leaveHeardMs: number;
}

function storm(swim: NonNullable<ClusterSetup["swim"]>): Storm {
  const receivedAtMs = new Map<string, number>();
  const cluster = new Cluster({
    seed: 31,
    memberCount: 16,
    network: { latency: { kind: "uniform", minMs: 0.2, maxMs: 20 } },
    swim,
    onEvent: (name, event, nowMs) => void (event.kind === "user" && receivedAtMs.set(name, nowMs)),
  }).form();
  const { simulation } = cluster;
  const originalMembers = cluster.names.filter((name) => name !== "m4");
  const joined = new Set<string>();
  for (let index = 0; index < newcomers; index += 1) {
    const seed = originalMembers[index % originalMembers.length] ?? "m0";
    simulation.after((index / newcomers) * STORM_MS, () => arrive(cluster, index, seed, joined));
  }
  simulation.runFor(STORM_MS / 2);
  const sentAtMs = simulation.nowMs;
  const members = [...originalMembers, ...joined];
  const queuedIntents = originalMembers
    .map((name) => cluster.core(name).queueDepth("intent"))
    .reduce((sum, depth) => sum + depth);
  cluster.call("m3", (core, nowMs) =>
    core.userEvent("urgent", undefined, { coalesce: false }, nowMs),
  );
  cluster.call("m4", (core, nowMs) => core.leave(nowMs, () => undefined));
  const leaveHeardMs = simulation.runUntil(
    () =>
      originalMembers.every((by) => ["leaving", "left"].includes(cluster.status(by, "m4") ?? "")),
    { withinMs: 20_000 },
  );
  simulation.runFor(2 * STORM_MS);
  return {
    queuedIntents,
    memberCount: members.length,
    membersHeardMs:
      Math.max(...members.map((name) => receivedAtMs.get(name) ?? Infinity)) - sentAtMs,
    leaveHeardMs,
  };
}

function arrive(cluster: Cluster, index: number, seed: string, joined: Set<string>): void {
  const name = `new-${index}`;
  cluster.add(name);
  const { endpoint } = cluster.core(seed).localMember;
  cluster.call(name, (core, nowMs) =>
    core.join([{ endpoint, text: seed }], { ignoreOldEvents: true }, nowMs, () => joined.add(name)),
  );
}

describe("a join storm", () => {
  it.each([true, false])(
    "delays user events and leaves by at most two seconds (eager gossip: %s)",
    (eagerGossip) => {
      const result = storm({ eagerGossip });

      expect(result.memberCount).toBeGreaterThan(16 + newcomers / 3);
      expect(result.queuedIntents).toBeGreaterThan(0);
      expect(result.membersHeardMs).toBeLessThanOrEqual(2_000);
      expect(result.leaveHeardMs).toBeLessThanOrEqual(2_000);
    },
  );

  it.each([31, 32, 33])(
    "delivers old events within two seconds to every member that joins with replay (seed %i)",
    (seed) => {
      const receivedAtMs = new Map<string, number>();
      const cluster = new Cluster({
        seed,
        memberCount: 16,
        network: { latency: { kind: "uniform", minMs: 0.2, maxMs: 20 } },
        onEvent: (name, event, nowMs) =>
          void (event.kind === "user" && receivedAtMs.set(name, nowMs)),
      }).form();
      const { simulation } = cluster;
      const joinedAtMs = new Map<string, number>();
      for (let index = 0; index < newcomers; index += 1) {
        simulation.after((index / newcomers) * STORM_MS, () => {
          const name = `new-${index}`;
          cluster.add(name);
          const { endpoint } = cluster.core(`m${index % 16}`).localMember;
          cluster.call(name, (core, nowMs) =>
            core.join([{ endpoint, text: "m" }], { ignoreOldEvents: false }, nowMs, () =>
              joinedAtMs.set(name, simulation.nowMs),
            ),
          );
        });
      }
      simulation.runFor(STORM_MS / 2);
      const sentAtMs = simulation.nowMs;
      cluster.call("m3", (core, nowMs) =>
        core.userEvent("urgent", undefined, { coalesce: false }, nowMs),
      );
      simulation.runFor(3 * STORM_MS);

      const lateMs = cluster.names.map(
        (name) =>
          (receivedAtMs.get(name) ?? Infinity) - Math.max(sentAtMs, joinedAtMs.get(name) ?? 0),
      );
      expect(joinedAtMs.size).toBe(newcomers);
      expect(Math.max(...lateMs)).toBeLessThanOrEqual(2_000);
    },
  );
});
