import { until } from "@x/test-support";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { startRpcServer } from "../../src/rpc/server/session/rpc-server.ts";
import type { RpcServer, RpcServerOptions } from "../../src/rpc/server/session/rpc-server.ts";
import { RawRpcClient } from "../support/raw-rpc-client.ts";
import { ScriptedBackend, member, runningQuery, userEvent } from "../support/scripted-backend.ts";

let backend: ScriptedBackend;
let server: RpcServer;
const clients: RawRpcClient[] = [];

beforeEach(() => {
  backend = new ScriptedBackend();
});
afterEach(async () => {
  vi.useRealTimers();
  for (const client of clients.splice(0)) client.end();
  await server.close();
});

async function start(options: Partial<RpcServerOptions> = {}): Promise<void> {
  server = await startRpcServer({ host: "127.0.0.1", port: 0, backend, ...options });
}

async function open(): Promise<RawRpcClient> {
  const client = await RawRpcClient.open(server.address.port);
  clients.push(client);
  return client;
}

async function connect(): Promise<RawRpcClient> {
  const client = await RawRpcClient.connect(server.address.port);
  clients.push(client);
  return client;
}

describe("RpcServer", () => {
  it("logs and counts every client it accepts and every command", async () => {
    await start();
    const client = await open();
    client.send({ Command: "members", Seq: 1 });
    await client.receive(3);

    expect(backend.logged).toEqual([
      `[INFO] agent.ipc: Accepted client: 127.0.0.1:${client.socket.localPort}`,
    ]);
    expect(backend.counted).toEqual(["agent.ipc.accept", "agent.ipc.command", "agent.ipc.command"]);
  });

  it.each([
    ["garbage", "c1c1c1"],
    ["half a message", "82a7436f6d"],
    ["a claim of four gigabytes", "c6ffffffff"],
    ["a list a thousand deep", "91".repeat(1000)],
    ["a mebibyte and more in one value", `c600100001${"00".repeat(1000)}`],
  ])("closes a connection that sends %s, without affecting other connections", async (_, bytes) => {
    await start({ limits: { messageTimeoutMs: 100 } });
    const good = await open();
    const bad = await open();

    bad.sendBytes(Buffer.from(bytes, "hex"));
    await bad.closed();
    good.send({ Command: "stop", Seq: 1 }, { Stop: 1 });

    expect((await good.receive(2)).at(-1)).toEqual({ Error: "", Seq: 1 });
    expect(bad.values).toHaveLength(1);
    await until("the server has forgotten it", () => server.connectionCount === 1);
  });

  it("disconnects a client that sends nothing", async () => {
    await start({ limits: { openTimeoutMs: 50 } });
    const silent = await connect();

    await silent.closed();

    expect(backend.logged.at(-1)).toMatch(/^\[WARN\] agent\.ipc: Closing client without handshake/);
  });

  it("responds in order to requests that arrive in one TCP segment", async () => {
    await start();
    const client = await open();
    const header = (Command: string, Seq: number): object => ({ Command, Seq });

    client.socket.cork();
    client.send(header("members", 1), header("stats", 2), header("stop", 3), { Stop: 9 });
    client.socket.uncork();

    await client.receive(6);
    expect(client.records.map((record) => record.header["Seq"])).toEqual([0, 1, 2, 3]);
  });

  it("responds to a client that has half-closed, then closes", async () => {
    await start();
    let finish = (): void => {};
    backend.script.forceLeave = () => new Promise((resolve) => (finish = resolve));
    const client = await open();

    client.send({ Command: "force-leave", Seq: 1 }, { Node: "x" });
    client.socket.end();
    await until("the agent was asked", () => backend.calls.length === 1);
    finish();

    await client.closed();
    expect(client.values.at(-1)).toEqual({ Error: "", Seq: 1 });
  });

  it("leaves once for concurrent requests, and responds to each before shutting down", async () => {
    await start();
    let finish = (): void => {};
    backend.script.leave = () => new Promise((resolve) => (finish = resolve));
    const [first, second] = [await open(), await open()];

    first.send({ Command: "leave", Seq: 1 });
    second.send({ Command: "leave", Seq: 2 });
    await until("both were read", () => backend.counted.length === 6);
    expect(backend.shutdownCount).toBe(0);
    finish();

    await Promise.all([first.receive(2), second.receive(2)]);
    await until("the agent was told to stop", () => backend.shutdownCount === 1);
    expect(backend.calls).toEqual([["leave"]]);
    expect([first.values.at(-1), second.values.at(-1)]).toEqual([
      { Error: "", Seq: 1 },
      { Error: "", Seq: 2 },
    ]);
  });

  it("disconnects the other clients before it waits for the leave delay", async () => {
    await start({ closesOnShutdown: true });
    const [leaver, watcher] = [await open(), await open()];
    let endDelay = (): void => {};
    server.delayLeaveResponse(new Promise((resolve) => (endDelay = resolve)));
    leaver.send({ Command: "leave", Seq: 1 });
    await until("the agent was told to stop", () => backend.shutdownCount === 1);

    const closed = server.close();

    try {
      await watcher.closed();
      expect(leaver.values).toEqual([{ Error: "", Seq: 0 }]);
    } finally {
      endDelay();
    }
    expect((await leaver.receive(2)).at(-1)).toEqual({ Error: "", Seq: 1 });
    await closed;
  });

  it("shuts down even if the leave fails", async () => {
    await start();
    backend.script.leave = () => Promise.reject(new Error("Leave called after Shutdown"));
    const client = await open();

    client.send({ Command: "leave", Seq: 1 });

    expect((await client.receive(2)).at(-1)).toEqual({
      Error: "Leave called after Shutdown",
      Seq: 1,
    });
    await until("the agent was told to stop", () => backend.shutdownCount === 1);
  });

  it("rejects clients above the limit, logs once, and accepts again when a slot is free", async () => {
    await start({ connectionLimit: 2 });
    const [first] = [await open(), await open()];

    for (let attempt = 0; attempt < 3; attempt += 1) await (await connect()).closed();
    expect(server.counters).toMatchObject({ acceptedCount: 2, refusedCount: 3 });
    expect(backend.logged.filter((line) => line.includes("Rejecting"))).toEqual([
      "[WARN] agent.ipc: Rejecting new clients: the limit of 2 connections is reached",
    ]);

    first?.end();
    await until("there is room", () => server.connectionCount === 1);
    expect((await open()).values).toEqual([{ Error: "", Seq: 0 }]);
  });

  it("accepts an operator if unauthenticated clients use all connections", async () => {
    await start({ connectionLimit: 3, authKey: "s3cret" });
    const unauthenticated = [await connect(), await connect(), await connect()];
    await until("all are connected", () => server.connectionCount === 3);

    const operator = await open();
    operator.send({ Command: "auth", Seq: 1 }, { AuthKey: "s3cret" });
    await operator.receive(2);

    await unauthenticated[0]?.closed();
    expect(operator.values.at(-1)).toEqual({ Error: "", Seq: 1 });
    expect(server.counters).toMatchObject({ acceptedCount: 4, refusedCount: 0 });
    expect(server.connectionCount).toBe(3);
  });

  it("accepts an operator if clients with the services token use all connections", async () => {
    await start({ connectionLimit: 3, authKey: "s3cret", servicesToken: "for services" });
    const clients: Awaited<ReturnType<typeof open>>[] = [];

    for (const AuthKey of ["for services", "for services", "for services", "s3cret"]) {
      const client = await open();
      client.send({ Command: "auth", Seq: 1 }, { AuthKey });
      await client.receive(2);
      clients.push(client);
    }

    await clients[2]?.closed();
    expect(clients[3]?.values.at(-1)).toEqual({ Error: "", Seq: 1 });
    expect(server.connectionCount).toBe(3);
  });

  it("disconnects a client that does not read, without affecting others", async () => {
    await start({ writeTimeoutMs: 300 });
    backend.memberList = Array.from({ length: 5000 }, (_, index) => member(`member-${index}`));
    const [stalled, good] = [await open(), await open()];
    stalled.socket.pause();

    for (let Seq = 1; Seq < 40; Seq += 1) stalled.send({ Command: "members", Seq });
    await until("it was cut off", () => server.connectionCount === 1);
    // Stop the clock, so that the other client meets the write timeout on a slow machine too.
    vi.useFakeTimers({ toFake: ["performance"] });
    good.send({ Command: "members", Seq: 1 });

    const values = await good.receive(3);
    expect(values.at(-1)?.["Members"]).toHaveLength(5000);
    expect(backend.logged.at(-1)).toMatch(/Closing client: .*: the client is not reading$/);
  });

  it("keeps a slow client that is still reading", async () => {
    const writeTimeoutMs = 2_000;
    await start({ writeTimeoutMs });
    backend.memberList = Array.from({ length: 5000 }, (_, index) => member(`member-${index}`));
    const slow = await open();
    const begunMs = performance.now();
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
    vi.advanceTimersByTime(begunMs);
    let reads = 0;
    const finished = new Promise((resolve) => {
      slow.socket.once("close", resolve).on("data", () => {
        reads += 1;
        slow.socket.pause();
        vi.advanceTimersByTime(40);
        setImmediate(() => {
          slow.socket.resume();
          if (slow.values.length === 21) resolve(undefined);
        });
      });
    });

    for (let Seq = 1; Seq <= 10; Seq += 1) slow.send({ Command: "members", Seq });

    await finished;
    expect(slow.values).toHaveLength(21);
    expect(reads).toBeGreaterThan(50);
    expect(performance.now() - begunMs).toBeGreaterThan(writeTimeoutMs);
    expect(server.connectionCount).toBe(1);
  });

  it("applies backpressure to query responses instead of dropping them", async () => {
    await start();
    const responseCount = 20_000;
    backend.script.query = () =>
      runningQuery(
        (function* () {
          for (let index = 0; index < responseCount; index += 1) {
            yield { kind: "ack", from: `member-${index}` } as const;
          }
        })(),
      );
    const client = await open();

    client.send({ Command: "query", Seq: 1 }, { Name: "load", RequestAck: true });

    await until("it is done", () => client.values.at(-1)?.["Type"] === "done");
    expect(client.records).toHaveLength(1 + 1 + responseCount + 1);
  });

  it("pauses between the last response and the done record, for clients that exit on done", async () => {
    await start();
    backend.script.query = () => runningQuery([{ kind: "ack", from: "a" }]);
    const client = await open();

    client.send({ Command: "query", Seq: 1 }, { Name: "load", RequestAck: true });
    await client.receive(4);
    const respondedAtMs = performance.now();
    await until("it is done", () => client.values.at(-1)?.["Type"] === "done");

    expect(performance.now() - respondedAtMs).toBeGreaterThan(100);
  });

  it("closes the queries of a client that has disconnected", async () => {
    await start();
    let finish = (): void => {};
    const waits = new Promise<void>((resolve) => (finish = resolve));
    const running = runningQuery(
      (async function* () {
        await waits;
        yield { kind: "ack", from: "late" } as const;
      })(),
    );
    backend.script.query = () => running;
    const client = await open();
    client.send({ Command: "query", Seq: 1 }, { Name: "load" });
    await client.receive(2);

    client.end();

    await until("the query was closed", () => running.isClosed);
    finish();
  });

  it("reports dropped records in stats only if there are any (RPC specification §14)", async () => {
    await start({ limits: { recordLimit: 1 } });
    backend.statsGroups = { agent: { name: "a" } };
    const [slow, good] = [await open(), await open()];
    good.send({ Command: "stats", Seq: 1 });
    expect((await good.receive(3)).at(-1)).toEqual({ agent: { name: "a" } });

    slow.socket.pause();
    slow.send({ Command: "stream", Seq: 1 }, { Type: "*" });
    const payload = new Uint8Array(400);
    await until("something was dropped", () => {
      for (let index = 0; index < 1000; index += 1) backend.emit(userEvent("x", { payload }));
      return server.counters.droppedRecordCount > 0;
    });
    good.send({ Command: "stats", Seq: 2 });

    const stats = (await good.receive(5)).at(-1)?.["agent"] as Record<string, string>;
    expect(Number(stats["rpc_dropped_records"])).toBe(server.counters.droppedRecordCount);
  });

  it("handles a monitor that receives warnings about itself", async () => {
    await start({ limits: { recordLimit: 1 } });
    backend.log = (level, text) => backend.writeLog(`t [${level}] ${text}`);
    const watcher = await open();
    watcher.send({ Command: "monitor", Seq: 1 }, { LogLevel: "TRACE" });
    await watcher.receive(2);

    for (let index = 0; index < 20; index += 1) await open();

    await until("lines came", () => watcher.records.length >= 20);
    expect(watcher.records.at(-1)?.body?.["Log"]).toMatch(/agent\.ipc: /);
  });

  it("closes all connections and the listener, and ends its subscriptions", async () => {
    await start();
    const client = await open();
    const stalled = await open();
    stalled.socket.pause();

    await server.close();

    await client.closed();
    expect(server.connectionCount).toBe(0);
    expect(backend.subscriberCount).toBe(0);
    await expect(RawRpcClient.connect(server.address.port)).rejects.toThrow("ECONNREFUSED");
  });

  it("logs a connection reset with HashiCorp Serf's message", async () => {
    await start();
    const client = await open();
    const { localPort } = client.socket;
    client.socket.on("error", () => {});

    client.socket.resetAndDestroy();
    await until("it has noticed", () => server.connectionCount === 0);

    expect(backend.logged.at(-1)).toBe(
      "[ERR] agent.ipc: failed to decode request header: " +
        `read tcp 127.0.0.1:${server.address.port}->127.0.0.1:${localPort}: read: connection reset by peer`,
    );
  });

  it("reports that an address is in use", async () => {
    await start();

    await expect(
      startRpcServer({ host: "127.0.0.1", port: server.address.port, backend }),
    ).rejects.toMatchObject({ code: "EADDRINUSE" });
  });
});
