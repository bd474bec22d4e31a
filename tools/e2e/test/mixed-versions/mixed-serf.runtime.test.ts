/**
 * Tests tags, events, queries, keys and coordinates in a cluster of our agents and HashiCorp Serf.
 * Each operation is initiated once from each implementation.
 */
import type { RpcAnswer, RpcQuery } from "@x/agent/rpc-client";
import { until, waitTimeoutMs, workload } from "@x/test-support";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { AgentGroup, type AgentProcess } from "@x/test-support/agent-process";
import { EventRecorder, type RecordedEvent } from "../../src/event-recorder.ts";
import { waitForMemberLists } from "@x/test-support/agent-process";
import { ourProgram, type Program, referenceProgram } from "@x/test-support/programs";

const ours = ourProgram();
const reference = referenceProgram();

/** Two agents of each implementation. */
const names = ["our-a", "our-b", "ref-a", "ref-b"] as const;
type Name = (typeof names)[number];

const actors = [
  { side: "our side", actor: "our-a", other: "ref-a" },
  { side: "the HashiCorp side", actor: "ref-a", other: "our-a" },
] as const;

function programOf(name: Name): Program {
  return name.startsWith("our") ? ours : (reference ?? ours);
}

interface QueryReplies {
  readonly acks: readonly string[];
  readonly responses: readonly string[];
}

class MixedCluster {
  readonly group = new AgentGroup();
  readonly agents = new Map<Name, AgentProcess>();
  readonly recorders = new Map<Name, EventRecorder>();

  static async start(flagsOf: (name: Name) => readonly string[]): Promise<MixedCluster> {
    const cluster = new MixedCluster();
    let seed: string | undefined;
    for (const name of names) {
      // Avoid the `local` profile. It transmits each broadcast only twice, so members can miss one.
      const flags = ["-log-level=debug", ...flagsOf(name)];
      if (seed !== undefined) flags.push(`-join=${seed}`);
      const agent = await cluster.group.start(programOf(name), { node: name, flags });
      seed ??= agent.bind;
      cluster.agents.set(name, agent);
    }
    const all = Object.fromEntries(names.map((name) => [name, "alive"]));
    await waitForMemberLists([...cluster.agents.values()], all);
    for (const [name, agent] of cluster.agents) {
      cluster.recorders.set(name, await EventRecorder.listen(agent));
    }
    return cluster;
  }

  agent(name: Name): AgentProcess {
    const agent = this.agents.get(name);
    if (agent === undefined) throw new Error(`no agent ${name}`);
    return agent;
  }

  recorder(name: Name): EventRecorder {
    const recorder = this.recorders.get(name);
    if (recorder === undefined) throw new Error(`no recorder ${name}`);
    return recorder;
  }

  /** Retries a query until enough members respond, because a busy machine may miss the deadline. */
  async ask(name: Name, query: RpcQuery, members: number): Promise<QueryReplies> {
    let replies = await this.#queryOnce(name, query);
    await until(`${members} members answer ${name}`, async () => {
      if (replies.acks.length >= members && replies.responses.length >= members) return true;
      replies = await this.#queryOnce(name, query);
      return false;
    });
    return replies;
  }

  /** Collects and sorts all acks and responses that arrive before the query's deadline. */
  async #queryOnce(name: Name, query: RpcQuery): Promise<QueryReplies> {
    const replies: RpcAnswer[] = [];
    for await (const reply of this.recorder(name).client.query(query)) replies.push(reply);
    return {
      acks: replies.flatMap((reply) => (reply.kind === "ack" ? [reply.from] : [])).sort(),
      responses: replies
        .flatMap((reply) =>
          reply.kind === "response"
            ? [`${reply.from}: ${Buffer.from(reply.payload).toString()}`]
            : [],
        )
        .sort(),
    };
  }

  async close(): Promise<void> {
    for (const recorder of this.recorders.values()) await recorder[Symbol.asyncDispose]();
    await this.group.close();
  }
}

/** Sends the largest event that the agent accepts, and returns its payload size. */
async function sendLargest(recorder: EventRecorder, name: string): Promise<number> {
  for (let size = 512; size > 300; size -= 1) {
    try {
      await recorder.client.userEvent(name, new Uint8Array(size).fill(120));
      return size;
    } catch (error) {
      expect((error as Error).message).toMatch(
        /^(encoded )?user event exceeds configured limit of 512 bytes (before|after) encoding$/,
      );
    }
  }
  throw new Error("no payload of 300 bytes or more was accepted");
}

