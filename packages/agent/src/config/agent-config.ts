import type { Optional } from "@x/support";
import type { DetectionConfig } from "./settings/detection.ts";
import type { GatewayConfig } from "./settings/gateway.ts";
import type { JoiningConfig } from "./settings/joining.ts";
import type { MemberConfig } from "./settings/member.ts";
import type { MonitoringConfig } from "./settings/monitoring.ts";
import type { NetworkConfig } from "./settings/network.ts";

/**
 * An agent's configuration. `startNode`, `Agent.start` and `reload` accept any subset of the
 * fields. docs/reference/configuration.md lists the defaults.
 *
 * @privateRemarks
 * The settings are declared by topic in `settings/`, each with its default, its key in
 * configuration files and its flag.
 *
 * Source: agent specification §1.
 */
export interface AgentConfig
  extends
    MemberConfig,
    NetworkConfig,
    DetectionConfig,
    JoiningConfig,
    MonitoringConfig,
    GatewayConfig {}

/** The keys and tokens, and their files. An unset variable must not turn their protection off. */
type Credential = Extract<
  keyof AgentConfig,
  `${string}${"Key" | "keyring" | "Auth" | "Token" | "Cert"}${"" | "File"}`
>;

/** Any subset of an agent's configuration. Only keys and tokens may not be `undefined`. */
export type AgentConfigInput = Optional<Omit<AgentConfig, Credential>> &
  Partial<Pick<AgentConfig, Credential>>;
