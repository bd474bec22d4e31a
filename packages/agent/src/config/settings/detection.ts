/** Settings for the timing of failure detection. Their names match Consul's `gossip_lan` block. */
import { setting, type Settings } from "./setting.ts";

/** The failure detection settings of `AgentConfig`. */
export interface DetectionConfig {
  /** The time between probes in milliseconds. The default, 0, takes the value from `profile`. */
  readonly probeIntervalMs: number;
  /**
   * How long a probe waits for the ack to its direct ping, in milliseconds. The default, 0, means
   * half of `probeIntervalMs`. If that is unset too, the value comes from `profile`.
   */
  readonly probeTimeoutMs: number;
  /**
   * The minimum number of probe intervals that a suspected member has to prove that it is alive.
   * The timeout grows in clusters of more than 10 members. The default, 0, takes the value from
   * `profile`.
   */
  readonly suspicionMultiplier: number;
}

/** The key, flag, default and help text of each setting. */
export const detectionSettings: Settings<DetectionConfig> = {
  probeIntervalMs: setting("probe_interval", "duration", 0, {
    help: "Time between failure detection probes, at least 200ms. A shorter interval detects failures faster but tolerates only shorter pauses. See [tuning](../guides/failure-detection.md).",
    shownDefault: "set by profile",
  }),
  probeTimeoutMs: setting("probe_timeout", "duration", 0, {
    help: "How long a probe waits for a direct ack before it tries indirect pings and TCP. The maximum is 60% of the probe interval. If `probe_interval` is set, the default is half of it.",
    shownDefault: "set by profile",
  }),
  suspicionMultiplier: setting("suspicion_mult", "count", 0, {
    help: "How many probe intervals a suspected member has to prove that it is alive, at least 3. The timeout grows in clusters of more than 10 members.",
    shownDefault: "set by profile",
  }),
};
