/** Tests what an application sees when it logs or serialises the libraries' objects. */
import { inspect } from "node:util";
import { connectRpc } from "@x/agent/rpc-client";
import { followServices, serviceClient } from "@x/agent/services";
import { RemoteAgent } from "@x/gateway";
import { startNode } from "@x/gateway/node";
import { startSerf } from "@x/serf/node";
import { startSerfThread } from "@x/serf/thread";
import { startSwim } from "@x/swim/node";
import { startSwimThread } from "@x/swim/thread";
import { expect, it, onTestFinished } from "vitest";

const bind = "127.0.0.1:0";
const log = { debug() {}, info() {}, warn() {}, error() {} };
const encryptKey = Buffer.alloc(16, 0xcd).toString("base64");
/** Matches a token, or the key in base64, hexadecimal or decimal. */
const SECRET = /hunter2|zc3Nzc3N|(cd ?){8}|(205,\s*("\d+":)?){8}/;

function expectNoSecret(value: unknown): void {
  const limits = { depth: Infinity, maxArrayLength: Infinity, maxStringLength: Infinity };
  expect(JSON.stringify({ value })).not.toMatch(SECRET);
  expect(inspect(value, { ...limits, showHidden: true })).not.toMatch(SECRET);
  expect(inspect(value, { ...limits, getters: true })).not.toMatch(SECRET);
}

it.each(Object.entries({ startSwim, startSwimThread, startSerf, startSerfThread }))(
  "a member from %s does not show its key",
  async (name, start) => {
    await using member = await start({ name, bind, encryptKey });

    expectNoSecret(member);
  },
);

it("a node, its agent and their clients show no key or token", async () => {
  const authKey = "hunter2-rpc";
  const tokens = { rpcAuth: authKey, servicesToken: "hunter2-svc", httpReadToken: "hunter2-read" };
  const config = { bind, rpcAddress: bind, httpAddress: bind, encryptKey, ...tokens };
  await using node = await startNode({ config, log });
  const address = node.rpcAddress ?? expect.unreachable();
  await using client = await connectRpc({ address, authKey });
  await using services = await followServices(client);
  const remote = await RemoteAgent.open({ address, authKey });
  onTestFinished(() => remote.close());

  for (const each of [node, node.agent, node.serf]) expectNoSecret(each);
  for (const each of [client, remote, services, serviceClient(services, "web")])
    expectNoSecret(each);
  expect(JSON.stringify(node.agent.config)).toContain(authKey);
  expect(JSON.stringify(await client.listKeys())).toContain(encryptKey);
});

it("a JSON replacer receives the ID of an RPC query as a bigint", async () => {
  await using node = await startNode({ config: { bind, rpcAddress: bind }, log });
  await using client = await connectRpc({ address: node.rpcAddress ?? expect.unreachable() });
  const events = client.events("query");
  await events.ready;

  node.serf.query("load", "");
  const { value: event } = await events[Symbol.asyncIterator]().next();
  const text = JSON.stringify(event, (_, each) => (typeof each === "bigint" ? `${each}n` : each));

  expect(text).toMatch(/"id":"\d+n"/);
});