describe.skipIf(reference === undefined)("a mixed cluster", () => {
  let cluster: MixedCluster;
  /** The events sent so far. Every member must receive each event exactly once. */
  const sent: RecordedEvent[] = [];
  const largestPayloads: number[] = [];

  beforeAll(async () => {
    cluster = await MixedCluster.start((name) => [
      `-tag=role=${name.startsWith("our") ? "web" : "db"}`,
      `-event-handler=query:load=printf "%s hears " "$SERF_SELF_NAME"; cat`,
    ]);
  });
  afterAll(() => cluster.close());

  it.each(actors)(
    "propagates tags that are set, changed and deleted from $side",
    async ({ actor }) => {
      const agent = cluster.agent(actor);
      const role = actor === "our-a" ? "web" : "db";
      const wait = async (tags: Record<string, string>): Promise<void> => {
        for (const recorder of cluster.recorders.values()) {
          await until(`${recorder.agent.node} knows ${JSON.stringify(tags)}`, async () => {
            const known = Object.entries((await recorder.tagsOf(actor)) ?? {}).sort();
            return JSON.stringify(known) === JSON.stringify(Object.entries(tags).sort());
          });
        }
      };

      await agent.command(agent.program, ["tags", "-set", "version=1", "-set", "note=ä\t\"'=, 🦊"]);
      await wait({ role, version: "1", note: "ä\t\"'=, 🦊" });
      await agent.command(agent.program, ["tags", "-set", "version=2", "-delete", "note"]);
      await wait({ role, version: "2" });

      for (const recorder of cluster.recorders.values()) {
        await until(`${recorder.agent.node} tells of it`, () =>
          recorder.events.some(
            (event) =>
              // Accept a join event too. Our agent may coalesce the tag update into the member's
              // join event, which then carries the new tags.
              (event.kind === "member-update" || event.kind === "member-join") &&
              event.members.some(
                (member) => member.name === actor && member.tags["version"] === "2",
              ),
          ),
        );
      }
    },
  );

  it.each(actors)(
    "delivers events from $side to every member, up to the size limit",
    async ({ actor }) => {
      const recorder = cluster.recorder(actor);
      const bytes = Uint8Array.from({ length: 256 }, (_, index) => index);
      const payloads = [new Uint8Array(), Uint8Array.of(0), bytes];
      for (const [index, payload] of payloads.entries()) {
        const name = `${actor}-${index}-ü`;
        await recorder.client.userEvent(name, payload);
        sent.push({ name, payload: Buffer.from(payload).toString("latin1") });
      }
      const largest = await sendLargest(recorder, `${actor}-big`);
      sent.push({ name: `${actor}-big`, payload: "x".repeat(largest) });
      await recorder.client.userEvent(`${actor}-end`);
      sent.push({ name: `${actor}-end`, payload: "" });
      const cli = await cluster
        .agent(actor)
        .command(programOf(actor), ["event", `${actor}-huge`, "x".repeat(513)]);

      // The maximum payload size must be the same for both implementations.
      largestPayloads.push(largest);
      expect(new Set(largestPayloads).size).toBe(1);
      expect(largest).toBe(473);
      expect(cli.stdout).toBe(
        "Error sending event: user event exceeds configured limit of 512 bytes before encoding\n",
      );
      for (const listener of cluster.recorders.values()) {
        for (const event of sent) await listener.hears(event.name);
      }
    },
  );

  const all = names.map((name) => `${name}: ${name} hears hello\n`);
  const payload = Buffer.from("hello");

  it.concurrent.each(actors)(
    "returns acks and responses for queries from $side",
    async ({ actor }) => {
      const query = { name: "load", payload, ack: true, timeoutMs: 4_000 };

      const replies = await cluster.ask(actor, query, 4);

      expect(replies).toEqual({ acks: [...names], responses: all });
    },
  );

  it.concurrent.each(actors)(
    "deduplicates relayed responses to queries from $side",
    async ({ actor }) => {
      const query = { name: "load", payload, ack: true, relayFactor: 3, timeoutMs: 4_000 };

      const replies = await cluster.ask(actor, query, 4);

      expect(replies).toEqual({ acks: [...names], responses: all });
      const agent = cluster.agent(actor);
      // The metric for duplicate responses proves that the relayed copies arrived.
      let polls = 0;
      await until("the copies are counted", () => {
        if (polls++ % 50 === 0) agent.signal("SIGUSR1");
        return agent.output.includes("query_duplicate_responses");
      });
    },
  );

  it.concurrent.each(actors)(
    "filters queries from $side by member name",
    async ({ actor, other }) => {
      const filterNodes = [actor, other, "nobody"];
      const query = { name: "load", payload, ack: true, filterNodes, timeoutMs: 3_000 };

      const replies = await cluster.ask(actor, query, 2);

      const targets = [actor, other].sort();
      expect(replies).toEqual({
        acks: targets,
        responses: targets.map((name) => `${name}: ${name} hears hello\n`),
      });
    },
  );

  it.concurrent.each(actors)("filters queries from $side by tag", async ({ actor, other }) => {
    const role = actor.startsWith("our") ? "d[a-c]" : "^w.b$";
    const query = { name: "load", payload, ack: true, filterTags: { role }, timeoutMs: 3_000 };

    const replies = await cluster.ask(actor, query, 2);

    const targets = [other, other.replace("-a", "-b")];
    expect(replies).toEqual({
      acks: targets,
      responses: targets.map((name) => `${name}: ${name} hears hello\n`),
    });
  });

  it.concurrent.each(actors)("is reachable from $side", async ({ actor }) => {
    const agent = cluster.agent(actor);

    let last = "";
    // Retry, because a busy machine may miss the command's built-in deadline.
    await until("all answered in time", async () => {
      const { exitCode, stdout } = await agent.command(agent.program, ["reachability"]);
      last = stdout;
      return exitCode === 0;
    });

    expect(last).toContain("Successfully contacted all live nodes");
  });

  it.concurrent.each(names)("has coordinates of every member at %s", async (name) => {
    const agent = cluster.agent(name);
    for (const [from, to] of [
      ["our-a", "ref-a"],
      ["ref-b", "our-b"],
      ["our-a", "our-b"],
      ["ref-a", "ref-b"],
    ] as const) {
      let last = "";
      await until(`${name} estimates ${from} to ${to}`, async () => {
        const { exitCode, stdout } = await agent.command(agent.program, ["rtt", from, to]);
        last = stdout;
        return exitCode === 0;
      });
      const found = /^Estimated (\S+) <-> (\S+) rtt: (\d+\.\d{3}) ms\n$/.exec(last);
      expect(found?.slice(1, 3)).toEqual([from, to]);
      expect(Number(found?.[3])).toBeLessThan(10_000);
    }
  });

  it("has delivered no event twice", () => {
    const byName = (left: RecordedEvent, right: RecordedEvent): number =>
      left.name < right.name ? -1 : Number(left.name > right.name);
    const expected = sent.toSorted(byName);
    expect(expected).toHaveLength(10);
    for (const recorder of cluster.recorders.values()) {
      for (const { actor } of actors) {
        expect(recorder.heard(actor).toSorted(byName)).toEqual(
          expected.filter((event) => event.name.startsWith(actor)),
        );
      }
    }
  });
});

