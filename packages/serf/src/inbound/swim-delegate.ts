/**
 * Implements the SWIM delegate by routing each callback to the responsible Serf component. The
 * counterparts in HashiCorp Serf are `delegate.go` and the `*_delegate.go` files.
 *
 * Source: Serf specification §8.
 */
import type { Member as SwimMember, SwimDelegate } from "@x/swim";
import { NOT_FORWARDED } from "../broadcast-queues.ts";
import type { CoordinateExchange } from "../coordinate-exchange.ts";
import type { UserEvents } from "../events/user-event.ts";
import type { JoinQueue } from "../joining/join-queue.ts";
import { pointsToLocalMachine } from "../joining/self-address-check.ts";
import { toMember } from "../members/member-registry.ts";
import type { Membership } from "../members/membership.ts";
import type { MessageDispatcher } from "./message-dispatcher.ts";
import { validateMemberName } from "../members/name-validation.ts";
import type { NameConflicts } from "../queries/name-conflict.ts";
import type { PushPullState } from "./push-pull-state.ts";
import type { SerfContext } from "../serf-context.ts";
import type { SerfOptions } from "../serf-options.ts";

/** The Serf components that handle SWIM's callbacks. */
export interface DelegateParts {
  readonly context: SerfContext;
  readonly membership: Membership;
  readonly dispatcher: MessageDispatcher;
  readonly userEvents: UserEvents;
  readonly joins: JoinQueue;
  readonly conflicts: NameConflicts;
  readonly pushPull: PushPullState;
  /** Absent when coordinates are switched off. */
  readonly coordinates: CoordinateExchange | undefined;
}

/**
 * Creates the delegate.
 *
 * @param parts - a getter, because the components are created after SWIM. SWIM makes no callbacks
 *   until it is started.
 */
export function createSwimDelegate(options: SerfOptions, parts: () => DelegateParts): SwimDelegate {
  /** Updates the current time and returns the components, or `undefined` after shutdown. */
  const enter = (nowMs: number): DelegateParts | undefined => {
    const { context } = parts();
    if (context.state === "shutdown") return undefined;
    context.nowMs = nowMs;
    return parts();
  };
  const measured = (taken: Uint8Array[]): Uint8Array[] => {
    const { context } = parts();
    for (const { length } of taken) context.measure("message-sent-bytes", length);
    return taken;
  };
  return {
    isTrusted: true,
    judgeUserMessage(payload, nowMs) {
      const entered = enter(nowMs);
      entered?.context.measure("message-received-bytes", payload.length);
      return entered?.dispatcher.handle(payload, nowMs) ?? NOT_FORWARDED;
    },
    replyToUserMessage: (payload, nowMs) => enter(nowMs)?.userEvents.repair.replyTo(payload, nowMs),
    messageForPromptMember: (nowMs) => enter(nowMs)?.userEvents.repair.digestForAck(nowMs),
    takeBroadcasts: (overheadBytes, limitBytes) =>
      measured(parts().context.queues.take(overheadBytes, limitBytes)),
    takeFreshBroadcasts: (overheadBytes, limitBytes, copies) =>
      measured(parts().context.queues.takeFresh(overheadBytes, limitBytes, copies)),
    hasBroadcasts: () => parts().context.queues.hasAny,
    needsRounds: () => parts().context.queues.depth("query") > 0,
    hasFreshBroadcasts: () => parts().context.queues.hasFresh,
    localState: (isJoin, partnerName) => parts().pushPull.encode(isJoin, partnerName),
    mergeRemoteState(state, isJoin, nowMs) {
      const entered = enter(nowMs);
      entered?.pushPull.merge(state, isJoin && entered.joins, nowMs);
    },
    handleMemberEvent(event, nowMs) {
      const entered = enter(nowMs);
      entered?.membership.handleSwimEvent(event, nowMs);
      if (event.kind !== "member-joined") return;
      const { endpoint, name } = event.member;
      entered?.joins.targetCluster.noteMember(endpoint, nowMs);
      if (name !== options.name && pointsToLocalMachine(endpoint, options.swim.advertiseEndpoint)) {
        entered?.context.report({ kind: "address-misleads", name, endpoint });
      }
    },
    handleConflict: (existing, other, nowMs) =>
      enter(nowMs)?.conflicts.handle(existing, other, nowMs),
    ackPayload: () => parts().coordinates?.ackPayload(),
    handlePingCompleted: (member, rttMs, payload, nowMs) =>
      enter(nowMs)?.coordinates?.handlePing(member, rttMs, payload, nowMs),
    // Install the veto hooks only if `vetoMembers` is set. Without them, SWIM does not have to
    // build a member object for each member in an alive message or a join.
    ...(options.vetoMembers && {
      vetoMerge: (members: readonly SwimMember[]) => veto(options, members),
      vetoAlive: (member: SwimMember) => veto(options, [member]),
    }),
  };
}

function veto(options: SerfOptions, members: readonly SwimMember[]): string | undefined {
  for (const { name } of members) {
    const problem = options.validateNames ? validateMemberName(name, true) : undefined;
    if (problem !== undefined) return problem;
  }
  const serfMembers = members.map((member) =>
    toMember(member, member.state === "left" ? "left" : "none"),
  );
  return options.vetoMembers?.(serfMembers);
}
