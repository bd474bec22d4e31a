import { describe, expect, it, vi } from "vitest";
import { PublishedEvent } from "../../../../src/rpc/server/streams/event-stream.ts";
import { PRE_AUTH_COMMAND_LIMIT } from "../../../../src/rpc/server/session/session-handshake.ts";
import { ConnectionHarness } from "../../../support/connection-harness.ts";
import { member, queryEvent, userEvent } from "../../../support/scripted-backend.ts";

const close = { kind: "close", when: "flushed" };

function publish(bench: ConnectionHarness, event: PublishedEvent["event"]): void {
  bench.connection.publishEvent(new PublishedEvent(event, bench.nowMs));
}

describe("RpcConnection before the handshake (RPC specification §4)", () => {
  it("rejects any other command with a bodiless error, and closes", () => {
    const bench = new ConnectionHarness();

    bench.send({ Command: "members", Seq: 5 });

    expect(bench.takeValues()).toEqual([{ Error: "Handshake required", Seq: 5 }]);
    expect(bench.takeDirectives()).toEqual([
      {
        kind: "log",
        level: "ERR",
        text: "agent.ipc: Failed to evaluate request: Handshake required",
      },
      close,
    ]);
  });

  it("treats lower-case header keys as unknown", () => {
    const bench = new ConnectionHarness();

    bench.send({ command: "handshake", seq: 3 }, { Version: 1 });

    expect(bench.takeValues()).toEqual([{ Error: "Handshake required", Seq: 0 }]);
  });

  it("rejects other versions and stays usable", () => {
    const bench = new ConnectionHarness();

    bench.send({ Command: "handshake", Seq: 1 }, { Version: 2 });
    bench.send({ Command: "handshake", Seq: 2 }, { Version: -1 });
    bench.send({ Command: "handshake", Seq: 3 }, { Version: 1 });
    bench.send({ Command: "handshake", Seq: 4 }, { Version: 1 });
    bench.send({ Command: "handshake", Seq: 5 }, { Version: 9 });

    expect(bench.takeErrors()).toEqual([
      "Unsupported IPC version",
      "Unsupported IPC version",
      "",
      "Handshake already performed",
      "Unsupported IPC version",
    ]);
  });

  it("disconnects a client without a handshake", () => {
    const bench = new ConnectionHarness({ limits: { openTimeoutMs: 1000 } });

    expect(bench.connection.nextDeadlineMs()).toBe(1000);
    bench.passMs(999);
    expect(bench.takeDirectives()).toEqual([]);
    bench.passMs(1);
    expect(bench.takeDirectives()).toContainEqual({ kind: "close", when: "now" });
  });

  it("keeps an idle client connected after the handshake", () => {
    expect(new ConnectionHarness().shake().connection.nextDeadlineMs()).toBe(Infinity);
  });
});

