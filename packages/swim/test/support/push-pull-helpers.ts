/** Exchanges of state with a lone core: the messages, and a join up to its answer. */
import type { StreamId } from "@x/swim";
import type { AliveMessage, PushPullMessage, PushPullNode } from "@x/swim/wire";
import { endpoint, entryOf, CoreHarness, type CoreHarnessSettings } from "./core-harness.ts";

/** A push/pull with these members. */
export function state(
  nodes: readonly PushPullNode[],
  more: Partial<PushPullMessage> = {},
): PushPullMessage {
  return { kind: "push-pull", isJoin: false, nodes, userState: new Uint8Array(0), ...more };
}

/** So many members `m0`, `m1`, …, each at a port of its own. */
export function entries(count: number, first = 0): PushPullNode[] {
  return Array.from({ length: count }, (_, index) =>
    entryOf(`m${first + index}`, 2, { port: 1 + first + index }),
  );
}

/** Joins one address. @returns the stream and what came of it. */
export function startJoin(core: CoreHarness): { streamId: StreamId; outcome: () => unknown } {
  let outcome: unknown;
  core.call(() =>
    core.swim.join([{ endpoint: endpoint(2), text: "x" }], core.nowMs, (settled) => {
      outcome = settled;
    }),
  );
  return { streamId: core.dialled().at(-1)?.streamId ?? -1, outcome: () => outcome };
}

/** Joins one address, which answers with these members. */
export function answerJoin(core: CoreHarness, nodes: readonly PushPullNode[]): void {
  const { streamId } = startJoin(core);
  core.opened(streamId);
  core.answer(streamId, state(nodes, { isJoin: true }));
}

/** A core that has just joined a cluster of so many members. */
export function joined(count: number, settings: CoreHarnessSettings = {}): CoreHarness {
  const core = new CoreHarness(settings);
  answerJoin(core, entries(count));
  return core;
}

/** Accepts the last connection the core asked for. @returns what it asks, and its stream. */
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

/** Reads a state up to its end, where it is answered, and begins to be merged. */
export function stepUntilAnswered(core: CoreHarness, streamId: StreamId): void {
  for (let guard = 0; guard < 100; guard += 1) {
    if (core.written(streamId, "dialler") !== undefined) return;
    core.call(() => core.swim.handleTimeout(core.nowMs));
  }
  throw new Error("the state was not answered");
}

/** The record of a push-pull that says the same as a claim. */
export function recordOf(claim: AliveMessage, wireState = 0): PushPullNode {
  const { address, incarnation, meta, node: name, port, versions } = claim;
  return { name, address, port, meta, incarnation, state: wireState, versions };
}
