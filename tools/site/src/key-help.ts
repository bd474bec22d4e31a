/** What each configuration key does, in a sentence or two. A test checks that none is missing. */
export const keyHelp: Readonly<Record<string, string>> = {
  node_name: "Name of this member. Every member of a cluster needs its own.",
  bind: "Address and port for traffic between members.",
  interface: "Network interface to bind to, instead of an address.",
  advertise:
    "Address that other members use, if it differs from `bind`: behind NAT or in a container.",
  encrypt_key: "Base64 key of 16, 24 or 32 bytes that encrypts traffic between members.",
  keyring_file:
    "File with several keys, the first of which encrypts. `serf keys` keeps it current.",
  log_level: "Lowest level to log: `TRACE`, `DEBUG`, `INFO`, `WARN` or `ERR`.",
  log_format: "`text` for people, `json` for programs.",
  role: "Deprecated: sets the tag `role`.",
  rpc_addr: "Where the agent takes commands. Whoever can use it controls the cluster.",
  rpc_auth: "Token that commands must present.",
  rpc_auth_file: "File that holds the token.",
  profile: "Timing for the network: `lan`, `wan`, or `local` for one machine.",
  snapshot_path: "File that remembers the cluster, so that a restarted agent finds it again.",
  services:
    "The [services](services.md) of this member: one object for each instance, or a text as for the flag. Consul's key `service` adds one more.",
  tags_file: "File that keeps the tags that were set while running.",
  discover: "Finds members by mDNS on the local network that use the same word here.",
  "mdns.interface": "Interface for mDNS.",
  syslog_facility: "Facility for `enable_syslog`.",
  statsite_addr: "Sends metrics to statsite over TCP.",
  statsd_addr: "Sends metrics to statsd over UDP.",
  http_addr: "Serves the dashboard, the HTTP API and Prometheus metrics here. Off if empty.",
  dns_addr: "Answers DNS questions about members here. Off if empty.",
  dns_domain: "Domain under which DNS names members.",
  consul_addr: "Answers [tools that read Consul](consul.md) here. Off if empty.",
  consul_datacenter: "Name of the datacenter for those tools, and in DNS names.",
  replay_on_join: "Delivers user events from before the join.",
  "mdns.disable_ipv4": "Does not ask by mDNS over IPv4.",
  "mdns.disable_ipv6": "Does not ask by mDNS over IPv6.",
  enable_syslog: "Logs to syslog as well.",
  rejoin_after_leave: "Joins again from the snapshot even if the agent left before it stopped.",
  leave_on_terminate: "Leaves the cluster on `SIGTERM` instead of only stopping.",
  skip_leave_on_interrupt: "Does not leave on `SIGINT` (Ctrl-C).",
  disable_name_resolution:
    "Only logs when another member has the same name, instead of a vote that stops one of them.",
  disable_coordinates: "Does not estimate round-trip times.",
  disable_flap_damping: "Shows every failure and return of an unstable member at once.",
  disable_eager_gossip:
    "Sends news only in gossip rounds and on pings, as HashiCorp's agent does. Events are then slower, and may be lost at high rates. Failure detection stays ours.",
  validate_node_names:
    "Refuses names with other characters than letters, digits, dots and hyphens, or above 128 bytes.",
  disable_rpc: "Takes no commands.",
  MsgpackUseNewTimeFormat: "Accepted for old files; has no effect.",
  protocol: "Protocol version to speak, 2 to 5.",
  retry_max_attempts:
    "Ends the agent after this many more failed attempts of `retry_join`. 0: never.",
  query_response_size_limit: "Greatest size of an answer to a query, in bytes.",
  query_size_limit: "Greatest size of a query, in bytes.",
  user_event_size_limit: "Greatest size of a user event, in bytes, at most 9216.",
  retry_join_once:
    "Stop reading `retry_join` after the first join, as HashiCorp's agent does. Otherwise the agent keeps looking there for members that it does not know.",
  ready_timeout:
    "How long an agent that was told where to join is not ready while it has met no other member.",
  retry_interval: "Pause between attempts of `retry_join`, at least 1 s.",
  broadcast_timeout:
    "How long a leave or a change of tags may take to reach the others, at least 1 s.",
  reconnect_interval: "How often a failed member is contacted again.",
  reconnect_timeout: "When a failed member is forgotten.",
  tombstone_timeout: "When a member that left is forgotten.",
  handler_timeout: "Ends a script that runs longer. 0: never.",
  event_handlers: "Scripts to run on events: `[FILTER=]SCRIPT`.",
  start_join: "Members to join at the start. The agent ends if none answers.",
  label:
    "Talks only to members with the same label, so that two clusters cannot merge by accident.",
  encrypt_verify_incoming:
    "Refuses what is not encrypted. See [turning encryption on](encryption.md).",
  encrypt_verify_outgoing: "Encrypts what is sent. See [turning encryption on](encryption.md).",
  retry_join:
    "Members to join, tried until one answers. Beside addresses: names, looked up for each attempt, also with SRV records (`_serf._tcp.example.com`); `file:PATH` and `exec:COMMAND` for a file and a command with addresses.",
  http_names: "Host names by which clients or a proxy reach `http_addr`.",
  http_read_token: "A token for `http_addr` that only reads, without keys and log.",
  http_read_token_file: "A file that holds that token.",
  http_cert_file: "Serves `http_addr` as HTTPS with this certificate chain (PEM).",
  http_key_file: "The private key of that certificate (PEM).",
  packet_size:
    "Largest UDP packet in bytes, 800 to 65507. See [large packets](doctor.md#large-packets).",
  tags: "Tags of this member, as an object of texts.",
  enable_compression: "Compresses what other members get.",
  dns_prefer: "DNS prefers the instances whose member has this agent's value of this tag.",
  dns_ttl: "How long resolvers may keep a DNS answer.",
};
