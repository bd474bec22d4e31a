/** Scenarios that verify the settings and flags of `serf agent`. */
import { connectRpc } from "@x/agent/rpc-client";
import { freePort, until } from "@x/test-support";
import { queryResponses, bytes, listen, memberOf, worked } from "./scenario-helpers.ts";
import type { Scenario } from "./scenario.ts";

const keys = ["YWFhYWFhYWFhYWFhYWFhYQ==", "YmJiYmJiYmJiYmJiYmJiYg=="];

const member: Scenario = {
  title: "an encrypted member with state files and custom size limits",
  expected: {
    "key node_name": "two",
    "key bind": "the port others see",
    "key advertise": "the address others see",
    "key encrypt_key": [keys[0]],
    "key log_level": "shows DEBUG",
    "key rpc_addr": "answers",
    "key rpc_auth": "refuses a client without it",
    "key snapshot_path": "remembers the seed",
    "key tags_file": ["restores a=1", "keeps b=2"],
    "key event_handlers": "runs",
    "key start_join": "knows the seed",
    "key replay_on_join": "hears what was before",
    "key protocol": 4,
    "key statsd_addr": "gets figures",
    "key statsite_addr": "gets figures",
    "key user_event_size_limit": [true, false],
    // The handler counts 1,101 bytes: the 1,100-byte payload plus the newline that the agent
    // appends.
    "key query_size_limit": "1101",
    "key query_response_size_limit": 1_500,
    "key leave_on_terminate": 0,
  },
  async play(harness) {
    const seed = await harness.start({ node_name: "seed", encrypt_key: keys[0] });
    await seed.command(harness.program, ["event", "-coalesce=false", "before"]);
    const [statsd, statsite] = [await listen("udp"), await listen("tcp")];
    const port = await freePort();
    const agent = await harness.start({
      node_name: "two",
      bind: `0.0.0.0:${port}`,
      advertise: `127.0.0.2:${port}`,
      encrypt_key: keys[0],
      log_level: "DEBUG",
      rpc_auth: "secret",
      snapshot_path: harness.path("snapshot"),
      tags_file: harness.write("tags.json", '{"a": "1"}'),
      event_handlers: [
        `user=echo $SERF_USER_EVENT >> ${harness.path("events")}`,
        "query:long=head -c 1500 /dev/zero | tr '\\0' x",
        "query:count=wc -c | tr -d ' \\n'",
      ],
      start_join: [seed.bind],
      replay_on_join: true,
      protocol: 4,
      statsd_addr: `127.0.0.1:${statsd.port}`,
      statsite_addr: `127.0.0.1:${statsite.port}`,
      user_event_size_limit: 700,
      query_size_limit: 1_300,
      query_response_size_limit: 2_000,
      leave_on_terminate: true,
    });
    const client = await harness.client(agent, "secret");
    await until("the event from before", () => harness.read("events").includes("before"));
    await until("figures", () => statsd.received() !== "" && statsite.received() !== "");
    const self = await memberOf(client, "two");
    await client.updateTags({ set: { b: "2" } });
    const query = { filterNodes: ["two"], timeoutMs: 3_000 };
    const seen = {
      "key node_name": self?.name,
      "key bind": self?.port === port && "the port others see",
      "key advertise": self?.address === "127.0.0.2" && "the address others see",
      "key encrypt_key": Object.keys((await client.listKeys()).keys),
      "key log_level": (await agent.sees("[DEBUG]")) && "shows DEBUG",
      "key rpc_addr": "answers",
      "key rpc_auth":
        !(await worked(connectRpc({ address: agent.rpc }).then((other) => other.members()))) &&
        "refuses a client without it",
      "key tags_file": [
        self?.tags["a"] === "1" && "restores a=1",
        harness.read("tags.json").includes('"b": "2"') && "keeps b=2",
      ],
      "key event_handlers": "runs",
      "key start_join": (await memberOf(client, "seed")) !== undefined && "knows the seed",
      "key replay_on_join": "hears what was before",
      "key protocol": self?.versions.delegateCurrent,
      "key statsd_addr": /\|[cg]/.test(statsd.received()) && "gets figures",
      "key statsite_addr": /\|[cg]/.test(statsite.received()) && "gets figures",
      "key user_event_size_limit": [
        await worked(client.userEvent("long", bytes("x".repeat(600)))),
        await worked(client.userEvent("too-long", bytes("x".repeat(800)))),
      ],
      "key query_size_limit": await queryResponses(client, {
        ...query,
        name: "count",
        payload: bytes("x".repeat(1_100)),
      }),
      "key query_response_size_limit": (await queryResponses(client, { ...query, name: "long" }))
        .length,
    };
    agent.signal("SIGTERM");
    const exitCode = await agent.ends();
    statsd.close();
    statsite.close();
    // Read the snapshot after exit, because HashiCorp Serf may buffer its last line until then.
    const remembers = harness.read("snapshot").includes("alive: seed") && "remembers the seed";
    return { ...seen, "key leave_on_terminate": exitCode, "key snapshot_path": remembers };
  },
};

