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
  /** Whether the claim has the same metadata and protocol versions as the member's record. */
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
  /** The claim is the local member's own current alive message, gossiped back to it. */
  | "echo"
  /**
   * The claim has the local member's name, but a higher incarnation or different metadata or
   * versions. The local member must override it by announcing a still higher incarnation.
   */
  | "refute"
  /** The name already belongs to a member at a different address. */
  | "conflict"
  /** The claim overrides the known state, and should be written to the table. */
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

interface SuspectClaimFacts {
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

interface DeadClaimFacts {
  readonly incarnation: number;
  readonly isSelf: boolean;
  /** Whether the local member has announced its leave. */
  readonly isLeaving: boolean;
  /**
   * Whether the claim comes from the member that it is about. If so, it is a graceful leave rather
   * than a failure.
   */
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
