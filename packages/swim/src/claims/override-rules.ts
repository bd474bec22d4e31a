/**
 * SWIM's precedence rules for alive, suspect and dead claims.
 *
 * An alive claim needs a higher incarnation to override the known state, while a suspect or dead
 * claim needs an equal or higher incarnation. Only a member itself increases its incarnation, so
 * duplicate and outdated claims have no effect. These functions are pure, and `membership.ts`
 * applies their verdicts.
 *
 * Source: SWIM (Das, Gupta, Motivala 2002) §4.2; behaviour specification §3.1 to §3.4.
 */
import type { MemberState } from "../member.ts";

/** The member's current entry in the local table. */
export interface KnownState {
  readonly state: MemberState;
  readonly incarnation: number;
}

/** The properties of an alive claim that determine its verdict. */
export interface AliveClaimFacts {
  readonly incarnation: number;
  readonly isSelf: boolean;
  /** Metadata and versions are equal to those in the record. */
  readonly isSameDescription: boolean;
  readonly isSameAddress: boolean;
  /** Whether the claim may take over a dead member's name from a different address. */
  readonly isReclaimable: boolean;
  /**
   * Whether a member that has left needs a higher incarnation to rejoin from a new address.
   * memberlist accepts any incarnation in this case.
   */
  readonly keepsTombstones: boolean;
}

export type AliveVerdict =
  /** The claim is a duplicate or is outdated. */
  | "stale"
  /** Our own announcement has come back to us. */
  | "echo"
  /**
   * Another member uses our name, or claims something wrong about us: announce a greater
   * incarnation.
   */
  | "refute"
  /** A member at another address has this name. */
  | "conflict"
  /** Write the claim to the table. */
  | "accept";

/** Returns the verdict on an alive claim about a member that is already in the table. */
export function judgeAlive(known: KnownState, claim: AliveClaimFacts): AliveVerdict {
  const mayMove = known.state === "left" || (known.state === "dead" && claim.isReclaimable);
  if (!claim.isSameAddress && !mayMove) return "conflict";
  const isReplacement = !claim.isSameAddress && !(known.state === "left" && claim.keepsTombstones);
  if (claim.isSelf) {
    if (claim.incarnation < known.incarnation) return "stale";
    const isEcho = claim.incarnation === known.incarnation && claim.isSameDescription;
    return isEcho ? "echo" : "refute";
  }
  return !isReplacement && claim.incarnation <= known.incarnation ? "stale" : "accept";
}

export interface SuspectClaimFacts {
  readonly incarnation: number;
  readonly isSelf: boolean;
  /** The member is a suspect, and its suspicion has not timed out yet. */
  readonly isSuspicionRunning: boolean;
}

export type SuspectVerdict = "stale" | "confirm" | "refute" | "accept";

/** Returns the verdict on a suspect claim. `known` is `undefined` for an unknown member. */
export function judgeSuspect(
  known: KnownState | undefined,
  claim: SuspectClaimFacts,
): SuspectVerdict {
  if (known === undefined || claim.incarnation < known.incarnation) return "stale";
  if (claim.isSuspicionRunning) return "confirm";
  if (known.state !== "alive") return "stale";
  return claim.isSelf ? "refute" : "accept";
}

export interface DeadClaimFacts {
  readonly incarnation: number;
  readonly isSelf: boolean;
  /** Whether the local member has announced its leave. */
  readonly isLeaving: boolean;
  /** Whether the member sent the claim itself, which distinguishes a leave from a failure. */
  readonly isSelfReported: boolean;
}

export type DeadVerdict = "stale" | "refute" | "dead" | "left";

/** Returns the verdict on a dead claim. `known` is `undefined` for an unknown member. */
export function judgeDead(known: KnownState | undefined, claim: DeadClaimFacts): DeadVerdict {
  if (known === undefined || claim.incarnation < known.incarnation) return "stale";
  if (known.state === "dead" || known.state === "left") return "stale";
  if (claim.isSelf && !claim.isLeaving) return "refute";
  return claim.isSelfReported ? "left" : "dead";
}