describe("RpcConnection with an authentication key", () => {
  it("rejects an unauthenticated command once, and skips its body (§11 item 1)", () => {
    const bench = new ConnectionHarness({ authKey: "s3cret" }).shake();

    bench.send({ Command: "get-coordinate", Seq: 1 }, { Node: "x" });
    bench.send({ Command: "get-coordinate", Seq: 2 }, ["x"]);
    bench.send({ Command: "members", Seq: 3 });
    bench.send({ Command: "no-such", Seq: 4 });
    bench.send({ Command: "auth", Seq: 5 }, { AuthKey: "s3cret" });

    const rejection = (Seq: number): object => ({ Error: "Authentication required", Seq });
    expect(bench.takeValues()).toEqual([
      rejection(1),
      rejection(2),
      rejection(3),
      rejection(4),
      { Error: "", Seq: 5 },
    ]);
    expect(bench.takeActions()).toEqual([
      { kind: "log", level: "WARN", text: "agent.ipc: Client sending commands before auth" },
    ]);
  });

  it("closes after several rejected commands, logging only two lines", () => {
    const bench = new ConnectionHarness({ authKey: "s3cret" }).shake();

    for (let Seq = 1; Seq <= PRE_AUTH_COMMAND_LIMIT + 3; Seq += 1)
      bench.send({ Command: "members", Seq });

    expect(bench.takeErrors()).toEqual(
      Array.from({ length: PRE_AUTH_COMMAND_LIMIT }, () => "Authentication required"),
    );
    expect(bench.takeActions()).toEqual([
      { kind: "log", level: "WARN", text: "agent.ipc: Client sending commands before auth" },
      {
        kind: "log",
        level: "WARN",
        text: "agent.ipc: Closing client after 8 commands before auth: 127.0.0.1:50000",
      },
      close,
    ]);
  });

  it("limits messages to 4 KiB until the client authenticates", () => {
    const large = { Command: "event", Seq: 9 };
    const body = { Name: "x", Payload: new Uint8Array(5_000), Coalesce: false };
    const unauthenticated = new ConnectionHarness({ authKey: "s3cret" }).shake();
    const operator = new ConnectionHarness({ authKey: "s3cret" }).shake();

    unauthenticated.send(large, body);
    operator.send({ Command: "auth", Seq: 1 }, { AuthKey: "s3cret" }, large, body);

    expect(unauthenticated.takeErrors()).toEqual(["Authentication required"]);
    expect(unauthenticated.takeActions().at(-1)).toEqual(close);
    expect(operator.takeActions()).toMatchObject([{ kind: "run", seq: 9n }]);
  });

  it("bounds buffered input while an authentication failure is delayed", () => {
    const bench = new ConnectionHarness({ authKey: "s3cret" }).shake();

    bench.send({ Command: "auth", Seq: 1 }, { AuthKey: "nope" }, new Uint8Array(5_000));

    expect(bench.takeDirectives()).toContainEqual({ kind: "close", when: "now" });
  });

  it("delays the response only for a wrong token", () => {
    const bench = new ConnectionHarness({ authKey: "s3cret" }).shake();

    bench.send({ Command: "auth", Seq: 1 }, { AuthKey: "nope" });
    expect(bench.takeValues()).toEqual([]);
    expect(bench.connection.wantsInput).toBe(false);
    bench.send({ Command: "auth", Seq: 2 }, { AuthKey: "s3cret" });
    bench.passMs(50);

    expect(bench.takeValues()).toEqual([
      { Error: "Invalid authentication token", Seq: 1 },
      { Error: "", Seq: 2 },
    ]);
  });

  it("keeps a client authenticated after a later wrong token", () => {
    const bench = new ConnectionHarness({ authKey: "s3cret" }).shake();

    bench.send({ Command: "auth", Seq: 1 }, { AuthKey: "s3cret" });
    bench.send({ Command: "auth", Seq: 2 }, { AuthKey: "nope" });
    bench.passMs(50);
    bench.send({ Command: "stop", Seq: 3 }, { Stop: 1 });

    expect(bench.takeErrors()).toEqual(["", "Invalid authentication token", ""]);
  });

  it("closes a client that never authenticates", () => {
    const bench = new ConnectionHarness({ authKey: "s3cret", limits: { openTimeoutMs: 1000 } });
    bench.shake();

    bench.passMs(1000);

    expect(bench.takeDirectives()).toContainEqual({ kind: "close", when: "now" });
  });

  it("accepts only the empty key when none is configured, and does not wait", () => {
    const bench = new ConnectionHarness().shake();

    const wrong = [{ Command: "auth", Seq: 1 }, { AuthKey: "x" }];
    bench.send(...Array.from({ length: 5000 }, () => wrong).flat());
    const errors = bench.takeErrors();
    expect(errors).toHaveLength(5000);
    expect(new Set(errors)).toEqual(new Set(["Invalid authentication token"]));
    bench.send({ Command: "auth", Seq: 1 }, { AuthKey: "" });

    expect(bench.takeErrors()).toEqual([""]);
  });
});

