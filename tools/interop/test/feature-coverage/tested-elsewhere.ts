/**
 * Features whose end-to-end test is in another file, as `[path, test title]`. The coverage test
 * checks that each cited test exists.
 */
const agentStart = "tools/interop/test/agent-start.long.test.ts";
const encryption = "packages/agent/test/node/encryption-rollout.test.ts";
const turnsOn =
  "turns encryption on in a running cluster: each agent finds the others at every step";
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
  "is told by the doctor that an agent is alone, and of no problems after its remedy",
] as const;
const remedies = [
  "tools/faults/test/doctor.long.test.ts",
  "names the cause once on each host, and its remedy ends it: %s",
] as const;
const syslog = "packages/agent/test/log/syslog-socket.test.ts";
const httpAccess = "tools/interop/test/gateway-access.long.test.ts";
const readsOnly = "gives Prometheus less than everything, in the agent and beside HashiCorp's";
const renews = "takes a renewed certificate and token at a reload, and keeps them after a bad one";
const servicesToken = "tools/interop/test/services-token.long.test.ts";
const reports = [servicesToken, "registers, reports, drains and reads over RPC"] as const;
const mdns = "packages/agent/test/discovery/mdns.test.ts";
const services = "tools/interop/test/services.long.test.ts";
const announces = [services, "announces the services of flags, files and directories"] as const;
const drains = [services, "drains one service or all, waits, and ends the drain"] as const;
const instances = "tools/interop/test/instances.long.test.ts";
const switches = [instances, "switches from blue to green, also for an earlier release"] as const;
const beats = [instances, "takes heartbeats, and has everything again after a crash"] as const;
const blueGreen = "tools/interop/test/blue-green.long.test.ts";
const confirmedDrain = "tools/interop/test/confirmed-drain.long.test.ts";
const consul = [
  "tools/interop/test/consul-agent.long.test.ts",
  "has its datacenter in the API and in DNS, also beside the agent",
] as const;

export const testedElsewhere: Readonly<Record<string, readonly [file: string, title: string]>> = {
  "key log_format": [agentStart, "writes JSON log lines on request"],
  "key rpc_auth_file": [agentStart, "takes the RPC token from a file on both sides"],
  "key disable_rpc": [agentStart, "runs without an RPC server when told so"],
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
    "drains through serf ui beside HashiCorp's agent",
  ],
  // Needs a syslog daemon, which this machine may not have.
  "key enable_syslog": [syslog, "writes to a stream socket and refuses a machine without syslog"],
  "key syslog_facility": [
    syslog,
    "works with a logger that knows no more than a tag and a priority (Alpine)",
  ],
  "key mdns.disable_ipv4": [mdns, "answers over a family it does not ask over"],
  "key mdns.disable_ipv6": [mdns, "answers over a family it does not ask over"],
  // Needs a cluster whose members are restarted one after the other.
  "key encrypt_verify_incoming": [encryption, turnsOn],
  "key encrypt_verify_outgoing": [encryption, turnsOn],
  "key label": [encryption, "keeps clusters with other labels apart, and says what may be wrong"],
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
    "follows a service that fails, and tells why as text, as JSON and in top",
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
  "command drain -confirm-tag": [confirmedDrain, "goes on while a worker is dead"],
  "command drain -strict": [confirmedDrain, "goes on while a worker is dead"],
  "command drain -confirm-node": [
    blueGreen,
    "stops before blue goes if the balancer has just been cut off",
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
    "changes checks beside the agent too, wakes their readers, and logs an unknown id",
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
    "comes with a warning after ready_timeout, and stays in doubt only if an address is silent",
  ],
  "rpc catalogue": [
    "tools/interop/test/catalogue-persistence.long.test.ts",
    "an agent with a snapshot restarts without its cluster, and all its readers keep their server",
  ],
  "rpc readiness": [
    "packages/agent/test/node/readiness.test.ts",
    "begins when the agent has met another member, and is the same over RPC",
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
    "-format=json prints the gateway's object alone, with the exit code of the text",
  ],
  // Needs a terminal.
  "command members -watch": [
    "packages/cli/test/commands/members.test.ts",
    "paints the list again after an event, and ends with 0 on Ctrl-C",
  ],
};
