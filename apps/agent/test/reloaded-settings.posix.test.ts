/**
 * A reload reports every setting that is marked `isReloaded` as changed, whether or not a component
 * applies it. Each such setting therefore needs an example here, which observes its effect.
 */
import { Resolver } from "node:dns/promises";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { get, type IncomingMessage, type OutgoingHttpHeaders } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect } from "node:tls";
import { connectRpc } from "@x/agent/rpc-client";
import { freePort, waitTimeoutMs } from "@x/test-support";
import { afterAll, expect, it, onTestFinished } from "vitest";
import { configKeys } from "../../../packages/agent/src/config/config-keys.ts";
import { writeCertificate } from "@x/test-support/certificates";
import { runAgentProgram } from "../src/agent-program.ts";
import { FakeWorld } from "./support/fake-world.ts";

type Settings = Readonly<Record<string, unknown>>;
type Program = Awaited<ReturnType<typeof start>>;

interface Example {
  readonly before: Settings;
  /** The settings that the reload changes. */
  readonly change: Settings;
  /** The settings of a second member, if the example needs one. It joins the first. */
  readonly peer?: Settings;
  /** Observes the running agent. It must not read the agent's configuration. */
  readonly observe: (program: Program) => unknown;
  /** The observation without the reload, and with it. */
  readonly results: readonly [unknown, unknown];
}

const TOKEN = "rpc-token-0123456789";
/** Nothing listens on these ports. */
const [SEED, OTHER_SEED] = ["127.0.0.1:1", "127.0.0.1:2"];

const directory = mkdtempSync(join(tmpdir(), "reloaded-settings-"));
afterAll(() => rmSync(directory, { recursive: true }));

function file(name: string, content: string): string {
  writeFileSync(join(directory, name), content, { mode: 0o600 });
  return join(directory, name);
}

async function start(name: string, settings: Settings) {
  const [port, httpPort, dnsPort] = [await freePort(), await freePort(), await freePort()];
  const common = {
    node_name: name,
    profile: "local",
    bind: `127.0.0.1:${port}`,
    rpc_addr: "127.0.0.1:0",
    rpc_auth: TOKEN,
    http_addr: `127.0.0.1:${httpPort}`,
    dns_addr: `127.0.0.1:${dnsPort}`,
  };
  const write = (change: Settings = {}): string =>
    file(`${name}.json`, JSON.stringify({ ...common, ...settings, ...change }));
  const world = new FakeWorld();
  const exitCode = runAgentProgram([`-config-file=${write()}`], world);
  onTestFinished(async () => {
    // The second signal cuts short a graceful leave.
    world.send("SIGTERM");
    world.send("SIGTERM");
    await exitCode;
  });
  await world.prints(`EventMemberJoin: ${name}`);
  const address = /RPC addr: '(.*?)'/.exec(world.stdout)?.[1] ?? "";
  const client = await connectRpc({ address, authKey: settings["rpc_auth"] === "" ? "" : TOKEN });
  onTestFinished(() => client.close());
  return { client, world, exitCode, write, bind: common.bind, httpPort, dnsPort };
}

async function ownTags({ client }: Program): Promise<unknown> {
  return (await client.members())[0]?.tags;
}

/** Observes the first group of the pattern's last match in the log. */
function logged(pattern: RegExp): Example["observe"] {
  return ({ world }) => [...world.stdout.matchAll(new RegExp(pattern, "g"))].at(-1)?.[1];
}

function leavesOn(signal: NodeJS.Signals): Example["observe"] {
  return async ({ world, exitCode }) => {
    world.send(signal);
    await exitCode;
    return world.stdout.includes("EventMemberLeave");
  };
}

function statusWith(headers: OutgoingHttpHeaders): Example["observe"] {
  return async ({ httpPort: port }) => {
    const sent = get({ host: "127.0.0.1", port, path: "/v1/members", headers, agent: false });
    const [response] = (await once(sent, "response")) as [IncomingMessage];
    return response.resume().statusCode;
  };
}

function certificate(name: string): Settings {
  const { httpCertFile, httpKeyFile } = writeCertificate(directory, name);
  return { http_cert_file: httpCertFile, http_key_file: httpKeyFile };
}

function database(address: string, status = "passing"): Settings {
  return { name: "db", id: address, address, port: 5432, check: { ttl: "1h", status } };
}

function lookUp({ dnsPort }: Program): Promise<{ address: string; ttl: number }[]> {
  const resolver = new Resolver();
  resolver.setServers([`127.0.0.1:${dnsPort}`]);
  return resolver.resolve4("db.service.serf.", { ttl: true });
}

async function addresses(program: Program): Promise<string[]> {
  return (await lookUp(program)).map(({ address }) => address).sort();
}

const newCertificate: Example = {
  before: certificate("old"),
  change: certificate("new"),
  async observe({ httpPort: port }) {
    const socket = connect({ host: "127.0.0.1", port, rejectUnauthorized: false });
    await once(socket, "secureConnect");
    const { subject } = socket.getPeerCertificate();
    socket.destroy();
    return subject.CN;
  },
  results: ["old", "new"],
};

