/**
 * What an agent knows about its own list of members: whether it can be trusted, and why not.
 *
 * Read next: `readiness-watch.ts`, which finds it out.
 */
import type { MissingMember } from "@x/serf";
import type { AddressOutcome } from "@x/swim/node";

/** Plain data. Names and messages in it come from other machines. */
export interface Readiness {
  /** It was told nothing, or has met another member, or `ready_timeout` is over. */
  readonly isReady: boolean;
  /** One sentence for people while it was told where to join and has met nobody; otherwise empty. */
  readonly reason: string;
  /** By `retry_join`, `start_join`, `discover`, or members in its snapshot. */
  readonly isToldWhereToJoin: boolean;
  /** At any time since its start. */
  readonly hasMetOthers: boolean;
  /**
   * It has met nobody, and either is not ready or some address does not answer. So there may be a
   * cluster that it cannot see, and files that were made from an earlier list must stay.
   */
  readonly isInDoubt: boolean;
  /** The last outcome at each address of `start_join`, `retry_join` and `discover`. */
  readonly joinAddresses: readonly AddressOutcome[];
  /** Members of its snapshot that have neither come back nor left. */
  readonly missingMembers: readonly MissingMember[];
  /** The names of the members that do not answer, but have not failed yet. */
  readonly suspects: readonly string[];
}
