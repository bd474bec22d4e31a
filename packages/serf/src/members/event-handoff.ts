/**
 * Flushes user events before a graceful leave, and waits until one peer confirms them all. Other
 * members can then fetch the events from that peer. Standard-gossip peers send no confirmations, so
 * in a cluster of such peers the handoff only sends the events.
 *
 * Deviation: HashiCorp Serf leaves immediately and drops its queued events.
 */
import { JOIN_PROPAGATION_MS } from "../core/first-sync-barrier.ts";
import { ROUND_MS } from "../events/event-repair.ts";
import type { UserEvents } from "../events/user-event.ts";
import type { SerfContext } from "../serf-context.ts";

/** How often a member that leaves looks whether its events are handed over. */
const POLL_INTERVAL_MS = 10;

/**
 * Hands over the events that were accepted until now, within `broadcastTimeoutMs`.
 *
 * @param settled - called once, with the number of events that no other member is known to have. They are reported.
 */
export function handOffEvents(
  context: SerfContext,
  events: UserEvents,
  startMs: number,
  settled: (unsentCount: number) => void,
): void {
  const { largeEventSender: large, localSession: own, rateLimiter, repair } = events;
  // A program that goes on sending must not keep the member from leaving.
  const acceptedCount = rateLimiter.sentCount + rateLimiter.waitingCount;
  let offerMs = startMs;
  const check = (nowMs: number): void => {
    const { firstSync, queues, registry } = context;
    const laterCount = rateLimiter.sentCount - acceptedCount;
    const openCount = Math.max(0, own.unconfirmedCount - Math.max(0, laterCount));
    const partner = openCount > 0 ? repair.choosePartner() : undefined;
    const isLast = registry.presentCount - registry.leaving.size <= 1;
    // A member that has just appeared may be one of ours, which has not spoken yet.
    const hasNewMember = nowMs - registry.lastAddedMs < JOIN_PROPAGATION_MS;
    // After a cut, the members that still count as alive may just not have been probed yet.
    const mayFindPartner = isLast || hasNewMember || repair.hasFailedPartner;
    const isCutOff = mayFindPartner && (firstSync.isAwaited || registry.failed.size > 0);
    const unconfirmedCount = partner !== undefined || isCutOff ? openCount : 0;
    const isSent = laterCount > 0 || (laterCount === 0 && !queues.hasFreshEvents);
    if (acceptedCount === 0 || (isSent && large.isDone && unconfirmedCount === 0)) {
      return settled(0);
    }
    if (nowMs >= startMs + context.options.broadcastTimeoutMs) {
      const unsentCount =
        rateLimiter.dropBacklog() + Math.max(unconfirmedCount, large.dropQueued());
      own.confirmAll();
      context.reportLostEvents("unsent", unsentCount);
      return settled(unsentCount);
    }
    if (partner !== undefined && isSent && nowMs >= offerMs) {
      repair.offer(partner, nowMs);
      offerMs = nowMs + ROUND_MS / 2;
    }
    context.timers.set(nowMs + POLL_INTERVAL_MS, check);
  };
  check(startMs);
}
