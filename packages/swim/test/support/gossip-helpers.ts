/** Creates news for a single core, and lets it send all of it. */
import type { DatagramMessage } from "@x/swim/wire";
import { aliveOf, CoreHarness, type CoreHarnessSettings } from "./core-harness.ts";

/** Members `m2`, `m3`, … at `10.0.0.2`, `10.0.0.3`, … */
export function fillTable(core: CoreHarness, count: number): void {
  for (let number = 2; number < count + 2; number += 1) {
    core.receive(aliveOf(`m${number}`, number));
  }
}

/** Takes the rumours until none is left. */
export function drainRumours(core: CoreHarness): void {
  // What waits for a fast round is in no answer.
  core.advance(5);
  for (let told = 0; told < 2_000 && core.swim.broadcastQueueDepth > 0; told += 1) {
    core.receive({ kind: "ping", sequenceNumber: 1, node: "self" });
  }
  core.takeSent();
}

/** A core in a cluster of so many others with nothing left to tell. */
export function idleCore(memberCount: number, settings: CoreHarnessSettings = {}): CoreHarness {
  const core = new CoreHarness({ compress: false, ...settings });
  fillTable(core, memberCount);
  drainRumours(core);
  core.advance(10_000);
  drainRumours(core);
  return core;
}

/** Regular rounds are far away. */
export const EAGER = {
  gossipIntervalMs: 600_000,
  gossipFanout: 3,
  eagerGossip: true,
  compress: false,
} as const;

/** The members `m<first>` to `m<first + count − 1>` have new metadata. */
export function news(core: CoreHarness, first: number, count: number, meta?: Uint8Array): void {
  const incarnation = core.nowMs;
  meta ??= new TextEncoder().encode(`${incarnation}`);
  const numbers = Array.from({ length: count }, (_, index) => first + index);
  core.receive(numbers.map((number) => aliveOf(`m${number}`, number, { incarnation, meta })));
}

export function namesIn(messages: readonly DatagramMessage[]): string[] {
  return messages.flatMap((message) => (message.kind === "alive" ? [message.node] : []));
}

/** How often each member is told of, in everything sent since the last time. */
export function transmitCounts(core: CoreHarness): Map<string, number> {
  const counts = new Map<string, number>();
  for (const name of namesIn(core.takeMessages())) counts.set(name, (counts.get(name) ?? 0) + 1);
  return counts;
}
