/**
 * Decides when a member is *settled*, meaning that it knows the sessions of every cluster in its
 * lineage. `README.md` explains why the snapshot must wait for that.
 */
import type { LineageReport } from "../../wire/session-codec.ts";
import type { LineageMergeResult } from "./cluster-lineage.ts";

/** The time that a connected member needs to learn the sessions of a newly discovered cluster. */
export const SETTLE_MS = 30_000;

/** Whether a new member has received a complete session list from a peer with no recent merge. */
export function receivedAllSessions(
  result: LineageMergeResult,
  peer: Pick<LineageReport, "clusters"> & { readonly listsSessions: boolean },
): boolean {
  if (result !== "adopted" || !peer.listsSessions) return false;
  return peer.clusters.every(({ ageMs }) => ageMs > SETTLE_MS);
}

/** Decides whether merging a peer's lineage restarts the settling period or finishes it. */
export function judgeSettling(facts: {
  readonly knewAllClusters: boolean;
  readonly hasAllSessions: boolean;
  /** 0 if the member is already settled. */
  readonly unsettledForMs: number;
}): "restart" | "finish" | "unchanged" {
  if (!facts.knewAllClusters && !facts.hasAllSessions) return "restart";
  return facts.unsettledForMs > SETTLE_MS ? "finish" : "unchanged";
}
