/**
 * Features whose end-to-end test is in another file, as `[path, test title]`. The coverage test
 * checks that each cited test exists.
 */
const agentStart = "tools/interop/test/agent-start.long.test.ts";
const encryption = "packages/agent/test/node/encryption-rollout.test.ts";
const turnsOn = "keeps a running cluster connected at every step of enabling encryption";
const operating = "tools/interop/test/operator-commands.long.test.ts";
const changes = [
  operating,
  "validates a change, reloads it, and reads the running configuration",
] as const;
const versions = [
  operating,
  "sees each member's program and version, through either agent",
] as const;
const healthy = [
  operating,
  "learns from serf doctor that an agent is alone, and gets a working fix",
] as const;
const remedies = [
  "tools/faults/test/doctor.long.test.ts",
  "reports the cause once per host and suggests a working fix: %s",
] as const;
const syslog = "packages/agent/test/log/syslog-socket.test.ts";
const httpAccess = "tools/interop/test/gateway-access.long.test.ts";
const readsOnly = "restricts the read token, both in our agent and in a sidecar for HashiCorp Serf";
const renews = "reloads the certificate and token, and keeps them if a later reload fails";
const servicesToken = "tools/interop/test/services-token.long.test.ts";
const reports = [
  servicesToken,
  "allows registration, heartbeats, drains and reads over RPC",
] as const;
const mdns = "packages/agent/test/discovery/mdns.test.ts";
const services = "tools/interop/test/services.long.test.ts";
const announces = [services, "announces services defined in flags, files and directories"] as const;
const drains = [services, "drains one service or all, waits, and ends the drain"] as const;
const instances = "tools/interop/test/instances.long.test.ts";
const switches = [
  instances,
  "switches from blue to green, and an earlier release sees the switch",
] as const;
const beats = [
  instances,
  "accepts heartbeats, and restores instances and drains after a crash",
] as const;
const blueGreen = "tools/interop/test/blue-green.long.test.ts";
const confirmedDrain = "tools/interop/test/confirmed-drain.long.test.ts";
const consul = [
  "tools/interop/test/consul-agent.long.test.ts",
  "uses the configured datacenter in the API and DNS, including in sidecars",
] as const;