const returning: Scenario = {
  title: "a member that comes back after a leave, with a keyring",
  expected: {
    "key interface": "127.0.0.1",
    "key keyring_file": "writes with the first key, knows both",
    "key role": "web",
    "key tags": "east",
    "key retry_join": "joins",
    "key rejoin_after_leave": "Ignoring previous leave in snapshot",
    "key skip_leave_on_interrupt": 1,
  },
  async play(harness) {
    const seed = await harness.start({ node_name: "seed", encrypt_key: keys[0] });
    const port = await freePort();
    const agent = await harness.start({
      bind: `0.0.0.0:${port}`,
      interface: "lo",
      keyring_file: harness.write("ring.json", JSON.stringify(keys)),
      role: "web",
      tags: { dc: "east" },
      retry_join: [seed.bind],
      rejoin_after_leave: true,
      snapshot_path: harness.write("snapshot", "alive: gone 127.0.0.1:1\nclock: 3\nleave\n"),
      skip_leave_on_interrupt: true,
    });
    await seed.sees("EventMemberJoin: one");
    // The agent's output may arrive later than the seed's. Wait for a line that is logged after
    // "Ignoring previous leave in snapshot", which is checked below.
    await agent.sees("Join completed");
    const client = await harness.client(agent);
    const self = await memberOf(client, "one");
    const held = (await client.listKeys()).keys;
    const seen = {
      "key interface": self?.address,
      // The seed has only the first key, so the successful join proves that the agent uses that key
      // as its primary key.
      "key keyring_file":
        keys.every((key) => key in held) && "writes with the first key, knows both",
      "key role": self?.tags["role"],
      "key tags": self?.tags["dc"],
      "key retry_join": "joins",
      "key rejoin_after_leave": /Ignoring previous leave in snapshot/.exec(agent.output)?.[0],
    };
    await agent.signalAfterStart("SIGINT");
    return { ...seen, "key skip_leave_on_interrupt": await agent.ends() };
  },
};

/** The message types that can start a push/pull. Source: wire specification §2. */
const pushPull = 6;
const compressed = 9;

const uncompressed: Scenario = {
  title: "push/pull with and without compression",
  // HashiCorp Serf ignores this setting in a configuration file.
  referenceForms: ["flags"],
  expected: { "key enable_compression": { without: pushPull, with: compressed } },
  async play(harness) {
    const firstByte = async (enable_compression: boolean): Promise<number> => {
      const server = await listen("tcp");
      const agent = await harness.start({ enable_compression });
      // Enlarge the push/pull state with user events, because our agent compresses the state only
      // if it exceeds one TCP segment.
      const client = await harness.client(agent);
      for (let count = 0; count < 4; count += 1) {
        await client.userEvent(`long-${count}`, bytes("x".repeat(400)));
      }
      const joined = worked(client.join([`127.0.0.1:${server.port}`]));
      await until("the first byte", () => server.received() !== "");
      await agent.kill();
      await joined;
      server.close();
      return server.received().charCodeAt(0);
    };
    return {
      "key enable_compression": { without: await firstByte(false), with: await firstByte(true) },
    };
  },
};

const own: Scenario = {
  title: "settings tested only with our agent",
  forms: ["file"],
  referenceForms: [],
  expected: {
    "key handler_timeout": "killed after 1000 ms",
    "key disable_coordinates": "knows none",
    "key MsgpackUseNewTimeFormat": "is accepted",
    "key validate_node_names": "refuses a blank",
  },
  async play(harness) {
    const agent = await harness.start({
      handler_timeout: "1s",
      event_handlers: ["user=sleep 60"],
      disable_coordinates: true,
      MsgpackUseNewTimeFormat: true,
    });
    const client = await harness.client(agent);
    await client.userEvent("go");
    const rejected = await harness.launch({ node_name: "a b", validate_node_names: true });
    await rejected.ends();
    await agent.sees("killed after");
    return {
      "key handler_timeout": /killed after \d+ ms/.exec(agent.output)?.[0],
      "key disable_coordinates": (await client.coordinate("one")) ?? "knows none",
      "key MsgpackUseNewTimeFormat": "is accepted",
      "key validate_node_names": rejected.output.includes("a b") && "refuses a blank",
    };
  },
};

const discovered: Scenario = {
  title: "members that find each other by mDNS on the loopback interface",
  // Skip HashiCorp Serf. Its released version has no flag for the mDNS interface, and crashes when
  // it uses mDNS on loopback.
  referenceForms: [],
  expected: {
    "key discover": "finds the other",
    "key mdns.interface": "Starting mDNS listener on interface lo",
  },
  async play(harness) {
    const discover = `entry-${process.pid}-${await freePort()}`;
    await harness.start({ node_name: "other", discover, "mdns.interface": "lo" });
    const agent = await harness.start({ discover, "mdns.interface": "lo" });
    await agent.sees("EventMemberJoin: other");
    return {
      "key discover": "finds the other",
      "key mdns.interface": /Starting mDNS listener on interface lo/.exec(agent.output)?.[0],
    };
  },
};

export const agentScenarios: readonly Scenario[] = [
  member,
  returning,
  discovered,
  own,
  uncompressed,
];
