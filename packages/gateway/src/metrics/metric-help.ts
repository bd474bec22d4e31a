/** What each of the agent's metrics means, for the `# HELP` lines of Prometheus. */

const HELP: ReadonlyMap<string, string> = new Map(
  Object.entries({
    agent_ipc_accept: "RPC connections that were accepted",
    agent_ipc_command: "RPC commands that were received",
    memberlist_degraded_probe: "Probes that began while the health score was above 0",
    memberlist_degraded_timeout: "Suspects that were declared dead with too few confirmations",
    memberlist_gossip: "Milliseconds for one round of gossip",
    memberlist_health_score: "0 = healthy; higher = the agent itself has trouble",
    memberlist_msg_alive: "New claims that a member is alive",
    memberlist_msg_dead: "New claims that a member is dead or has left",
    memberlist_msg_suspect: "New claims that a member is suspect",
    memberlist_probeNode: "Milliseconds for one probe of another member",
    memberlist_pushPullNode: "Milliseconds for one exchange of state that this member began",
    memberlist_queue_broadcasts: "News about members that waits to be sent, at each regular check",
    memberlist_size_local: "Bytes of the last state that was sent",
    memberlist_size_remote: "Bytes of one state that was received",
    memberlist_tcp_accept: "TCP connections from other members",
    memberlist_tcp_connect: "TCP connections to other members",
    memberlist_tcp_sent: "Bytes sent to other members over TCP",
    memberlist_udp_received: "Bytes received from other members over UDP",
    memberlist_udp_sent: "Bytes sent to other members over UDP",
    runtime_alloc_bytes: "Bytes of the heap that are in use",
    runtime_free_count: "Always 0: only a program in Go has this figure",
    runtime_heap_objects: "Bytes of the heap, used or not",
    runtime_malloc_count: "Minor page faults of the process",
    runtime_num_goroutines: "Sockets, timers and requests that keep the process running",
    runtime_sys_bytes: "Resident memory of the process, in bytes",
    runtime_total_gc_pause_ns: "Always 0: only a program in Go has this figure",
    runtime_total_gc_runs: "Always 0: only a program in Go has this figure",
    serf_coordinate_adjustment_ms: "Milliseconds by which one ping has moved the own coordinate",
    serf_coordinate_rejected: "Coordinates of other members that were not valid",
    serf_coordinate_zero_rtt: "Round-trip times that were measured as zero",
    serf_events: "User events that this member has seen, its own included",
    serf_lost_events: "Events that were missed, not sent, or dropped for a slow script or client",
    serf_member_failed: "Failures of members that this member has seen",
    serf_member_flap: "Members that came back soon after they had failed",
    serf_member_join: "Joins of members that this member has seen",
    serf_member_left: "Graceful leaves of members that this member has seen",
    serf_member_reap: "Failed or left members that were removed from the list",
    serf_member_update: "Changes of tags that this member has seen",
    serf_msgs_received: "Bytes of one message that was received",
    serf_msgs_sent: "Bytes of one message that was sent",
    serf_queries: "Queries that this member has seen, its own included",
    serf_query_acks: "Acks to own queries",
    serf_query_duplicate_acks: "Acks to own queries that came more than once",
    serf_query_duplicate_responses: "Responses to own queries that came more than once",
    serf_query_responses: "Responses to own queries",
    serf_queue_Event: "User events that wait to be sent, at each regular check",
    serf_queue_Intent: "Joins and leaves that wait to be sent, at each regular check",
    serf_queue_Query: "Queries that wait to be sent, at each regular check",
    serf_snapshot_appendLine: "Milliseconds for one write to the snapshot",
    serf_snapshot_compact: "Milliseconds for writing the snapshot anew",
  }),
);

/** Metrics whose names end in a subject, by their beginning. */
const HELP_BEFORE_SUBJECT = [
  ["agent_invoke_", "Milliseconds for one run of the handler"],
  ["memberlist_node_instances_", "Members that were, at the last exchange of state,"],
  ["reports_", "How often the protocol has reported"],
  ["serf_events_", "User events that this member has seen with the name"],
  ["serf_queries_", "Queries that this member has seen with the name"],
] as const;

/** The help of a metric that nobody has described, such as one of a host program. */
export const UNKNOWN_METRIC_HELP = "A metric of the agent";

/** @param name - a name for Prometheus, which needs no escapes. */
export function metricHelp(name: string): string {
  const known = HELP.get(name);
  if (known !== undefined) return known;
  const [start, help] = HELP_BEFORE_SUBJECT.find(([each]) => name.startsWith(each)) ?? [];
  return start === undefined ? UNKNOWN_METRIC_HELP : `${help} ${name.slice(start.length)}`.trim();
}
