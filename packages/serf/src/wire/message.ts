/**
 * The types of decoded Serf messages. The counterpart in HashiCorp Serf is `messages.go`.
 *
 * Names are decoded losslessly (`utf8.ts` in `@x/swim/wire`), because they may contain any bytes
 * and are compared byte for byte. Lamport times are unsigned 64-bit integers, held as bigints. A
 * nil byte string or array decodes to `undefined`, so that re-encoding preserves the difference
 * between nil and empty.
 *
 * Read next: `message-codec.ts`.
 *
 * Source: Serf specification §3.
 */
import type { Entries } from "@x/swim/wire/internal";
import type { LamportTime } from "../serf-event.ts";
import type { EventId, EventSyncState } from "./session-codec.ts";

/** "`node` is leaving", sent by the member itself or by a force-leave. */
export interface LeaveIntentMessage {
  readonly kind: "leave";
  readonly lamportTime: LamportTime;
  readonly node: string;
  /** Removes the member from the list immediately. Always `false` from versions before 2019. */
  readonly prune: boolean;
}

/** Announces that `node` has joined, superseding any older leave intent. */
export interface JoinIntentMessage {
  readonly kind: "join";
  readonly lamportTime: LamportTime;
  readonly node: string;
}

/** A user event in the window of recent ones. */
export interface RecentUserEvent {
  readonly name: string;
  readonly payload: Uint8Array | undefined;
  /**
   * The event ID. HashiCorp Serf omits this field and the next two. Our earlier releases send only
   * the ID.
   */
  readonly serial?: EventId | undefined;
  readonly coalesce?: boolean | undefined;
  readonly ageMs?: number | undefined;
}

/** All user events of one Lamport time. */
export interface RecentUserEvents {
  readonly lamportTime: LamportTime;
  readonly events: readonly RecentUserEvent[] | undefined;
}

/** The state that two members exchange in a push/pull, carried as SWIM's user state. */
export interface PushPullStateMessage {
  readonly kind: "push-pull";
  readonly lamportTime: LamportTime;
  /** All members the sender knows, with the time of the last accepted intent about each. */
  readonly statusTimes: Entries<LamportTime> | undefined;
  readonly leftMembers: readonly string[] | undefined;
  readonly eventLamportTime: LamportTime;
  /** The slots of the window, `undefined` if empty. Receivers ignore the position. */
  readonly events: readonly (RecentUserEvents | undefined)[] | undefined;
  readonly queryLamportTime: LamportTime;
  /** Our extension: the anti-entropy state for user events. */
  readonly standing?: EventSyncState | undefined;
  /** Only from our members: the names that the sender has pruned, with the time of each prune. */
  readonly prunedMembers?: Entries<LamportTime> | undefined;
}

export interface UserEventMessage {
  readonly kind: "user-event";
  readonly lamportTime: LamportTime;
  readonly name: string;
  readonly payload: Uint8Array | undefined;
  /** Receivers may keep only the newest event of this name. */
  readonly coalesce: boolean;
  /**
   * Our extension: the event ID. It is lost if the event passes through a HashiCorp Serf push/pull.
   */
  readonly serial?: EventId | undefined;
}

/** Bits of `QueryMessage.flags`. HashiCorp Serf knows only the first two. */
export const QueryFlag = {
  ack: 1,
  noBroadcast: 2,
  /** See `queries/direct-query.ts`. */
  direct: 0x100,
  /** Set on a retry (`queries/reask.ts`) that is sent to many members. */
  askedMany: 0x200,
  /** Set on a retry that will be followed by another retry if the response is lost again. */
  notLast: 0x400,
} as const;

/** The maximum size of a direct query or its response: 64 KiB of content plus room for framing. */
export const DIRECT_BYTES_LIMIT = 98_304;

