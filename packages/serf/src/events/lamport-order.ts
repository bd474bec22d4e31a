/** Orders events from several senders that become deliverable together. */
import type { LamportTime } from "../serf-event.ts";
import type { LoggedEvent } from "./event-log.ts";

/**
 * Sorts events by Lamport time. The events of one session keep their order, even if a faulty sender
 * gave them decreasing times.
 */
export function inLamportOrder(events: readonly LoggedEvent[]): readonly LoggedEvent[] {
  const latestTimes = new Map<number, LamportTime>();
  const timed = events.map((event) => {
    const { lamportTime, serial } = event;
    const latest = (serial && latestTimes.get(serial.run)) ?? 0n;
    const time = latest > lamportTime ? latest : lamportTime;
    if (serial !== undefined) latestTimes.set(serial.run, time);
    return { event, time };
  });
  return timed.sort((a, b) => Number(a.time - b.time)).map(({ event }) => event);
}
