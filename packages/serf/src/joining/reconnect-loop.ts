/**
 * The loop with which a member finds others again, at addresses that it knows.
 *
 * All members of a cluster miss the same addresses. So in each round only a few of them, chosen by lot,
 * contact one address each, and the number of attempts does not grow with the cluster.
 *
 * The sources of addresses are `reconnect-failed-members.ts`, `unreachable-seeds.ts` and `snapshot-rejoin.ts`. Names that
 * need a lookup are left to the driver (`seed-poller.ts` of `@x/swim`).
 */
import { endpointText } from "@x/swim/address/internal";
import type { SerfContext } from "../serf-context.ts";

/** Some addresses at which members may be found, and how eagerly they are tried. */
export interface ReconnectSource<Place> {
  /** The wait before the next round; 0 ends the search. */
  nextWaitMs(): number;
  /** The places that are worth an attempt in this round. */
  due(nowMs: number): readonly Place[];
  /** How many members of the cluster make an attempt in this round, on average. */
  tryingMembers(dueCount: number): number;
  contact(place: Place, nowMs: number): void;
}

/** Searches until the source ends it, or this member leaves. */
export function startReconnectLoop<Place>(
  context: SerfContext,
  source: ReconnectSource<Place>,
): void {
  const waitMs = source.nextWaitMs();
  if (waitMs === 0) return;
  context.timers.set(context.nowMs + waitMs, (nowMs) => {
    // A join would bring this member back into a cluster that it has just left.
    if (context.state !== "alive") return;
    const due = source.due(nowMs);
    const isChosen =
      due.length > 0 &&
      context.random() * context.registry.presentCount <= source.tryingMembers(due.length);
    const place = isChosen ? due[Math.floor(context.random() * due.length)] : undefined;
    startReconnectLoop(context, source);
    if (place !== undefined) source.contact(place, nowMs);
  });
}

/** `ip:port` of all members in the table. They have been found; those that fail are a source of their own. */
export function knownAddresses({ registry }: SerfContext): ReadonlySet<string> {
  return new Set(registry.entries().map(({ swimMember }) => endpointText(swimMember.endpoint)));
}
