/** Helpers for filling, draining and inspecting the broadcast queue of a `CoreHarness`. */
import type { DatagramMessage } from "@x/swim/wire";
import { aliveOf, CoreHarness, type CoreHarnessSettings } from "./core-harness.ts";

/** Adds `count` members named `m2`, `m3`, … at `10.0.0.2`, `10.0.0.3`, … */
export function fillTable(core: CoreHarness, count: number): void {
  for (let number = 2; number < count + 2; number += 1) {
    core.receive(aliveOf(`m${number}`, number));
  }
}

/** Empties the broadcast queue by pinging the core, which piggybacks broadcasts on its acks. */
export function drainBroadcasts(core: CoreHarness): void {
  // Let any pending eager gossip round run first. Acks do not carry the broadcasts that are waiting
  // for that round, so pings alone could not drain them.
  core.advance(5);
  for (let round = 0; round < 2_000 && core.swim.broadcastQueueDepth > 0; round += 1) {
    core.receive({ kind: "ping", sequenceNumber: 1, node: "self" });
  }
  core.takeSent();
}

/** Creates a core with `memberCount` peers and an empty broadcast queue. */
export function idleCore(memberCount: number, settings: CoreHarnessSettings = {}): CoreHarness {
  const core = new CoreHarness({ compress: false, ...settings });
  fillTable(core, memberCount);
  drainBroadcasts(core);
  core.advance(10_000);
  drainBroadcasts(core);
  return core;
}

/**
 * Settings that enable eager gossip. The gossip interval is so long that periodic rounds do not
 * interfere with a test.
 */
export const EAGER = {
  gossipIntervalMs: 600_000,
  gossipFanout: 3,
  eagerGossip: true,
  compress: false,
} as const;

/** Delivers metadata updates for `count` consecutive members, starting at `m<first>`. */
export function news(core: CoreHarness, first: number, count: number, meta?: Uint8Array): void {
  const incarnation = core.nowMs;
  meta ??= new TextEncoder().encode(`${incarnation}`);
  const numbers = Array.from({ length: count }, (_, index) => first + index);
  core.receive(numbers.map((number) => aliveOf(`m${number}`, number, { incarnation, meta })));
}

export function namesIn(messages: readonly DatagramMessage[]): string[] {
  return messages.flatMap((message) => (message.kind === "alive" ? [message.node] : []));
}

/** Consumes the sent packets and counts the alive messages about each member. */
export function transmitCounts(core: CoreHarness): Map<string, number> {
  const counts = new Map<string, number>();
  for (const name of namesIn(core.takeMessages())) counts.set(name, (counts.get(name) ?? 0) + 1);
  return counts;
}
