/** Starts the programs under comparison, and fills each with the emulated members. */
import { setTimeout as delay } from "node:timers/promises";
import { connectRpc } from "@x/agent/rpc-client";
import { freePort, until } from "@x/test-support";
import { AgentProcess } from "@x/test-support/agent-process";
import { ConsulApi } from "@x/test-support/consul-api";
import type { Program } from "@x/test-support/programs";
import { RunningProgram } from "@x/test-support/running-program";
import { addressOf, indexesBelow, nameOf, servicesOf } from "./cluster-shape.ts";
import { type Condition, EmulatedMembers } from "./emulated-members.ts";

/** Consul allows 64 operations in a transaction, and a member needs seven. */
const MEMBERS_PER_TRANSACTION = 9;
const CONVERGENCE_TIMEOUT_MS = 120_000;

/** A running program. It has only the parts that it supports. */
export interface Subject {
  readonly pid: number;
  readonly memberCount: number;
  readonly gossip?: Gossip;
  /** The addresses of DNS and of Consul's API. */
  readonly discovery?: { readonly dns: string; readonly consul: string };
  /** The address of our HTTP API. */
  readonly http?: string;
  /** Toggles the health of a member's services. */
  toggle(index: number): Promise<void>;
  close(): Promise<unknown>;
}

export interface Gossip {
  readonly agent: AgentProcess;
  readonly members: EmulatedMembers;
  /** Lets members fail or join, and waits until the agent has counted all of them. */
  change(indexes: readonly number[], condition: "dead" | "passing"): Promise<void>;
}

/** Starts our agent with all its listeners, or HashiCorp Serf. */
export async function startSerf(program: Program, memberCount: number): Promise<Subject> {
  const [http, dns, consul] = [await freeAddress(), await freeAddress(), await freeAddress()];
  const isOurs = program.name === "ours";
  const flags = isOurs ? [`-http-addr=${http}`, `-dns-addr=${dns}`, `-consul-addr=${consul}`] : [];
  const agent = await AgentProcess.start(program, { node: "agent", flags });
  const members = new EmulatedMembers(await freePort(), agent.bindPort);
  const client = await connectRpc({ address: agent.rpc });
  const change: Gossip["change"] = async (indexes, condition) => {
    const expected = `${memberCount + 1} ${condition === "dead" ? indexes.length : 0}`;
    const attempt = async (): Promise<boolean> => {
      await members.announce(indexes, condition);
      await members.ping();
      await delay(300);
      const { serf = {} } = await client.stats();
      return `${serf["members"]} ${serf["failed"]}` === expected;
    };
    await until(`the members are ${condition}`, attempt, CONVERGENCE_TIMEOUT_MS);
  };
  await change(indexesBelow(memberCount), "passing");
  return {
    pid: agent.pid,
    memberCount,
    gossip: { agent, members, change },
    ...(isOurs && { http, discovery: { dns, consul } }),
    toggle: toggler((index, condition) => members.announce([index], condition)),
    async close() {
      await client.close();
      await agent.kill();
      members.close();
    },
  };
}

/** Starts an in-memory Consul server, and registers the members as external nodes. */
export async function startConsul(executable: string, memberCount: number): Promise<Subject> {
  const flags = ["-dev", "-log-level=info", "-domain=serf", "-hcl=disable_update_check=true"];
  const server = new RunningProgram(executable, ["agent", ...flags]);
  await server.sees("Synced node info");
  const api = new ConsulApi("127.0.0.1:8500");
  const indexes = indexesBelow(memberCount);
  for (let start = 0; start < memberCount; start += MEMBERS_PER_TRANSACTION) {
    await api.put("txn", indexes.slice(start, start + MEMBERS_PER_TRANSACTION).flatMap(setNode));
  }
  return {
    pid: server.pid,
    memberCount,
    discovery: { dns: "127.0.0.1:8600", consul: api.address },
    toggle: toggler((index, condition) => api.put("txn", setChecks(index, condition))),
    close: () => server.kill(),
  };
}

function setNode(index: number): readonly object[] {
  const Node = nameOf(index);
  return [
    { Node: { Verb: "set", Node: { Node, Address: addressOf(index).join(".") } } },
    ...servicesOf(index).map((ID) => {
      return { Service: { Verb: "set", Node, Service: { ID, Service: ID, Port: 8_000 } } };
    }),
    ...setChecks(index, "passing"),
  ];
}

function setChecks(index: number, Status: Condition): readonly object[] {
  return servicesOf(index).map((Name) => {
    const Check = { Node: nameOf(index), CheckID: Name, Name, ServiceID: Name, Status };
    return { Check: { Verb: "set", Check } };
  });
}

function toggler(set: (index: number, condition: Condition) => Promise<void>): Subject["toggle"] {
  const critical = new Set<number>();
  return (index) => {
    if (critical.delete(index)) return set(index, "passing");
    critical.add(index);
    return set(index, "critical");
  };
}

async function freeAddress(): Promise<string> {
  return `127.0.0.1:${await freePort()}`;
}
