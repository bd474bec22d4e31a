/** The cluster in which the operations of every interface are timed. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connectRpc, type RpcClient } from "@x/agent/rpc-client";
import { type RunningSerf, startSerf } from "@x/serf/node";
import { defineQuery } from "@x/serf/typed";
import { freePort, until } from "@x/test-support";
import { AgentProcess } from "@x/test-support/agent-process";
import { ourProgram } from "@x/test-support/programs";
import { RunningProgram } from "@x/test-support/running-program";
import { indexesBelow, nameOf } from "../scale/cluster-shape.ts";
import { EmulatedMembers } from "../scale/emulated-members.ts";

export const TOKEN = "benchmark-token";
const KEY = Buffer.alloc(32, 1).toString("base64");
const SETUP_TIMEOUT_MS = 300_000;
const RESPONSES = { load: "calm", "serf.version": "Serf v0.10.2", _serf_ping: undefined };

export interface TimedCluster {
  readonly agent: AgentProcess;
  readonly client: RpcClient;
  readonly addresses: Readonly<Record<"http" | "ui" | "consul", string>>;
  /** Has the files `agent.json`, `job.json`, `hosts.liquid` and `invitation`. */
  readonly directory: string;
  /** A member of a second cluster of the same size, in this process. */
  readonly serf: RunningSerf;
  /** Starts a further agent with `serf ui`, or a further member, for an operation that stops it. */
  startAgent(): Promise<Pick<TimedCluster, "agent" | "client" | "addresses">>;
  startMember(): Promise<RunningSerf>;
}

/**
 * Starts three real members with encryption, or else one real member among emulated ones.
 *
 * @param onCleanup - receives the functions that stop everything, to be called in reverse order.
 */
export async function startTimedCluster(
  emulatedCount: number,
  onCleanup: (stop: () => unknown) => void,
): Promise<TimedCluster> {
  const directory = mkdtempSync(join(tmpdir(), "serf-interfaces-"));
  onCleanup(() => rmSync(directory, { recursive: true, force: true }));
  const write = (name: string, text: string): string => {
    writeFileSync(join(directory, name), text, { mode: 0o600 });
    return join(directory, name);
  };
  const service = (name: string) => ({ name, port: 1, check: { ttl: "1h", status: "passing" } });
  const config = { event_handlers: ["query:load=echo calm"], services: [service("own")] };
  const configFile = write("agent.json", JSON.stringify({ ...config, rpc_auth: TOKEN }));
  write("job.json", JSON.stringify({ services: [service("job")] }));
  write("hosts.liquid", "{% for m in members %}{{ m.ip }} {{ m.name | word }}\n{% endfor %}");
  const isEncrypted = emulatedCount === 0;
  const [agents, members]: [AgentProcess[], RunningSerf[]] = [[], []];
  const keyring = (name: string, keys = [KEY]): string => write(name, JSON.stringify(keys));

  async function startAgent(): ReturnType<TimedCluster["startAgent"]> {
    const node = `agent-${agents.length}`;
    const address = async (): Promise<string> => `127.0.0.1:${await freePort()}`;
    const addresses = { http: await address(), ui: await address(), consul: await address() };
    const flags = [
      `-config-file=${configFile}`,
      `-http-addr=${addresses.http}`,
      `-consul-addr=${addresses.consul}`,
      ...(isEncrypted ? [`-keyring-file=${keyring(node)}`] : []),
      ...agents.slice(0, 1).map(({ bind }) => `-join=${bind}`),
    ];
    const agent = await AgentProcess.start(ourProgram(), { node, flags, token: TOKEN });
    onCleanup(() => agent.kill());
    agents.push(agent);
    const words = ["ui", `-rpc-addr=${agent.rpc}`, `-rpc-auth=${TOKEN}`];
    const ui = RunningProgram.serf(ourProgram(), [...words, `-http-addr=${addresses.ui}`]);
    agent.companions.push(ui);
    await ui.sees(addresses.ui);
    const client = await connectRpc({ address: agent.rpc, authKey: TOKEN });
    onCleanup(() => client.close());
    return { agent, client, addresses };
  }

  async function startMember(): Promise<RunningSerf> {
    const name = `member-${members.length}`;
    const serf = await startSerf({
      name,
      bind: "127.0.0.1:0",
      join: members.slice(0, 1).map((seed) => `127.0.0.1:${seed.localMember.endpoint.port}`),
      ...(isEncrypted && { keyringPath: keyring(name) }),
    });
    onCleanup(() => serf.close());
    members.push(serf);
    void defineQuery("echo").answer(serf, (value) => value);
    void (async () => {
      for await (const event of serf.events())
        if (event.kind === "query" && event.name === "load") event.respond("calm");
    })();
    return serf;
  }

  async function surround(port: number, list: () => Promise<readonly { name: string }[]>) {
    const emulated = new EmulatedMembers(await freePort(), port);
    onCleanup(() => emulated.close());
    for (const [name, text] of Object.entries(RESPONSES))
      emulated.responses.set(name, text === undefined ? undefined : Buffer.from(text));
    const knowsAll = async (): Promise<boolean> => {
      const known = new Set((await list()).map(({ name }) => name));
      const missing = indexesBelow(emulatedCount).filter((index) => !known.has(nameOf(index)));
      await emulated.announce(missing, "passing");
      return missing.length === 0;
    };
    await until("the emulated members have joined", knowsAll, SETUP_TIMEOUT_MS);
  }

  const [first, serf] = [await startAgent(), await startMember()];
  const secrets = { keyring: [KEY], http_read_token: "benchmark-read-token" };
  write("invitation", JSON.stringify({ retry_join: [first.agent.bind], ...secrets }));
  if (emulatedCount > 0) {
    await surround(first.agent.bindPort, () => first.client.members());
    await surround(serf.localMember.endpoint.port, async () => serf.members);
  } else for (const _ of [1, 2]) await Promise.all([startAgent(), startMember()]);
  return { ...first, directory, serf, startAgent, startMember };
}
