/** Seed inputs with our protocol extensions, which recordings of HashiCorp Serf do not contain. */
import { encodeMessage, encodeStream, type StreamMessage } from "@x/swim/wire";
import { encodeSerfMessage } from "../../../../packages/serf/src/wire/message-codec.ts";
import { encodeRepairMessage } from "../../../../packages/serf/src/wire/repair-codec.ts";
import { packetSettings } from "../../../../packages/swim/test/harness/packet-settings.ts";

/** How often each input is listed, so that the hundreds of recordings do not crowd it out. */
const WEIGHT = 16;

const from = "web-2";
const peer = {
  address: Uint8Array.of(10, 0, 0, 9),
  port: 7_946,
  meta: new Uint8Array(0),
  incarnation: 1,
  versions: Uint8Array.of(1, 5, 2, 2, 5, 4),
};
const sessionId = 2 ** 40;
const mergeHistory = { cluster: 7, isNew: false, clusters: [{ cluster: 7, ageMs: Infinity }] };
const digest = { kind: "digest", from, cluster: 7, salt: 1, sums: new Uint8Array(64) } as const;
const sessions = [
  {
    id: sessionId,
    originCluster: 7,
    proposedOffset: 1,
    first: 1,
    next: 3,
    end: 3,
    goneBelow: 1,
    beganAgeMs: 900,
    lastAgeMs: 20,
    lastTime: 2n,
    hasUncountedLoss: false,
    skippedAgeMs: Infinity,
  },
];
const event = {
  kind: "user-event",
  lamportTime: 2n,
  name: "deploy",
  payload: Uint8Array.of(1),
  coalesce: false,
  eventId: { sessionId, number: 2, sender: 9 },
} as const;

const userMessages = [
  encodeSerfMessage(event),
  encodeRepairMessage(digest),
  encodeRepairMessage({
    kind: "request",
    from,
    mergeHistory,
    arrivalAgeMs: 5,
    buckets: 1,
    known: [{ sessionId, end: 2 }],
    wanted: [{ sessionId, first: 1, end: 3 }],
    unknown: [sessionId],
    stamp: 1,
    wantsReply: true,
  }),
  encodeRepairMessage({
    kind: "response",
    from,
    mergeHistory,
    stamp: 0,
    sessions,
    events: [{ message: event, ageMs: 20 }],
  }),
].map((payload) => ({ kind: "user", payload }) as const);

export function extensionDatagrams(): readonly Uint8Array[] {
  return weighted(
    [...userMessages, { kind: "alive", node: from, ...peer } as const].map(encodeMessage),
  );
}

export function extensionStreams(): readonly Uint8Array[] {
  const userState = encodeSerfMessage({
    kind: "push-pull",
    lamportTime: 4n,
    statusTimes: new Map([[from, 1n]]),
    leftMembers: ["web-3"],
    prunedMembers: new Map([["web-4", 3n]]),
    eventLamportTime: 3n,
    events: [undefined, { lamportTime: 2n, events: [event] }],
    queryLamportTime: 1n,
    eventSync: { digest, mergeHistory, sessions, retired: sessions },
  });
  const nodes = [{ name: from, state: 0, ...peer }];
  const states = [true, false].map((isJoin): StreamMessage => ({
    kind: "push-pull",
    isJoin,
    nodes,
    userState,
  }));
  return weighted(
    [...userMessages, ...states].map((message) =>
      encodeStream(message, packetSettings(), { role: "dialler", compress: false }),
    ),
  );
}

function weighted(inputs: readonly Uint8Array[]): readonly Uint8Array[] {
  return Array.from({ length: WEIGHT }, () => inputs).flat();
}
