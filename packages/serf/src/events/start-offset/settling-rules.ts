/**
 * Decides when a member is *settled*, meaning that it knows the sender sessions of every cluster
 * that has merged with its own. Until then, the snapshot keeps the old cluster ID, so that a
 * restart does not replay the other cluster's events. See `README.md` for details.
 */
import type { LineageReport } from "../../wire/session-codec.ts";
import type { LineageMergeResult } from "./cluster-lineage.ts";

/** The time that a connected member needs to learn the sessions of a newly discovered cluster. */
export const SETTLE_MS = 30_000;

/**
 * Whether a new member has learned all of the cluster's sessions from one join response. The peer's
 * list counts as complete only if its cluster has not merged with another within `SETTLE_MS`.
 */
export function receivedAllSessions(
  result: LineageMergeResult,
  peer: Pick<LineageReport, "clusters"> & { readonly listsSessions: boolean },
): boolean {
  if (result !== "adopted" || !peer.listsSessions) return false;
  return peer.clusters.every(({ ageMs }) => ageMs > SETTLE_MS);
}

/** Decides whether merging a peer's lineage restarts the settling period or finishes it. */
export function judgeSettling(inputs: {
  readonly knewAllClusters: boolean;
  readonly hasAllSessions: boolean;
  /** How long the current settling period has lasted, or 0 if the member is already settled. */
  readonly unsettledForMs: number;
}): "restart" | "finish" | "unchanged" {
  if (!inputs.knewAllClusters && !inputs.hasAllSessions) return "restart";
  return inputs.unsettledForMs > SETTLE_MS ? "finish" : "unchanged";
}
