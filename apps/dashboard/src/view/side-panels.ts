import type { AgentStatus, ClusterSource } from "../source/cluster-source.ts";

/** The panels that open from the top bar or with a keyboard shortcut. */
export const PANEL_KINDS = ["event", "query", "keys", "doctor", "log", "help"] as const;

export type PanelKind = (typeof PANEL_KINDS)[number];

/** Identifies what the side panel shows: one member's details, or one of the other panels. */
export type Side = (
  | { readonly kind: "member"; readonly name: string }
  | { readonly kind: PanelKind }
) & {
  /** Set if a URL opened the panel, which must then perform no action until the user asks. */
  readonly isFromUrl?: boolean;
  /** Set if a single key opened the panel, which may have been pressed by accident. */
  readonly isFromKey?: boolean;
};

export const PANEL_LABELS: Readonly<Record<PanelKind, string>> = {
  event: "Send event",
  query: "Query",
  keys: "Keys",
  doctor: "Doctor",
  log: "Log",
  help: "?",
};

const PERMISSIONS: Partial<
  Record<PanelKind, { readonly needs: keyof AgentStatus["may"]; readonly action: string }>
> = {
  event: { needs: "change", action: "send events" },
  query: { needs: "change", action: "send queries" },
  keys: { needs: "keys", action: "manage encryption keys" },
  log: { needs: "logs", action: "read the log" },
};

/** Explains why a panel cannot be opened, or returns `undefined` if it can. */
export function unavailableReason(
  kind: PanelKind,
  { may }: AgentStatus,
  source: ClusterSource,
): string | undefined {
  // Only a real agent can run the checks of `serf doctor` (`examine`).
  if (source.examine === undefined && (kind === "doctor" || kind === "log"))
    return "This panel needs a real agent, but this cluster is simulated.";
  const permission = PERMISSIONS[kind];
  if (permission === undefined || may[permission.needs]) return undefined;
  // A client that may make changes lacks a permission only if the agent has no token.
  if (may.change)
    return `You can ${permission.action} here only if the agent has an RPC token. Set rpc_auth, or use the CLI.`;
  return `Your token has no permission to ${permission.action}. Sign out, and enter the agent's RPC token (rpc_auth).`;
}