export const testedElsewhere: Readonly<Record<string, readonly [file: string, title: string]>> = {
  "key log_format": [agentStart, "writes JSON log lines on request"],
  "key rpc_auth_file": [
    agentStart,
    "reads the RPC token from a file in both the agent and the CLI",
  ],
  "key disable_rpc": [agentStart, "runs without an RPC server if disable_rpc is set"],
  "key disable_eager_gossip": [
    "tools/bench/test/event-delivery-guarantee.long.test.ts",
    "with disable_eager_gossip an event waits for the next round",
  ],
  "key http_read_token": [httpAccess, readsOnly],
  "key http_read_token_file": [httpAccess, renews],
  "key http_cert_file": [httpAccess, renews],
  "key http_key_file": [httpAccess, renews],
  "command ui -http-read-token": [httpAccess, readsOnly],
  "command ui -http-read-token-file": [httpAccess, renews],
  "command ui -http-cert-file": [httpAccess, renews],
  "command ui -http-key-file": [httpAccess, renews],
  "key services_token": reports,
  "key services_token_file": reports,
  "command ui -services-token-file": [
    servicesToken,
    "allows drains through a serf ui sidecar for HashiCorp Serf",
  ],
  // Needs a syslog daemon, which this machine may not have.
  "key enable_syslog": [
    syslog,
    "writes to a stream socket, and fails if there is no syslog socket",
  ],
  "key syslog_facility": [
    syslog,
    "works with a logger that supports only a tag and a priority (Alpine)",
  ],
  "key mdns.disable_ipv4": [mdns, "responds over IPv4 even if IPv4 queries are disabled"],
  "key mdns.disable_ipv6": [mdns, "responds over IPv4 even if IPv4 queries are disabled"],
  // Needs a cluster whose members are restarted one after the other.
  "key encrypt_verify_incoming": [encryption, turnsOn],
  "key encrypt_verify_outgoing": [encryption, turnsOn],
  "key label": [encryption, "isolates clusters with different labels, and suggests the cause"],
  "key consul_addr": consul,
  "key consul_datacenter": consul,
  "command ui -consul-addr": consul,
  "command ui -consul-datacenter": consul,
  "command dns -consul-datacenter": consul,
  "key services": announces,
  "command check": announces,
  "command check -service": announces,
  "command check -config-file": announces,
  "command check -config-dir": announces,
  "command services": announces,
  "command services -format": [
    services,
    "detects a failing service, and shows the reason in JSON output and in serf top",
  ],
  "command drain": drains,
  "command drain -service": drains,
  "command drain -reason": drains,
  "command drain -wait": drains,
  "command drain -off": drains,
  "command drain -id": switches,
  "command drain -for": beats,
  "command register": switches,
  "command register -service": switches,
  "command register -id": switches,
  "command register -wait": [blueGreen, "keeps blue if green never starts"],
  "command drain -confirm-tag": [
    confirmedDrain,
    "succeeds despite an unrelated failed member, unless -strict is set",
  ],
  "command drain -strict": [
    confirmedDrain,
    "succeeds despite an unrelated failed member, unless -strict is set",
  ],
  "command drain -confirm-node": [
    blueGreen,
    "aborts before deregistering blue if the load balancer has just become unreachable",
  ],
  "command deregister": switches,
  "command heartbeat": beats,
  "command heartbeat -state": beats,
  "command heartbeat -output": beats,
  "command heartbeat -check": beats,
  "rpc register": switches,
  "rpc deregister": switches,
  "rpc deregister-check": [
    "tools/interop/test/consul-definitions.long.test.ts",
    "updates checks through serf ui, wakes blocking queries, and logs an unknown service ID",
  ],
  "rpc drain": switches,
  "rpc end-drain": beats,
  "rpc heartbeat": beats,
  "rpc instances": beats,
  "key retry_join_once": [
    "packages/agent/test/node/join-retries.test.ts",
    "finds a seed that was added later, unless retry_join_once is set",
  ],
  "key ready_timeout": [
    "packages/agent/test/node/readiness.test.ts",
    "is ready with a warning after ready_timeout, and sets isInDoubt only if a seed is unresponsive",
  ],
  "rpc catalogue": [
    "tools/interop/test/catalogue-persistence.long.test.ts",
    "an agent that restarts without its cluster serves the persisted catalogue to all consumers",
  ],
  "rpc readiness": [
    "packages/agent/test/node/readiness.test.ts",
    "is ready after finding a peer, and reports the same over RPC",
  ],
  "command doctor": healthy,
  "command doctor -format": remedies,
  "rpc doctor": healthy,
  "key packet_size": remedies,
  "command reload": changes,
  "command reload -format": changes,
  "rpc reload": changes,
  "command config": changes,
  "command config -format": changes,
  "rpc config": changes,
  "command versions": versions,
  "command versions -format": versions,
  "command services -strict": [
    "packages/cli/test/commands/services.test.ts",
    "fails for unusable instances, and keeps the listing intact",
  ],
  "rpc left-members": [
    "apps/agent/test/reload-and-validate.test.ts",
    "lists the most recent departure first",
  ],
  "command keys -strict": [
    "tools/interop/test/key-rotation.long.test.ts",
    "stops while a member is down, and works once it is back",
  ],
  "command keys -format": [
    "packages/cli/test/commands/keys.test.ts",
    "-format=json prints only the gateway's JSON object, and keeps the exit code",
  ],
  // Needs a terminal.
  "command members -watch": [
    "packages/cli/test/commands/members.test.ts",
    "redraws the list after an event, and exits with 0 on Ctrl-C",
  ],
};
