/** Histories in which the delivery guarantees allow a member to miss events, if it reports a loss. */
import type { Life } from "./checkers/delivery-guarantees.ts";
import type { HistoryActions } from "./random-history.ts";

/** The sender's earlier peer holds its events, but leaves the start offset to the sender. */
export function senderCrashesAfterJoin(actions: HistoryActions): void {
  const receiver = actions.start();
  actions.start();
  actions.wait(65_000);
  const [sender] = actions.startIsland("chain", { delayMs: 8_000, via: receiver.name });
  sendEverySecond(actions, sender, 5);
  actions.waitForJoin(sender);
  actions.crash(sender);
}

/** Two members join through a standard-gossip peer that has never heard of the receiver. */
export function joinLooksLikeMerge(actions: HistoryActions): void {
  const founder = actions.start();
  const standardPeer = actions.startStandardPeer();
  actions.wait(3_000);
  actions.partition([standardPeer], 103_000);
  const receiver = actions.start(founder.name);
  actions.wait(80_000);
  actions.partition([founder.name, receiver.name], 23_000);
  const sender = actions.start(standardPeer);
  actions.waitForJoin(sender);
  const third = actions.start(standardPeer);
  actions.waitForJoin(third);
  actions.introduce(sender, third);
  sendEverySecond(actions, sender, 23);
  // Otherwise the standard-gossip peer would pass on its own copies of the events.
  actions.partition([standardPeer], 70_000);
  actions.introduce(receiver, sender);
}

/** A partition hides a merge from one member of each cluster, and these two meet first. */
export function membersThatMissedMergeMeet(actions: HistoryActions): void {
  const sender = actions.start();
  const witness = actions.start();
  const [merger, receiver] = actions.startIsland("merger", { delayMs: 80_000, via: witness.name });
  actions.wait(70_000);
  actions.partition([witness.name, merger.name], 40_000);
  actions.wait(15_000);
  sendEverySecond(actions, sender, 25);
  actions.introduce(receiver, sender);
}

function sendEverySecond(actions: HistoryActions, sender: Life, count: number): void {
  for (let index = 0; index < count; index += 1) {
    actions.send(sender);
    actions.wait(1_000);
  }
}