const keyOne = "6TT/jqsMbQKNl8nFsBPLfA==";
const keyTwo = "HvY8ubRZMgafUOWvrOadwOckVa1wN3QWAo46FVKbVN8=";

describe.skipIf(reference === undefined)("keys of a mixed cluster", () => {
  it.concurrent.each(workload({ local: actors.slice(0, 1), full: [...actors] }))(
    "are installed, used, removed and listed from $side",
    async ({ actor, other }) => {
      const cluster = await MixedCluster.start(() => [`-encrypt=${keyOne}`]);
      try {
        const agent = cluster.agent(actor);
        // Key operations are idempotent, so retry them if a member responds too late.
        const keys = async (...words: string[]): Promise<void> => {
          await until(`all members ${words.join(" ")}`, async () => {
            const { exitCode } = await agent.command(agent.program, ["keys", ...words]);
            return exitCode === 0;
          });
        };
        const lists = async (from: AgentProcess, ...expected: string[]): Promise<void> => {
          const wanted = expected.map((key) => `${key} [4/4]`).sort();
          await until(`${from.node} lists ${wanted}`, async () => {
            const { stdout } = await from.command(from.program, ["keys", "-list"]);
            const found = [...stdout.matchAll(/^(\S+=)\s+(\[\d+\/\d+\])$/gm)];
            const rows = found.map(([, key, count]) => `${key} ${count}`).sort();
            return JSON.stringify(rows) === JSON.stringify(wanted);
          });
        };

        await keys("-install", keyTwo);
        await lists(cluster.agent(other), keyTwo, keyOne);
        await keys("-use", keyTwo);
        await keys("-remove", keyOne);

        for (const one of cluster.agents.values()) {
          await lists(one, keyTwo);
        }
        const rejected = await agent.command(agent.program, ["keys", "-remove", keyTwo]);
        expect(rejected.exitCode).toBe(1);
        await cluster.recorder(actor).client.userEvent("after", Buffer.from("rotation"));
        for (const recorder of cluster.recorders.values()) await recorder.hears("after");
        const late = await cluster.group.start(programOf(other), {
          node: "late",
          flags: [`-encrypt=${keyTwo}`, `-join=${agent.bind}`],
        });
        const everybody = Object.fromEntries([...names, "late"].map((name) => [name, "alive"]));
        await waitForMemberLists([late, agent], everybody);
      } finally {
        await cluster.close();
      }
    },
    2 * waitTimeoutMs,
  );
});
