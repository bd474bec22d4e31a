/** Identifies an agent's cluster by its settings, because the protocol has no cluster ID. */
import { createHash } from "node:crypto";
import type { AgentConfig } from "../../config/agent-config.ts";

/** The settings that select a cluster, apart from the encryption key. */
type ClusterSettings = Pick<AgentConfig, "label" | "discover" | "startJoin" | "retryJoin">;

/**
 * Hashes the label, the mDNS name, the set of seeds and the primary key. The hash is stored in the
 * catalogue file, so changing this function makes renamed agents ignore their files once.
 */
export function clusterHashOf(
  { label, discover, startJoin, retryJoin }: ClusterSettings,
  primaryKey: Uint8Array | undefined,
): string {
  const seeds = [...new Set([...startJoin, ...retryJoin])].sort();
  return createHash("sha256")
    .update(JSON.stringify([label, discover, seeds]))
    .update(primaryKey ?? "")
    .digest("hex");
}
