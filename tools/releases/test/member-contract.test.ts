/** What an application can rely on, whether its member runs in process, a thread or a node. */
import { startNode } from "@x/gateway/node";
import {
  announceService,
  type RunningSerf,
  setServiceState,
  startSerf,
  withdrawService,
} from "@x/serf/node";
import { startDrain } from "@x/serf/services";
import { followServices } from "@x/serf/services/node";
import { startSerfThread } from "@x/serf/thread";
import { defineEvent, defineQuery } from "@x/serf/typed";
import { followShards } from "@x/shards";
import type { Logger } from "@x/swim/node";
import { describe, expect, it, type TestContext } from "vitest";

const shared = { bind: "127.0.0.1:0", encryptKey: "6TT/jqsMbQKNl8nFsBPLfA==" };
/** Hides member events for a whole test. A node's periods are shorter, and cannot be configured. */
const memberCoalesce = { coalescePeriodMs: 600_000, quiescentPeriodMs: 600_000 };
/** Keeps a suspect from being declared failed during a test. */
const swim = { suspicionMultiplier: 100 };
const POLL = { timeout: 20_000, interval: 10 };

type Start = (
  retryJoin: string[],
  log: Logger,
) => Promise<{ serf: RunningSerf; close(): Promise<void> }>;

function library(start: typeof startSerf): Start {
  return async (retryJoin, log) => {
    const serf = await start({ ...shared, name: "app", swim, memberCoalesce, retryJoin, log });
    return { serf, close: () => serf.close() };
  };
}

const VARIANTS: Record<string, Start> = {
  startSerf: library(startSerf),
  startSerfThread: library(startSerfThread),
  startNode: (retryJoin, log) =>
    startNode({
      config: { ...shared, ...swim, nodeName: "app", rpcAddress: shared.bind, retryJoin },
      log,
    }),
};

function first<Item>(items: AsyncIterable<Item>): Promise<Item> {
  return items[Symbol.asyncIterator]()
    .next()
    .then(({ value }) => value as Item);
}

describe.concurrent.each(Object.entries(VARIANTS))("a member from %s", (_, start) => {
  /** Starts a peer that offers `db`, and then the member under test, which may not be ready yet. */
  async function starting({ onTestFinished }: TestContext) {
    const peer = await startSerf({ ...shared, name: "peer" });
    onTestFinished(() => peer.close());
    await announceService(peer, { name: "db", port: 5432, tags: ["primary"] });
    const warnings: string[] = [];
    const log = { debug() {}, info() {}, error() {}, warn: (line: string) => warnings.push(line) };
    const host = await start([`127.0.0.1:${peer.localMember.endpoint.port}`], log);
    onTestFinished(() => host.close());
    return { peer, host, serf: host.serf, warnings };
  }

  async function joined(context: TestContext) {
    const started = await starting(context);
    await started.serf.join(`127.0.0.1:${started.peer.localMember.endpoint.port}`);
    await context.expect.poll(() => started.peer.member("app"), POLL).toBeDefined();
    return started;
  }

  it("has services from the first call, and remembers them after closing", async (context) => {
    const { host, serf } = await starting(context);

    const services = await followServices(serf, { waitMs: 50_000 });
    const view = () => [services.state, services.service("db")?.serving[0]?.serviceTags];

    expect(view()).toEqual(["complete", ["primary"]]);
    await host.close();
    expect(view()).toEqual(["remembered", ["primary"]]);
  });

  it("reports a suspect to present and new service watchers", async (context) => {
    const { peer, serf } = await joined(context);
    const early = await followServices(serf, { makesTries: false });

    await peer.close();
    await context.expect.poll(() => [...early.suspects], POLL).toEqual(["peer"]);
    const late = await followServices(serf, { makesTries: false, waitMs: 0 });

    expect([...late.suspects]).toEqual(["peer"]);
  });

  it("moves shards without waiting for a member event, and releases them on close", async (context) => {
    const { host, peer, serf } = await joined(context);
    const shards = followShards(serf, { settleMs: 0 });

    void peer.updateTags(startDrain());
    let members: readonly string[] = [];
    // On a busy machine, a process pause can suspend and resume ownership before the drain arrives.
    for await (const { after } of shards.changes()) {
      ({ members } = after);
      if (members.length === 1) break;
    }

    expect(members).toEqual(["app"]);
    await host.close();
    await context.expect.poll(() => shards.signal.aborted, POLL).toBe(true);
  });

  it("sends an event, tags and a response that directly precede close()", async (context) => {
    const { peer, serf } = await joined(context);
    const deploy = defineEvent<string>("deploy");
    const received = first(deploy.receive(peer));
    const events = serf.events();
    const response = first(peer.query("stop", "", { filterNodes: ["app"], timeoutMs: 20_000 }));

    for await (const event of events) {
      if (event.kind !== "query" || event.name !== "stop") continue;
      event.respond("bye");
      deploy.send(serf, "v2");
      await Promise.all([serf.setTags({ version: "2" }), serf.close()]);
    }

    expect([await received, await response]).toMatchObject([{ value: "v2" }, { from: "app" }]);
    await context.expect.poll(() => peer.member("app")?.tags["version"], POLL).toBe("2");
    expect(peer.member("app")?.status).not.toBe("left");
  });

  it("holds a query until its handler is registered", async (context) => {
    const { peer, serf } = await joined(context);
    const double = defineQuery<number, number>("double");
    const events = serf.events();
    const response = double.askMember(peer, "app", 21, { timeoutMs: 20_000 });
    for await (const { kind } of events) if (kind === "query") break;

    void double.answer(serf, (value) => 2 * value);

    expect(await response).toBe(42);
  });

  it("does not let unrelated events evict a typed event", async (context) => {
    const { serf } = await joined(context);
    const deploy = defineEvent<string>("deploy");
    const [slow, prompt] = [deploy.receive(serf, { bufferLimit: 1 }), deploy.receive(serf)];

    for (const name of "abc") serf.userEvent(name);
    deploy.send(serf, "v2");
    await first(prompt);
    await serf.close();

    expect(await first(slow)).toMatchObject({ value: "v2" });
  });

  it("withdraws one instance, and logs the failure of another", async (context) => {
    const { peer, serf, warnings } = await joined(context);
    const services = await followServices(peer);
    await Promise.all(
      ["orders", "search"].map((name) => announceService(serf, { name, port: 80, drainMs: 0 })),
    );
    const states = () => services.instancesOn("app").map(({ id, state }) => `${id} ${state}`);

    await withdrawService(serf, "search");
    await context.expect.poll(states, POLL).toEqual(["orders passing"]);
    setServiceState(serf, "orders", "critical");

    await context.expect.poll(states, POLL).toEqual(["orders critical"]);
    expect(warnings.join()).toContain("Service orders is critical");
  });
});
