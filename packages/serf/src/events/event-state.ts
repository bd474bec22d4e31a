/** A push/pull state without members, which carries events or the event clock to one peer. */
import type { LamportTime } from "../serf-event.ts";
import { encodeSerfMessage } from "../wire/message-codec.ts";
import type { PushPullStateMessage } from "../wire/message.ts";

export function encodeEventState(
  eventLamportTime: LamportTime,
  events: PushPullStateMessage["events"] = [],
): Uint8Array {
  return encodeSerfMessage({
    kind: "push-pull",
    // A Lamport time of 0 leaves the receiver's clock unchanged.
    lamportTime: 0n,
    statusTimes: new Map(),
    leftMembers: [],
    eventLamportTime,
    events,
    queryLamportTime: 0n,
  });
}
