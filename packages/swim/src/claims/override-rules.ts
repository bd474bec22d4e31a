/**
 * Which claim about a member wins.
 *
 * These functions only decide; `membership.ts` carries the decision out. An alive claim wins with a
 * greater incarnation; a suspect or dead claim also with an equal one. Only the member itself raises its
 * incarnation. So a claim that is repeated, or has an older incarnation, changes nothing.
 *
 * Source: SWIM (Das, Gupta, Motivala 2002) §4.2; behaviour specification §3.1 to §3.4.
 */
import type { MemberState } from "../member.ts";

/** What we know about the member that a claim is about. */
export interface KnownState {
  readonly state: MemberState;
  readonly incarnation: number;
}

/** What the decision about an alive claim depends on, besides the record. */
export interface AliveClaimFacts {
  readonly incarnation: number;
  readonly isSelf: boolean;
  /** Metadata and versions are equal to those in the record. */
  readonly isSameDescription: boolean;
  readonly isSameAddress: boolean;
  /** If the member is dead, the claim may move it to another address. */
  readonly isReclaimable: boolean;
  /** If the member has left, another address needs a greater incarnation too. The reference needs none. */
  readonly keepsDeaths: boolean;
}

export type AliveVerdict =
  /** We know this, or something newer. */
  | "stale"
  /** Our own announcement has come back to us. */
  | "echo"
  /** Another member uses our name, or claims something wrong about us: announce a greater incarnation. */
  | "refute"
  /** A member at another address has this name. */
  | "conflict"
  /** Write the claim to the table. */
  | "accept";

/** Decides a claim that a *known* member is alive. An unknown one is created. */
export function judgeAlive(known: KnownState, claim: AliveClaimFacts): AliveVerdict {
  const mayMove = known.state === "left" || (known.state === "dead" && claim.isReclaimable);
  if (!claim.isSameAddress && !mayMove) return "conflict";
  const isReplacement = !claim.isSameAddress && !(known.state === "left" && claim.keepsDeaths);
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

/** Decides an accusation. `undefined` = the member is unknown. */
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
  /** We have announced that we leave. */
  readonly isLeaving: boolean;
  /** The claim comes from the member itself. Only so can we tell that it left and did not crash. */
  readonly isOwnWord: boolean;
}

export type DeadVerdict = "stale" | "refute" | "dead" | "left";

/** Decides a claim that a member is dead, or has left. `undefined` = the member is unknown. */
export function judgeDead(known: KnownState | undefined, claim: DeadClaimFacts): DeadVerdict {
  if (known === undefined || claim.incarnation < known.incarnation) return "stale";
  if (known.state === "dead" || known.state === "left") return "stale";
  if (claim.isSelf && !claim.isLeaving) return "refute";
  return claim.isOwnWord ? "left" : "dead";
}