describe("RpcConnection reading requests", () => {
  it("responds to an unknown command with an error, and closes", () => {
    const bench = new ConnectionHarness().shake();

    bench.send({ Command: "frobnicate\n", Seq: 1 }, { Command: "stop", Seq: 2 }, { Stop: 1 });

    expect(bench.takeValues()).toEqual([{ Error: "Unsupported command", Seq: 1 }]);
    expect(bench.takeActions()).toEqual([
      {
        kind: "log",
        level: "ERR",
        text: "agent.ipc: Failed to evaluate request: command 'frobnicate?' not recognized",
      },
      close,
    ]);
  });

  it.each(["constructor", "__proto__", "toString"])("treats %s as an unknown command", (name) => {
    const bench = new ConnectionHarness().shake();

    bench.send({ Command: name, Seq: 1 });

    expect(bench.takeErrors()).toEqual(["Unsupported command"]);
  });

  it("dispatches commands one at a time, in order", () => {
    const bench = new ConnectionHarness().shake();

    bench.send({ Command: "members", Seq: 1 }, { Command: "stats", Seq: 2 });

    expect(bench.takeActions()).toEqual([
      { kind: "run", seq: 1n, request: { command: "members", body: null }, access: "full" },
    ]);
    bench.connection.reply(1n, "", Uint8Array.of(0x80));
    bench.connection.advance(0);
    expect(bench.takeActions()).toEqual([
      { kind: "run", seq: 2n, request: { command: "stats", body: null }, access: "full" },
    ]);
    expect(bench.takeValues()).toEqual([{ Error: "", Seq: 1 }, {}]);
  });

  it("responds in completion order, with the matching sequence number", () => {
    const bench = new ConnectionHarness().shake();

    bench.send({ Command: "leave", Seq: 1 });
    bench.takeDirectives();
    bench.send({ Command: "stop", Seq: 2 }, { Stop: 9 });
    bench.connection.reply(1n, "");

    expect(bench.takeValues()).toEqual([
      { Error: "", Seq: 2 },
      { Error: "", Seq: 1 },
    ]);
  });

  it("reuses the previous command or sequence number if the header omits it", () => {
    const bench = new ConnectionHarness().shake();

    bench.send({ Command: "stop", Seq: 4 }, { Stop: 1 }, { Seq: 5 }, { Stop: 1 });
    bench.send({ Command: "stop" }, { Stop: 1 });

    expect(bench.takeValues()).toEqual([
      { Error: "", Seq: 4 },
      { Error: "", Seq: 5 },
      { Error: "", Seq: 5 },
    ]);
  });

  it("ignores a stray body (§11 item 3)", () => {
    const bench = new ConnectionHarness().shake();

    bench.send({ Command: "members", Seq: 1 }, {});

    expect(bench.takeActions()).toHaveLength(1);
    bench.connection.reply(1n, "");
    bench.connection.advance(0);
    expect(bench.takeActions()).toEqual([]);
    expect(bench.takeValues()).toHaveLength(1);
  });

  it.each([
    ["garbage", "c1c1", "failed to decode request header: invalid MessagePack type byte"],
    ["a number for a header", "05", "failed to decode request header: wrong value type"],
    ["a claim of two gigabytes", "db7fffffff", "failed to decode request header: a value of"],
    [
      "a relay factor of 256",
      undefined,
      "Failed to evaluate request: decode failed: a number does",
    ],
  ])("closes after %s and logs the reason", (_, bytes, text) => {
    const bench = new ConnectionHarness().shake();

    if (bytes === undefined) bench.send({ Command: "query", Seq: 1 }, { RelayFactor: 256 });
    else bench.sendBytes(Buffer.from(bytes, "hex"));

    const actions = bench.takeActions();
    expect(actions).toEqual([
      { kind: "log", level: "ERR", text: expect.stringContaining(`agent.ipc: ${text}`) as string },
      close,
    ]);
    expect(bench.takeValues()).toEqual([]);
    expect(bench.connection.wantsInput).toBe(false);
  });

  it("closes when a partial message times out", () => {
    const bench = new ConnectionHarness({ limits: { messageTimeoutMs: 1000 } }).shake();

    bench.send({ Command: "stop", Seq: 1 });
    expect(bench.connection.nextDeadlineMs()).toBe(1000);
    bench.passMs(500);
    bench.sendBytes(Uint8Array.of(0x81));
    bench.passMs(500);

    expect(bench.takeDirectives()).toContainEqual({ kind: "close", when: "now" });
  });

  it("logs EOF within a body, but not between requests or within a header", () => {
    const clean = new ConnectionHarness().shake();
    const torn = new ConnectionHarness().shake();
    const bodiless = new ConnectionHarness().shake();

    clean.connection.handleEnd();
    torn.sendBytes(Uint8Array.of(0x82));
    torn.connection.handleEnd();
    bodiless.send({ Command: "event", Seq: 1 });
    bodiless.connection.handleEnd();

    expect(clean.takeActions()).toEqual([close]);
    expect(torn.takeActions()).toEqual([close]);
    expect(bodiless.takeActions()).toEqual([
      {
        kind: "log",
        level: "ERR",
        text: "agent.ipc: Failed to evaluate request: decode failed: EOF",
      },
      close,
    ]);
  });

  it("logs a connection failure and closes only once", () => {
    const bench = new ConnectionHarness().shake();

    bench.connection.handleFailure("read tcp a->b: read: connection reset by peer");
    bench.connection.handleFailure("again");

    expect(bench.takeActions()).toEqual([
      {
        kind: "log",
        level: "ERR",
        text: "agent.ipc: failed to decode request header: read tcp a->b: read: connection reset by peer",
      },
      { kind: "close", when: "now" },
    ]);
  });

  it("responds to commands sent before a half-close", () => {
    const bench = new ConnectionHarness().shake();

    bench.send({ Command: "list-keys", Seq: 1 });
    expect(bench.takeActions()).toHaveLength(1);
    bench.connection.handleEnd();
    expect(bench.takeActions()).toEqual([]);
    bench.connection.reply(1n, "");

    expect(bench.takeErrors()).toEqual([""]);
    expect(bench.takeActions()).toEqual([close]);
  });

  it("stops reading at the limit of in-flight commands", () => {
    const bench = new ConnectionHarness({ limits: { inFlightLimit: 2 } }).shake();

    bench.send(...[1, 2, 3].map((Seq) => ({ Command: "list-keys", Seq })));
    expect(bench.takeActions()).toHaveLength(1);
    bench.connection.advance(0);
    expect(bench.takeActions()).toHaveLength(1);
    bench.connection.advance(0);
    expect(bench.takeActions()).toEqual([]);
    expect(bench.connection.wantsInput).toBe(false);
    bench.connection.reply(2n, "");
    bench.connection.advance(0);

    expect(bench.takeActions()).toMatchObject([{ kind: "run", seq: 3n }]);
  });

  it("stops reading at the limit of unsent response bytes", () => {
    const bench = new ConnectionHarness({ limits: { unsentBytesLimit: 100 } }).shake();
    const stops = Array.from({ length: 50 }, () => [{ Command: "stop", Seq: 1 }, { Stop: 1 }]);

    bench.send(...stops.flat());

    expect(bench.connection.wantsInput).toBe(false);
    const batches: number[] = [];
    while (batches.reduce((sum, count) => sum + count, 0) < 50) {
      batches.push(bench.takeValues().length);
      bench.connection.advance(0);
    }
    expect(Math.max(...batches)).toBe(8);
  });
});

