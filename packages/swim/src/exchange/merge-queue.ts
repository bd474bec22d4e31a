/**
 * Merges received states into the member table, a few records at a time.
 *
 * To merge ten thousand records without a break would delay our answers to pings, and others would suspect
 * us. So after each slice the driver can do other work, and a timer that is due at once continues the merge.
 *
 * Source: behaviour specification §3.5, §8, §14.
 */
import { effectivePort, type CoreContext } from "../core-context.ts";
import type { Membership } from "../claims/membership.ts";
import type { Endpoint } from "../endpoint.ts";
import { WireState, type PushPullMessage, type PushPullNode } from "../wire/index.ts";

/** A state that was checked and can be merged. */
export interface IncomingState {
  readonly message: PushPullMessage;
  readonly endpoint: Endpoint;
  readonly isLeftOut: (node: PushPullNode) => boolean;
  /** So many records at its beginning are old news to others, and are not passed on. */
  readonly oldCount?: number;
  readonly merged: (nowMs: number) => void;
}

interface Merge extends IncomingState {
  next: number;
}

/** Merges one state after the other, in order of arrival. */
export class MergeQueue {
  readonly #context: CoreContext;
  readonly #membership: Membership;
  readonly #merges: Merge[] = [];

  constructor(context: CoreContext, membership: Membership) {
    this.#context = context;
    this.#membership = membership;
  }

  get size(): number {
    return this.#merges.length;
  }

  /** How many records all waiting states have together. Their memory depends on it. */
  get memberCount(): number {
    let count = 0;
    for (const { message } of this.#merges) count += message.nodes.length;
    return count;
  }

  /**
   * @param incoming.isLeftOut - whether a record must be skipped.
   * @param incoming.merged - called once, after the last record and the state of the layer above.
   */
  add(incoming: IncomingState, nowMs: number): void {
    this.#merges.push({ ...incoming, next: 0 });
    if (this.#merges.length > 1) return;
    // To check a large state took time already, so let the driver work first.
    if (incoming.message.nodes.length > this.#context.options.mergeSliceLimit) {
      this.#continueSoon(nowMs);
    } else this.#mergeSlice(nowMs);
  }

  #mergeSlice(nowMs: number): void {
    const merge = this.#merges[0];
    if (merge === undefined) return;
    const { nodes } = merge.message;
    const end = Math.min(merge.next + this.#context.options.mergeSliceLimit, nodes.length);
    while (merge.next < end) {
      const node = nodes[merge.next];
      merge.next += 1;
      if (node !== undefined) this.#mergeNode(node, merge, nowMs);
    }
    if (merge.next >= nodes.length) this.#finish(merge, nowMs);
    if (this.#merges.length > 0) this.#continueSoon(nowMs);
  }

  #continueSoon(nowMs: number): void {
    this.#context.timers.set(nowMs, (dueMs) => this.#mergeSlice(dueMs));
  }

  #finish(merge: Merge, nowMs: number): void {
    const { delegate, outbox } = this.#context;
    const { isJoin, nodes, userState } = merge.message;
    this.#merges.shift();
    if (userState.length > 0) delegate.mergeRemoteState?.(userState, isJoin, nowMs);
    const { endpoint } = merge;
    outbox.report({ kind: "push-pull-merged", endpoint, memberCount: nodes.length, isJoin });
    merge.merged(nowMs);
  }

  #mergeNode(entry: PushPullNode, merge: Merge, nowMs: number): void {
    const { options, outbox } = this.#context;
    const { endpoint } = merge;
    if (merge.isLeftOut(entry)) {
      const message =
        "its protocol versions are missing, or the other members do not understand them";
      const { name } = entry;
      outbox.report({ kind: "version-mismatch", endpoint, name, scope: "record", message });
      return;
    }
    const { incarnation, name: node } = entry;
    const origin = { source: endpoint, skipsGossip: merge.next <= (merge.oldCount ?? 0) };
    switch (entry.state) {
      case WireState.alive: {
        const { address, meta, versions } = entry;
        const port = effectivePort(entry.port, options);
        const claim = { incarnation, node, address, port, meta, versions };
        return this.#membership.handleAlive({ kind: "alive", ...claim }, origin, nowMs);
      }
      case WireState.left:
        return this.#membership.handleDead(
          { kind: "dead", incarnation, node, from: node },
          origin,
          nowMs,
        );
      case WireState.suspect:
      case WireState.dead:
        return this.#membership.handleSuspect(
          { kind: "suspect", incarnation, node, from: options.name },
          origin,
          nowMs,
        );
    }
  }
}