const EXAMPLES: Readonly<Record<string, Example>> = {
  tags: {
    before: { tags: { v: "1" } },
    change: { tags: { v: "2" } },
    observe: ownTags,
    results: [{ v: "1" }, { v: "2" }],
  },
  role: {
    before: { role: "web" },
    change: { role: "db" },
    observe: ownTags,
    results: [{ role: "web" }, { role: "db" }],
  },
  services: {
    before: { services: [database("192.0.2.1")] },
    change: { services: [database("192.0.2.2")] },
    observe: addresses,
    results: [["192.0.2.1"], ["192.0.2.2"]],
  },
  event_handlers: {
    before: { event_handlers: ["query:which=printf old"] },
    change: { event_handlers: ["query:which=printf new"] },
    async observe({ client }) {
      for await (const answer of client.query({ name: "which", timeoutMs: waitTimeoutMs }))
        if ("payload" in answer) return Buffer.from(answer.payload).toString();
      return undefined;
    },
    results: ["old", "new"],
  },
  retry_join: {
    before: { retry_join: [SEED] },
    change: { retry_join: [OTHER_SEED] },
    observe: logged(/Failed to join ([\d.]+:\d+)/),
    results: [SEED, OTHER_SEED],
  },
  retry_interval: {
    before: { retry_join: [SEED], retry_interval: "1h" },
    change: { retry_interval: "100h" },
    observe: logged(/retrying in (\d+h)/),
    results: ["1h", "100h"],
  },
  retry_max_attempts: {
    before: { retry_join: [SEED], retry_interval: "1s" },
    change: { retry_max_attempts: 1 },
    observe: logged(/(retrying|attempts made, exiting)/),
    results: ["retrying", "attempts made, exiting"],
  },
  retry_join_once: {
    before: { retry_join: [SEED], retry_interval: "1s", retry_join_once: true, log_level: "debug" },
    change: { retry_join_once: false },
    peer: {},
    observe: logged(/(Looking for members)/),
    results: [undefined, "Looking for members"],
  },
  replay_on_join: {
    before: { retry_join: [SEED] },
    change: { replay_on_join: true },
    observe: logged(/replay: (\w+)/),
    results: ["false", "true"],
  },
  leave_on_terminate: {
    before: {},
    change: { leave_on_terminate: true },
    observe: leavesOn("SIGTERM"),
    results: [false, true],
  },
  skip_leave_on_interrupt: {
    before: {},
    change: { skip_leave_on_interrupt: true },
    observe: leavesOn("SIGINT"),
    results: [true, false],
  },
  log_level: {
    before: {},
    change: { log_level: "debug" },
    async observe({ client, world }) {
      await client.userEvent("deploy", "", { coalesce: false });
      return world.stdout.includes("[DEBUG]");
    },
    results: [false, true],
  },
  http_names: {
    before: { rpc_auth: "" },
    change: { http_names: ["serf.example.com"] },
    observe: statusWith({ host: "serf.example.com" }),
    results: [403, 200],
  },
  http_read_token: {
    before: { http_read_token: "old-token-0123456789" },
    change: { http_read_token: "new-token-0123456789" },
    observe: statusWith({ authorization: "Bearer new-token-0123456789" }),
    results: [401, 200],
  },
  http_read_token_file: {
    before: { http_read_token_file: file("old-token", "old-token-0123456789") },
    change: { http_read_token_file: file("new-token", "new-token-0123456789") },
    observe: statusWith({ authorization: "Bearer new-token-0123456789" }),
    results: [401, 200],
  },
  http_cert_file: newCertificate,
  http_key_file: newCertificate,
  dns_prefer: {
    before: { tags: { zone: "a" }, services: [database("192.0.2.1")] },
    change: { dns_prefer: "zone" },
    peer: { tags: { zone: "b" }, services: [database("192.0.2.2")] },
    observe: addresses,
    results: [["192.0.2.1", "192.0.2.2"], ["192.0.2.1"]],
  },
  dns_ttl: {
    before: { services: [database("192.0.2.1")] },
    change: { dns_ttl: "30s" },
    observe: async (program) => (await lookUp(program))[0]?.ttl,
    results: [0, 30],
  },
  dns_a_record_limit: {
    before: { services: [database("192.0.2.1"), database("192.0.2.2")] },
    change: { dns_a_record_limit: 1 },
    observe: async (program) => (await lookUp(program)).length,
    results: [2, 1],
  },
  dns_only_passing: {
    before: { services: [database("192.0.2.1"), database("192.0.2.2", "warning")] },
    change: { dns_only_passing: true },
    observe: addresses,
    results: [["192.0.2.1", "192.0.2.2"], ["192.0.2.1"]],
  },
};

async function startExample(name: string, { before, peer }: Example): Promise<Program> {
  const program = await start(name, before);
  if (peer !== undefined) await program.client.join([(await start(`${name}-peer`, peer)).bind]);
  return program;
}

const reloadable = configKeys.filter(({ isReloaded }) => isReloaded).map(({ key }) => key);

it.each(reloadable)("a reload applies %s", async (key) => {
  const example = EXAMPLES[key] ?? expect.fail(`add an example that observes the effect of ${key}`);
  const [unchanged, changed] = example.results;
  const observed = (program: Program) =>
    expect.poll(() => example.observe(program), { timeout: waitTimeoutMs });
  expect(changed).not.toEqual(unchanged);
  let program = await startExample("first", example);
  await observed(program).toEqual(unchanged);
  // An observation may have stopped the agent.
  if (program.world.stdout.includes("Caught signal"))
    program = await startExample("second", example);

  program.write(example.change);
  const outcome = await program.client.reload();

  expect(outcome).toMatchObject({ faults: [], restartKeys: [] });
  expect(outcome?.reloadedKeys).toContain(key);
  await observed(program).toEqual(changed);
});