describe("RpcConnection streams (RPC specification §6, §7 and §9)", () => {
  it("sends the success header before the first record", () => {
    const bench = new ConnectionHarness().shake();

    bench.send({ Command: "stream", Seq: 51 }, { Type: "user" });
    publish(bench, userEvent("zz", { lamportTime: 10n, payload: Uint8Array.of(0, 255) }));

    expect(bench.takeValues()).toEqual([
      { Error: "", Seq: 51 },
      { Error: "", Seq: 51 },
      {
        Coalesce: false,
        Event: "user",
        LTime: 10,
        Name: "zz",
        Payload: Uint8Array.of(0, 255),
      },
    ]);
  });

  it("rejects invalid filters and duplicate sequence numbers without affecting other streams", () => {
    const bench = new ConnectionHarness().shake();

    bench.send({ Command: "stream", Seq: 1 }, { Type: "member-join," });
    bench.send({ Command: "stream", Seq: 1 }, { Type: "" });
    bench.send({ Command: "stream", Seq: 1 }, { Type: "" });
    bench.send({ Command: "stop", Seq: 2 }, { Stop: 1 });
    bench.send({ Command: "stream", Seq: 1 }, { Type: "*" });

    expect(bench.takeErrors()).toEqual([
      "Invalid event filter",
      "",
      "Stream with given sequence exists",
      "",
      "",
    ]);
  });

  it("serves streams round-robin, and gives each query record its own ID", () => {
    const bench = new ConnectionHarness().shake();
    bench.send({ Command: "stream", Seq: 1 }, { Type: "query" });
    bench.send({ Command: "stream", Seq: 2 }, { Type: "*" });
    bench.takeValues();

    publish(bench, queryEvent("load"));
    publish(bench, { kind: "member-reap", members: [member("gone")] });

    const values = bench.takeValues();
    const records = values.filter((value) => value["Event"] !== undefined);
    expect(records.map((record) => [record["Event"], record["ID"]])).toEqual([
      ["query", 1],
      ["query", 2],
      ["member-reap", undefined],
    ]);
  });

  it("accepts a query response until the query's deadline", () => {
    const bench = new ConnectionHarness().shake();
    const event = queryEvent("load", { timeoutMs: 100 });
    bench.send({ Command: "stream", Seq: 1 }, { Type: "query" });
    publish(bench, event);
    bench.takeValues();
    bench.takeDirectives();

    bench.nowMs = 99;
    bench.send({ Command: "respond", Seq: 2 }, { ID: 1, Payload: new Uint8Array([5]) });
    expect(bench.takeActions()).toEqual([
      { kind: "respond", seq: 2n, event, payload: Uint8Array.of(5) },
    ]);
    bench.connection.reply(2n, "");
    bench.nowMs = 100;
    bench.send({ Command: "respond", Seq: 3 }, { ID: 1, Payload: null });
    bench.send({ Command: "respond", Seq: 4 }, { ID: 2, Payload: null });

    expect(bench.takeErrors()).toEqual([
      "",
      "No pending queries matching ID",
      "No pending queries matching ID",
    ]);
  });

  it("queues 512 records, drops the excess, and logs once per burst", () => {
    const bench = new ConnectionHarness().shake();
    bench.send({ Command: "stream", Seq: 1 }, { Type: "*" });
    bench.takeValues();
    bench.takeDirectives();
    const warning = {
      kind: "log",
      level: "WARN",
      text: "agent.ipc: Dropping event to ipc.client: 127.0.0.1:50000",
    };

    for (let index = 0; index < 512; index += 1) publish(bench, userEvent(`${index}`));
    expect(bench.takeActions()).toEqual([]);
    for (let index = 512; index < 600; index += 1) publish(bench, userEvent(`${index}`));
    expect(bench.takeActions()).toEqual([warning]);
    expect(bench.connection.droppedRecordCount).toBe(88);

    const names = bench.takeValues().flatMap(({ Name }) => Name ?? []);
    expect(names).toHaveLength(512);
    expect(names.at(-1)).toBe("511");
    for (let index = 0; index < 514; index += 1) publish(bench, userEvent(`${index}`));
    expect(bench.takeActions()).toEqual([warning]);
  });

  it("rejects a stream beyond the limit", () => {
    const bench = new ConnectionHarness({ limits: { streamLimit: 2 } }).shake();

    for (const Seq of [1, 2, 3]) bench.send({ Command: "stream", Seq }, { Type: "*" });

    expect(bench.takeErrors()).toEqual(["", "", "Too many streams (limit 2): stop a stream first"]);
  });

  it("sends the stored lines first, then new ones, and none below the chosen level", () => {
    const bench = new ConnectionHarness().shake();
    bench.logRing = ["t [INFO] one", "t [WARN] two", "untagged", "t [ERROR] three"];

    bench.send({ Command: "monitor", Seq: 1 }, { LogLevel: "warn" });
    bench.connection.publishLog("t [ERR] four");
    bench.connection.publishLog("t [DEBUG] five");

    expect(bench.takeValues().flatMap(({ Log }) => Log ?? [])).toEqual([
      "t [WARN] two",
      "untagged",
      "t [ERROR] three",
      "t [ERR] four",
    ]);
  });

  it("allows only one monitor at a time", () => {
    const bench = new ConnectionHarness().shake();

    bench.send({ Command: "monitor", Seq: 1 }, { LogLevel: "loud" });
    bench.send({ Command: "monitor", Seq: 2 }, { LogLevel: "Err" });
    bench.send({ Command: "monitor", Seq: 3 }, { LogLevel: "err" });
    bench.send({ Command: "stop", Seq: 4 }, { Stop: 2 });
    bench.send({ Command: "monitor", Seq: 5 }, { LogLevel: "TRACE" });

    expect(bench.takeErrors()).toEqual([
      "Unknown log level: LOUD",
      "",
      "Monitor already exists",
      "",
      "",
    ]);
  });

  it("queues 512 log lines in addition to the backlog, and drops the excess", () => {
    const bench = new ConnectionHarness().shake();
    bench.logRing = Array.from({ length: 512 }, (_, index) => `old ${index}`);
    bench.send({ Command: "monitor", Seq: 1 }, { LogLevel: "info" });
    bench.takeDirectives();

    for (let index = 0; index < 513; index += 1) bench.connection.publishLog(`new ${index}`);

    expect(bench.takeActions()).toEqual([
      {
        kind: "log",
        level: "WARN",
        text: "agent.ipc: Dropping logs to ipc.client: 127.0.0.1:50000",
      },
    ]);
    expect(bench.takeValues().flatMap(({ Log }) => Log ?? [])).toHaveLength(1024);
  });

  it("encodes an event once for all streams that send it", () => {
    const members = [member("a")];
    const spy = vi.spyOn(members, "map");
    const published = new PublishedEvent({ kind: "member-join", members }, 0);
    for (let index = 0; index < 3; index += 1) {
      const bench = new ConnectionHarness().shake();
      bench.send({ Command: "stream", Seq: 1 }, { Type: "*" });
      bench.connection.publishEvent(published);
      expect(bench.takeValues()).toHaveLength(3);
    }

    expect(spy).toHaveBeenCalledTimes(1);
  });
});

