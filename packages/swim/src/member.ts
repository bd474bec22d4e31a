/** What this member knows about another one. Source: behaviour specification §1. */
import type { Endpoint } from "./endpoint.ts";

/** A member's state, as seen by the local member. */
export type MemberState = "alive" | "suspect" | "dead" | "left";

/**
 * The protocol versions of SWIM (`[pmin, pmax, pcur]`) and of its delegate (`[dmin, dmax, dcur]`).
 */
export interface ProtocolVersions {
  readonly protocolMin: number;
  readonly protocolMax: number;
  readonly protocolCurrent: number;
  readonly delegateMin: number;
  readonly delegateMax: number;
  readonly delegateCurrent: number;
}

/**
 * A point-in-time snapshot of a member. Plain data that must not be changed: a change of the member
 * creates a new object.
 */
export interface Member {
  readonly name: string;
  readonly endpoint: Endpoint;
  /** Raw IP exactly as the member announced it, 4 or 16 bytes. */
  readonly addressBytes: Uint8Array;
  readonly meta: Uint8Array;
  readonly incarnation: number;
  readonly state: MemberState;
  readonly versions: ProtocolVersions;
}
