/** A scenario that verifies the RPC commands. */
import { connectRpc } from "@x/agent/rpc-client";
import { until } from "@x/test-support";
import type { Scenario } from "./scenario.ts";

const keys = ["YWFhYWFhYWFhYWFhYWFhYQ==", "YmJiYmJiYmJiYmJiYmJiYg=="];
const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);

/**
 * Runs the RPC commands from one client, against an agent that requires a token and has one peer.
 */
export const rpcScenario: Scenario = {
  title: "a client of the RPC port",
  forms: ["file"],
  expected: {
    "rpc handshake": "before everything else",
    "rpc auth": "with the token",
    "rpc join": 1,
    "rpc members": ["one", "other"],
    "rpc members-filtered": ["other"],
    "rpc tags": { a: "1" },
    "rpc stream": "deploy v1",
    "rpc event": "is heard",
    "rpc query": ["ack", "pong"],
    "rpc respond": "is the answer",
    "rpc monitor": "shows lines",
    "rpc stop": "ends the stream",
    "rpc install-key": 2,
    "rpc use-key": 2,
    "rpc remove-key": 2,
    "rpc list-keys": [keys[1]],
    "rpc stats": "one",
    "rpc get-coordinate": 8,
    "rpc force-leave": "the dead member has left",
    "rpc leave": 0,
  },
  async play(harness) {
    const other = await harness.start({ node_name: "other", encrypt_key: keys[0] });
    const agent = await harness.start({ encrypt_key: keys[0], rpc_auth: "secret" });
    await using client = await connectRpc({ address: agent.rpc, authKey: "secret" });
    const names = (members: readonly { readonly name: string }[]): readonly string[] =>
      members.map(({ name }) => name).toSorted();
    const joined = await client.join([other.bind]);
    const members = names(await client.members());
    const filtered = names(await client.membersFiltered({ name: "^o.*r$" }));
    await client.updateTags({ set: { a: "1" } });

    const events = client.events("user:deploy,query:ping");
    await events.ready;
    await client.userEvent("deploy", bytes("v1"));
    const received: string[] = [];
    const listening = (async () => {
      for await (const event of events) {
        if (event.kind === "user") received.push(`${event.name} ${Buffer.from(event.payload)}`);
        if (event.kind === "query") await client.respond(event.id, bytes("pong"));
      }
    })();
    const replies: string[] = [];
    const query = client.query({ name: "ping", ack: true, filterNodes: ["one"], timeoutMs: 2_000 });
    for await (const reply of query) {
      replies.push(reply.kind === "ack" ? "ack" : Buffer.from(reply.payload).toString());
    }
    await until("the event", () => received.length > 0);
    events.close();
    await listening;

    let lines = 0;
    const log = client.monitor("DEBUG");
    for await (const line of log) {
      lines += line.length > 0 ? 1 : 0;
      if (lines > 0) break;
    }

    const counts = [await client.installKey(keys[1] ?? ""), await client.useKey(keys[1] ?? "")];
    counts.push(await client.removeKey(keys[0] ?? ""));
    const left = await client.listKeys();
    const stats = await client.stats();
    const coordinate = await client.coordinate("one");
    const tags = (await client.members()).find(({ name }) => name === "one")?.tags;

    await other.kill();
    await agent.sees("EventMemberFailed: other");
    await client.forceLeave("other");
    await agent.sees(/EventMemberLeave(?: \(forced\))?: other/);
    await client.leave();
    return {
      "rpc handshake": "before everything else",
      "rpc auth": "with the token",
      "rpc join": joined,
      "rpc members": members,
      "rpc members-filtered": filtered,
      "rpc tags": tags,
      "rpc stream": received[0],
      "rpc event": received.length === 1 && "is heard",
      "rpc query": replies.toSorted(),
      "rpc respond": replies.includes("pong") && "is the answer",
      "rpc monitor": lines > 0 && "shows lines",
      "rpc stop": "ends the stream",
      "rpc install-key": counts[0]?.memberCount,
      "rpc use-key": counts[1]?.memberCount,
      "rpc remove-key": counts[2]?.memberCount,
      "rpc list-keys": Object.keys(left.keys),
      "rpc stats": stats["agent"]?.["name"],
      "rpc get-coordinate": coordinate?.vector.length,
      "rpc force-leave": "the dead member has left",
      "rpc leave": await agent.ends(),
    };
  },
};