describe("RpcConnection queries (RPC specification §8)", () => {
  function startQuery(bench: ConnectionHarness) {
    bench.send({ Command: "query", Seq: 9 }, { Name: "load", RequestAck: true });
    const action = bench.takeActions()[0];
    if (action?.kind !== "query") throw new Error("no query was handed over");
    bench.connection.reply(9n, "");
    bench.connection.openQuery(action.stream);
    return action.stream;
  }

  it("streams acks and responses, then the done record, but never a record without a sender", () => {
    const bench = new ConnectionHarness().shake();
    const stream = startQuery(bench);

    stream.offer({ kind: "ack", from: "foo" });
    stream.offer({ kind: "ack", from: "" });
    stream.offer({ kind: "response", from: "foo", payload: new TextEncoder().encode("resp1") });
    stream.end();

    const header = { Error: "", Seq: 9 };
    expect(bench.takeValues()).toEqual([
      header,
      header,
      { From: "foo", Payload: null, Type: "ack" },
      header,
      { From: "foo", Payload: new TextEncoder().encode("resp1"), Type: "response" },
      header,
      { From: "", Payload: null, Type: "done" },
    ]);
    expect(bench.connection.awaitsReplies(stream)).toBe(false);
  });

  it("keeps a query running after a stop command", () => {
    const bench = new ConnectionHarness().shake();
    const stream = startQuery(bench);

    bench.send({ Command: "stop", Seq: 10 }, { Stop: 9 });
    stream.end();

    expect(bench.takeValues().at(-1)).toEqual({ From: "", Payload: null, Type: "done" });
  });

  it("rejects a query beyond the limit until one ends", () => {
    const bench = new ConnectionHarness({ limits: { queryLimit: 1 } }).shake();
    const stream = startQuery(bench);

    bench.send({ Command: "query", Seq: 11 }, { Name: "load" });
    expect(bench.takeErrors()).toEqual([
      "",
      "Too many queries (limit 1): wait for a query to finish",
    ]);
    stream.end();
    bench.takeValues();

    startQuery(bench);
    expect(bench.takeErrors()).toEqual([""]);
  });
});

describe("RpcConnection with long lists", () => {
  const names = (length: number) => Array.from({ length }, (_, index) => `member-${index}`);
  const tags = (length: number) => Object.fromEntries(names(length).map((name) => [name, ""]));

  it.each([
    ["join", "Existing", names],
    ["tags", "Tags", tags],
    ["tags", "DeleteTags", names],
    ["query", "FilterNodes", names],
    ["query", "FilterTags", tags],
    ["members-filtered", "Tags", tags],
  ])("rejects %s with too many %s, and then accepts 10,000", (Command, field, entries) => {
    const bench = new ConnectionHarness().shake();

    bench.send({ Command, Seq: 1 }, { [field]: entries(16_385) });
    expect(bench.takeActions()).toEqual([]);
    expect(bench.takeValues()[0]).toEqual({
      Seq: 1,
      Error: "The request is too large: 16385 entries exceed the limit of 16384",
    });

    bench.send({ Command, Seq: 2 }, { [field]: entries(10_000) });
    expect(bench.takeActions().map(({ kind }) => kind)).toEqual([
      Command === "query" ? "query" : "run",
    ]);
  });
});
