/** Settings: finding the cluster, leaving it, and forgetting members. */
import { oldSetting, setting, type Settings } from "./setting.ts";

const DAY_MS = 24 * 3_600_000;

/** A part of `AgentConfig`. */
export interface JoiningConfig {
  readonly startJoin: readonly string[];
  readonly retryJoin: readonly string[];
  readonly retryIntervalMs: number;
  /** 0 = no limit. */
  readonly retryMaxAttempts: number;
  /** Stop reading `retryJoin` after the first join, as the reference does. */
  readonly retryJoinOnce?: boolean;
  readonly replayOnJoin: boolean;
  /** How long an agent that was told where to join is not ready while it has met nobody. */
  readonly readyTimeoutMs?: number;
  /** Cluster name for mDNS discovery; empty = off. */
  readonly discover: string;
  readonly mdnsInterface: string;
  readonly mdnsDisableIpv4: boolean;
  readonly mdnsDisableIpv6: boolean;
  readonly snapshotPath: string;
  readonly rejoinAfterLeave: boolean;
  readonly leaveOnTerminate: boolean;
  readonly skipLeaveOnInterrupt: boolean;
  readonly broadcastTimeoutMs: number;
  readonly reconnectIntervalMs: number;
  readonly reconnectTimeoutMs: number;
  readonly tombstoneTimeoutMs: number;
}

/** The entry of each field. */
export const joiningSettings: Settings<JoiningConfig> = {
  startJoin: setting("start_join", "list", [], {
    flag: "-join=<addr>",
    help: "Members to join at the start; without a port, that of `bind`. The agent ends if none answers.",
  }),
  retryJoin: setting("retry_join", "list", [], {
    flag: "-retry-join=<addr>",
    help: "Members to join, tried until one answers. Beside addresses: names, looked up for each attempt, also with SRV records (`_serf._tcp.example.com`); `file:PATH` and `exec:COMMAND` for a file and a command with addresses.",
    isReloaded: true,
  }),
  retryIntervalMs: oldSetting("retry_interval", "duration", 30_000, {
    flag: "-retry-interval=<duration>",
    help: "Pause between attempts of `retry_join`, at least 1 s.",
    isReloaded: true,
  }),
  retryMaxAttempts: oldSetting("retry_max_attempts", "count", 0, {
    flag: "-retry-max=<n>",
    help: "Ends the agent after this many more failed attempts of `retry_join`. 0: never.",
    isReloaded: true,
  }),
  retryJoinOnce: oldSetting("retry_join_once", "boolean", false, {
    help: "Stops reading `retry_join` after the first join, as HashiCorp's agent does. Otherwise the agent keeps looking there for members that it does not know.",
    isReloaded: true,
  }),
  replayOnJoin: oldSetting("replay_on_join", "boolean", false, {
    flag: "-replay",
    help: "Delivers user events from before the join.",
    isReloaded: true,
  }),
  readyTimeoutMs: oldSetting("ready_timeout", "duration", 60_000, {
    help: "How long an agent that was told where to join is not ready while it has met no other member.",
  }),
  discover: oldSetting("discover", "text", "", {
    flag: "-discover=<name>",
    help: "Finds members by mDNS on the local network that use the same word here.",
  }),
  mdnsInterface: oldSetting("mdns.interface", "text", "", {
    flag: "-mdns-iface=<name>",
    help: "Interface for mDNS.",
  }),
  mdnsDisableIpv4: oldSetting("mdns.disable_ipv4", "boolean", false, {
    flag: "-mdns-disable-ipv4",
    help: "Does not ask by mDNS over IPv4.",
  }),
  mdnsDisableIpv6: oldSetting("mdns.disable_ipv6", "boolean", false, {
    flag: "-mdns-disable-ipv6",
    help: "Does not ask by mDNS over IPv6.",
  }),
  snapshotPath: oldSetting("snapshot_path", "text", "", {
    flag: "-snapshot=<path>",
    help: "File that remembers the cluster, so that a restarted agent finds it again.",
  }),
  rejoinAfterLeave: oldSetting("rejoin_after_leave", "boolean", false, {
    flag: "-rejoin",
    help: "Joins again from the snapshot even if the agent left before it stopped.",
  }),
  leaveOnTerminate: oldSetting("leave_on_terminate", "boolean", false, {
    help: "Leaves the cluster on `SIGTERM` instead of only stopping.",
    isReloaded: true,
  }),
  skipLeaveOnInterrupt: oldSetting("skip_leave_on_interrupt", "boolean", false, {
    help: "Does not leave on `SIGINT` (Ctrl-C).",
    isReloaded: true,
  }),
  broadcastTimeoutMs: oldSetting("broadcast_timeout", "duration", 5_000, {
    flag: "-broadcast-timeout=<duration>",
    help: "How long a leave or a change of tags may take to reach the others, at least 1 s.",
  }),
  reconnectIntervalMs: oldSetting("reconnect_interval", "duration", 30_000, {
    help: "How often a failed member is contacted again.",
  }),
  reconnectTimeoutMs: oldSetting("reconnect_timeout", "duration", DAY_MS, {
    help: "When a failed member is forgotten.",
  }),
  tombstoneTimeoutMs: oldSetting("tombstone_timeout", "duration", DAY_MS, {
    help: "When a member that left is forgotten.",
  }),
};
