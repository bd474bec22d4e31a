/**
 * Decides when a member is *settled*, meaning that it knows the sender sessions of its own cluster
 * and of every cluster that has merged with it. Until then, the snapshot keeps the old cluster ID,
 * so that a restart does not replay the other cluster's events. See `README.md` for details.
 */
import type { MergeHistoryReport } from "../../wire/session-codec.ts";
import type { MergeResult } from "./merge-history.ts";

/** The time that a connected member needs to learn the sessions of a newly discovered cluster. */
export const SETTLE_MS = 30_000;

/**
 * Whether a new member has learned all of the cluster's sessions from one join response. This is
 * not assumed if the cluster merged with another in the last `SETTLE_MS`, because the responding
 * peer may not know all the sessions itself yet.
 */
export function receivedAllSessions(
  result: MergeResult,
  peer: Pick<MergeHistoryReport, "clusters"> & { readonly listsSessions: boolean },
): boolean {
  if (result !== "adopted" || !peer.listsSessions) return false;
  return peer.clusters.every(({ ageMs }) => ageMs > SETTLE_MS);
}

/**
 * Decides what happens to the settling period, in which this member is still learning the sessions
 * of a newly discovered cluster. Called when a peer's merge history arrives.
 *
 * - `restart`: the merge history contains an unknown cluster, and the peer did not list all
 *   sessions.
 * - `finish`: there is no reason to restart, and the period has lasted longer than `SETTLE_MS`.
 * - `unchanged`: any other case.
 */
export function judgeSettling(inputs: {
  readonly knewAllClusters: boolean;
  readonly hasAllSessions: boolean;
  /** How long the current settling period has lasted, or 0 if the member is already settled. */
  readonly unsettledForMs: number;
}): "restart" | "finish" | "unchanged" {
  if (!inputs.knewAllClusters && !inputs.hasAllSessions) return "restart";
  return inputs.unsettledForMs > SETTLE_MS ? "finish" : "unchanged";
}
