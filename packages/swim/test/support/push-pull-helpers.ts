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

/** Builds `count` member records with distinct ports, starting at `m<first>`. */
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

/** Steps the core until it has read an inbound push/pull and responded. Merging starts then. */
export function stepUntilAnswered(core: CoreHarness, streamId: StreamId): void {
  for (let guard = 0; guard < 100; guard += 1) {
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
