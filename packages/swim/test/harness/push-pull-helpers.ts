/** Helpers for building push/pull messages and acting as the remote peer of a `CoreHarness`. */
import type { StreamId } from "@x/swim";
import type { AliveMessage, PushPullMessage, PushPullNode } from "@x/swim/wire";
import { endpoint, entryOf, CoreHarness, type CoreHarnessSettings } from "./core-harness.ts";

/** Builds a push/pull message with the given member records. */
export function state(
  nodes: readonly PushPullNode[],
  more: Partial<PushPullMessage> = {},
): PushPullMessage {
  return { kind: "push-pull", isJoin: false, nodes, userState: new Uint8Array(0), ...more };
}

/**
 * Builds `count` member records named `m<first>`, `m<first + 1>` and so on. They share one address
 * and have distinct ports.
 */
export function entries(count: number, first = 0): PushPullNode[] {
  return Array.from({ length: count }, (_, index) =>
    entryOf(`m${first + index}`, 2, { port: 1 + first + index }),
  );
}

/** Starts a join and returns its stream ID and a getter for its outcome. */
export function startJoin(core: CoreHarness): { streamId: StreamId; outcome: () => unknown } {
  let outcome: unknown;
  core.call(() =>
    core.swim.join([{ endpoint: endpoint(2), text: "x" }], core.nowMs, (settled) => {
      outcome = settled;
    }),
  );
  return { streamId: core.dialled().at(-1)?.streamId ?? -1, outcome: () => outcome };
}

/** Starts a join and responds to it with the given member records. */
export function answerJoin(core: CoreHarness, nodes: readonly PushPullNode[]): void {
  const { streamId } = startJoin(core);
  core.opened(streamId);
  core.answer(streamId, state(nodes, { isJoin: true }));
}

/** Creates a core that has just joined a cluster of `count` members. */
export function joined(count: number, settings: CoreHarnessSettings = {}): CoreHarness {
  const core = new CoreHarness(settings);
  answerJoin(core, entries(count));
  return core;
}

/** Accepts the core's latest outbound stream and returns its ID and push/pull request. */
export function asked(core: CoreHarness): {
  readonly streamId: number;
  readonly message: PushPullMessage;
} {
  const streamId = core.dialled().at(-1)?.streamId ?? -1;
  core.opened(streamId);
  const message = core.written(streamId, "acceptor");
  if (message?.kind !== "push-pull") throw new Error("no state was sent");
  return { streamId, message };
}

/**
 * Runs the core's due timers until it has read the inbound push/pull on `streamId` and responded.
 * The core only starts merging the received state at that point.
 */
export function stepUntilAnswered(core: CoreHarness, streamId: StreamId): void {
  for (let step = 0; step < 100; step += 1) {
    if (core.written(streamId, "dialler") !== undefined) return;
    core.call(() => core.swim.handleTimeout(core.nowMs));
  }
  throw new Error("the state was not answered");
}

/** Converts an alive claim to the equivalent push/pull record. */
export function recordOf(claim: AliveMessage, wireState = 0): PushPullNode {
  const { address, incarnation, meta, node: name, port, versions } = claim;
  return { name, address, port, meta, incarnation, state: wireState, versions };
}