export interface QueryMessage {
  readonly kind: "query";
  readonly lamportTime: LamportTime;
  readonly id: number;
  /** The requester's raw IP, normally 4 or 16 bytes; `undefined` = nil. */
  readonly address: Uint8Array | undefined;
  readonly port: number;
  /** The requester's name; empty from versions before 2020. */
  readonly sourceNode: string;
  /** Still encoded, so that a query with an invalid filter can be forwarded. `undefined` = nil. */
  readonly filters: readonly Uint8Array[] | undefined;
  /** Bits of `QueryFlag`. Unknown bits are kept. */
  readonly flags: number;
  /** How many extra copies of each answer are relayed, 0 to 255. */
  readonly relayFactor: number;
  /** Nanoseconds from delivery; a signed 64-bit number on the wire. */
  readonly timeoutNs: bigint;
  readonly name: string;
  readonly payload: Uint8Array | undefined;
  /** The ID of a direct query. Gossiped queries and earlier releases omit it. */
  readonly serial?: EventId | undefined;
}

/** Bits of `QueryResponseMessage.flags`. `direct` confirms support for `QueryFlag.direct`. */
export const QueryResponseFlag = { ack: 1, direct: 0x100 } as const;

export interface QueryResponseMessage {
  readonly kind: "query-response";
  readonly lamportTime: LamportTime;
  readonly id: number;
  readonly from: string;
  /** Bits of `QueryResponseFlag`. Unknown bits are kept. */
  readonly flags: number;
  readonly payload: Uint8Array | undefined;
}

/** Wire values of a member's status. Source: Serf specification §3.8. */
export const WireStatus = { none: 0, alive: 1, leaving: 2, left: 3, failed: 4 } as const;

/** The holder of a disputed name, as the answering member knows it. */
export interface ConflictMember {
  readonly name: string;
  /** Raw IP as known to the answering member; `undefined` = nil. */
  readonly address: Uint8Array | undefined;
  readonly port: number;
  readonly tags: Entries<string> | undefined;
  /** One of `WireStatus`. Other numbers are kept. */
  readonly status: number;
  readonly protocolMin: number;
  readonly protocolMax: number;
  readonly protocolCurrent: number;
  readonly delegateMin: number;
  readonly delegateMax: number;
  readonly delegateCurrent: number;
}

/** Answer to `_serf_conflict`. */
export interface ConflictResponseMessage {
  readonly kind: "conflict-response";
  /** `undefined`: the answering member does not know the name. */
  readonly member: ConflictMember | undefined;
}

/** Payload of the key queries. */
export interface KeyRequestMessage {
  readonly kind: "key-request";
  /** Raw key of 16, 24 or 32 bytes; empty for a list; `undefined` = nil. */
  readonly key: Uint8Array | undefined;
}

/** Answer to the key queries. */
export interface KeyResponseMessage {
  readonly kind: "key-response";
  readonly result: boolean;
  /** Free text; empty when there is nothing to say. */
  readonly message: string;
  /** The base64 keys in a list-keys response. `undefined` (nil) in all other responses. */
  readonly keys: readonly string[] | undefined;
  /** Base64 or empty. Always empty from versions before 2020. */
  readonly primaryKey: string;
}

/** Asks a member to send `inner` to this address. */
export interface RelayMessage {
  readonly kind: "relay";
  /** Raw IP; `undefined` = nil. */
  readonly address: Uint8Array | undefined;
  /** Signed on the wire. Only 0 to 65535 is accepted. */
  readonly port: number;
  /** IPv6 zone, usually empty. */
  readonly zone: string;
  /** Name of the target; empty from versions before 2020. */
  readonly node: string;
  /** A complete Serf message, type byte first. It is never empty and never a relay itself. */
  readonly inner: Uint8Array;
}

/** Every message that a member can send or receive. */
export type SerfMessage =
  | LeaveIntentMessage
  | JoinIntentMessage
  | PushPullStateMessage
  | UserEventMessage
  | QueryMessage
  | QueryResponseMessage
  | ConflictResponseMessage
  | KeyRequestMessage
  | KeyResponseMessage
  | RelayMessage;
