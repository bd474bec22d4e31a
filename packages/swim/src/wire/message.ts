/**
 * The messages between members, after decoding.
 *
 * Names of members may have any bytes, and members compare these bytes. So bytes that are not valid UTF-8
 * become lone surrogates U+DC80…U+DCFF in the text, which encode back to the same bytes (`utf8.ts`).
 *
 * Source: wire specification §1, §10, §11.
 */

/** The first byte of every message. Source: wire specification §1. */
export const MessageType = {
  ping: 0,
  indirectPing: 1,
  ack: 2,
  suspect: 3,
  alive: 4,
  dead: 5,
  pushPull: 6,
  compound: 7,
  user: 8,
  compress: 9,
  encrypt: 10,
  nack: 11,
  hasChecksum: 12,
  error: 13,
  labelHeader: 244,
} as const;

/** The reply address of a message. Members older than memberlist 0.2.0 leave these fields out. */
export interface SourceFields {
  /** Raw IP, 4 or 16 bytes. */
  readonly sourceAddress?: Uint8Array;
  readonly sourcePort?: number;
  readonly sourceNode?: string;
}

/** Asks a member for an ack. */
export interface PingMessage extends SourceFields {
  readonly kind: "ping";
  readonly sequenceNumber: number;
  /** The name of the target. If it is empty, any member answers. */
  readonly node: string;
}

/** Asks a member to ping another one. */
export interface IndirectPingMessage extends SourceFields {
  readonly kind: "indirect-ping";
  /** The number that the ack or nack must have. */
  readonly sequenceNumber: number;
  /** Raw IP of the member to be pinged, 4 or 16 bytes. */
  readonly target: Uint8Array;
  /** 0 = the receiver's own bind port. */
  readonly port: number;
  readonly node: string;
  readonly wantsNack: boolean;
}

/** The answer to a ping. */
export interface AckMessage {
  readonly kind: "ack";
  readonly sequenceNumber: number;
  /** Empty when there is none. */
  readonly payload: Uint8Array;
}

/** Says that the target of an indirect ping has not answered in time. */
export interface NackMessage {
  readonly kind: "nack";
  readonly sequenceNumber: number;
}

/** Reports that a member is suspected because it failed a probe. */
export interface SuspectMessage {
  readonly kind: "suspect";
  readonly incarnation: number;
  readonly node: string;
  /** The accuser. */
  readonly from: string;
}

/** Reports that a member has failed or left. */
export interface DeadMessage {
  readonly kind: "dead";
  readonly incarnation: number;
  readonly node: string;
  /** The accuser; equal to `node` if the member announced that it leaves. */
  readonly from: string;
  /**
   * The accuser's minimum suspicion timeout, if it differs from the default of the accuser's profile.
   *
   * Deviation: memberlist has no such field and ignores it.
   */
  readonly minSuspicionMs?: number | undefined;
}

/** Announces that a member is alive, with its address and metadata. */
export interface AliveMessage {
  readonly kind: "alive";
  readonly incarnation: number;
  readonly node: string;
  /**
   * The raw IP address exactly as received (4 or 16 bytes), because memberlist compares addresses
   * byte for byte.
   */
  readonly address: Uint8Array;
  readonly port: number;
  /** Opaque, at most 512 bytes; empty when there is none. */
  readonly meta: Uint8Array;
  /** `[pmin, pmax, pcur, dmin, dmax, dcur]`; empty from very old members. */
  readonly versions: Uint8Array;
}

/** An opaque application message. */
export interface UserMessage {
  readonly kind: "user";
  readonly payload: Uint8Array;
}

/** The messages of datagrams, without envelopes. */
export type DatagramMessage =
  | PingMessage
  | IndirectPingMessage
  | AckMessage
  | NackMessage
  | SuspectMessage
  | DeadMessage
  | AliveMessage
  | UserMessage;

/** Wire values of a member's state. Source: wire specification §11.2. */
export const WireState = { alive: 0, suspect: 1, dead: 2, left: 3 } as const;

/** One member in a push/pull. */
export interface PushPullNode {
  readonly name: string;
  readonly address: Uint8Array;
  readonly port: number;
  readonly meta: Uint8Array;
  readonly incarnation: number;
  /** 0 alive, 1 suspect, 2 dead, 3 left; other numbers are ignored by the receiver. */
  readonly state: number;
  readonly versions: Uint8Array;
}

/** Concatenated, pre-encoded member records. */
export interface EncodedNodes {
  readonly count: number;
  readonly bytes: Uint8Array;
}

/** A member's whole state, as it is exchanged over a stream. */
export interface PushPullMessage {
  readonly kind: "push-pull";
  readonly isJoin: boolean;
  readonly nodes: readonly PushPullNode[];
  /** In a message to send: more records, which are already encoded. */
  readonly encodedNodes?: EncodedNodes;
  /** @deprecated Always absent: `nodes` has all valid records of a received message. */
  readonly knownCount?: number;
  /** The delegate's opaque state, or an empty array if there is none. */
  readonly userState: Uint8Array;
}

/** Sent only as a reply on a stream. */
export interface ErrorMessage {
  readonly kind: "error";
  readonly error: string;
}

/** The messages of streams, without envelopes. */
export type StreamMessage = PingMessage | AckMessage | PushPullMessage | UserMessage | ErrorMessage;
