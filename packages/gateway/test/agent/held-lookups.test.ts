/** Tests which requests wait while a restarted agent rejoins, and the limits on those that do. */
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { setImmediate as nextTurn } from "node:timers/promises";
import { until } from "@x/test-support";
import { decode, encode } from "dns-packet";
import { expect, it, onTestFinished } from "vitest";
import { dnsLimits, startDnsServer } from "../../src/dns/dns-server.ts";
import { startConsulApi } from "../../src/index.ts";
import { parseListenAddress } from "../../src/listen-address.ts";
import { serve } from "../support/http-harness.ts";
import { member } from "../support/members.ts";
import { ScriptedAgent } from "../support/scripted-agent.ts";

const common = { listen: parseListenAddress("127.0.0.1:0", 1), onFault: expect.unreachable };

/** Holds the agent's lookups until `rejoin` adds a peer that hosts `db`. */
function hold(agent: ScriptedAgent) {
  let [release, heldCount] = [() => {}, 0];
  const released = new Promise<void>((resolve) => (release = resolve));
  agent.list = [member("own")];
  agent.state = "remembered";
  agent.hold = {
    get released() {
      heldCount += 1;
      return released;
    },
  };
  return {
    heldCount: () => heldCount,
    rejoin() {
      agent.list = [member("own"), { ...member("peer"), tags: { "service.db": "5432:passing" } }];
      agent.hold = { released: undefined };
      release();
    },
  };
}

const statusOf = async (url: string) => (await fetch(url)).status;

it("holds HTTP service lookups, but not status, metrics, probes or members", async () => {
  const { agent, server } = await serve();
  const held = hold(agent);
  const paths = [
    "services",
    "services/db",
    "services/db?usable=true",
    "prometheus-targets?service=db",
  ];
  const lookups = paths.map(async (path) => (await fetch(`${server.url}v1/${path}`)).text());
  await until(() => held.heldCount() === paths.length);

  for (const path of ["v1/status", "metrics", "healthz", "readyz", "v1/members"])
    expect(await statusOf(server.url + path), `GET ${path}`).toBe(200);
  held.rejoin();

  for (const text of await Promise.all(lookups)) expect(text).toContain('"db"');
});

it("counts held Consul queries towards the limit on blocking queries", async () => {
  const agent = new ScriptedAgent();
  const held = hold(agent);
  const options = { datacenter: "dc1", token: "", names: [], limits: { streams: 1 } };
  const server = await startConsulApi({ ...common, ...options, agent });
  onTestFinished(() => server.close());
  const blocking = `${server.url}v1/health/service/db?index=1`;
  const first = fetch(blocking);
  await until(() => held.heldCount() === 1);

  expect(await statusOf(blocking)).toBe(503);
  for (const path of ["status/leader", "agent/self"])
    expect(await statusOf(`${server.url}v1/${path}`), `GET ${path}`).toBe(200);
  held.rejoin();

  expect(await (await first).json()).toMatchObject([{ Node: { Node: "peer" } }]);
  expect(await statusOf(blocking)).toBe(200);
});

it("returns SERVFAIL instead of holding too large or too many DNS queries", async () => {
  const agent = new ScriptedAgent();
  const held = hold(agent);
  const server = await startDnsServer({ ...common, agent, domain: "serf", ttlSeconds: 0 });
  const socket = createSocket("udp4");
  onTestFinished(async () => {
    socket.close();
    await server.close();
  });
  const query = encode({ type: "query", questions: [{ name: "db.service.serf", type: "A" }] });
  const send = (packet: Buffer) =>
    socket.send(packet, Number(server.address.split(":")[1]), "127.0.0.1");
  const response = async () => decode((await once(socket, "message"))[0] as Buffer);

  send(Buffer.concat([query, Buffer.alloc(dnsLimits.questionBytes)]));
  expect(await response()).toMatchObject({ rcode: "SERVFAIL" });
  for (let sent = 1; sent <= dnsLimits.waitingQuestions; sent += 1) {
    send(query);
    // Stay within the socket's receive buffer.
    while (sent - held.heldCount() > 32) await nextTurn();
  }
  send(query);
  expect(await response()).toMatchObject({ rcode: "SERVFAIL" });
  held.rejoin();

  expect(await response()).toMatchObject({ rcode: "NOERROR", answers: [{ type: "A" }] });
});
