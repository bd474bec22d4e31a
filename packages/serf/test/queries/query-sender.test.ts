import type { Swim } from "@x/swim";
import { describe, expect, it, vi } from "vitest";
import { MAX_HOLD_MS } from "../../src/core/first-sync-barrier.ts";
import { SerfError } from "../../src/errors.ts";
import type { QueryParameters } from "../../src/queries/query-parameters.ts";
import { Queries, type QueryEnd, type QueryHandle } from "../../src/queries/query-sender.ts";
import { ERROR_EXTENSION_TYPE } from "../../src/wire/error-response-marker.ts";
import { encodeFilters } from "../../src/wire/filter-codec.ts";
import { QueryFlag, QueryResponseFlag } from "../../src/wire/message.ts";
import { SerfParts, type SerfPartsSetup } from "../support/serf-parts.ts";

class SentQuery {
  readonly parts: SerfParts;
  readonly acks: string[] = [];
  readonly answers: string[] = [];
  readonly ends: QueryEnd[] = [];
  readonly handle: QueryHandle;

  constructor(parts: SerfParts, parameters: QueryParameters = {}, name: string = "load") {
    this.parts = parts;
    this.handle = parts.queries.send(
      name,
      undefined,
      parameters,
      {
        handleAck: (from) => this.acks.push(from),
        handleResponse: (from) => this.answers.push(from),
        handleEnd: (reason) => this.ends.push(reason),
      },
      parts.nowMs,
    );
  }

  respond(
    from: string,
    kind: "ack" | "answer",
    id: number = this.handle.id,
    payload?: Uint8Array,
  ): void {
    this.parts.receive({
      kind: "query-response",
      lamportTime: this.handle.lamportTime,
      id,
      from,
      flags: kind === "ack" ? QueryResponseFlag.ack : 0,
      payload,
    });
  }
}

function fits(send: () => unknown): boolean {
  try {
    send();
    return true;
  } catch (error) {
    if (error instanceof SerfError && error.code === "query-too-large") return false;
    throw error;
  }
}

function withTwoPeers(setup: SerfPartsSetup = {}): SerfParts {
  return new SerfParts(setup).joined("bar").joined("baz");
}

describe("Queries, sending (Serf specification §10.1)", () => {
  it.each([
    [1, 3_200],
    [9, 3_200],
    [10, 6_400],
    [99, 6_400],
    [100, 9_600],
  ])("with %d members, the default timeout is %d ms", (memberCount, timeoutMs) => {
    const parts = new SerfParts();
    parts.swim.memberCount = memberCount;
    expect(parts.queries.defaultTimeoutMs()).toBe(timeoutMs);
  });

  it("queues the query, delivers it locally, and advances the Lamport clock", () => {
    const parts = withTwoPeers();
    parts.events.length = 0;

    const query = new SentQuery(parts);

    expect(parts.settle().story()).toEqual(["query load"]);
    expect(parts.packet()).toMatchObject([{ kind: "query", name: "load", sourceNode: "self" }]);
    expect(query.handle.lamportTime).toBe(1n);
    expect(parts.context.clocks.query.time).toBe(2n);
  });

  it("caps the timeout at the maximum of the wire format", () => {
    const parts = withTwoPeers();

    new SentQuery(parts, { timeoutMs: Number.MAX_SAFE_INTEGER });

    expect(parts.packet()).toMatchObject([{ kind: "query", timeoutNs: 2n ** 63n - 1n }]);
  });

  it("generates IDs below 2^31", () => {
    const parts = withTwoPeers({ environment: { random: () => 0.999_999_999_9 } });
    expect(new SentQuery(parts).handle.id).toBeLessThan(2 ** 31);
  });

  it("rejects an oversized query, and accepts it with a higher limit", () => {
    const send = (parts: SerfParts, bytes: number): void => {
      parts.queries.send("n", new Uint8Array(bytes), {}, {}, 0);
    };
    expect(() => send(withTwoPeers(), 1_024)).toThrow("query exceeds limit of 1024 bytes");
    expect(() => send(withTwoPeers({ options: { querySizeLimit: 4_096 } }), 1_100)).not.toThrow();
    expect(() => send(withTwoPeers({ options: { querySizeLimit: 4_096 } }), 1_400)).toThrow(
      "does not fit into a packet",
    );
  });

  it("is not supported below protocol version 4", () => {
    const parts = withTwoPeers({ options: { protocolVersion: 3 } });
    expect(() => new SentQuery(parts)).toThrow(
      new SerfError("query-unsupported", "Feature not supported"),
    );
  });

  it("limits the number of running queries", () => {
    const parts = withTwoPeers({ options: { outstandingQueryLimit: 2 } });
    const first = new SentQuery(parts);
    new SentQuery(parts);
    const third = (): unknown => new SentQuery(parts);
    expect(third).toThrow("2 queries are waiting for responses");
    expect(third).toThrow(expect.objectContaining({ code: "query-limit" }));

    first.handle.close();

    expect(() => new SentQuery(parts)).not.toThrow();
  });

  it.each([
    [{ timeoutMs: -1 }, "timeoutMs must be a positive number of milliseconds, got -1"],
    [{ timeoutMs: Infinity }, "timeoutMs must be a positive number of milliseconds, got Infinity"],
    [{ relayFactor: 256 }, "relayFactor must be an integer from 0 to 255, got 256"],
    [{ relayFactor: -1 }, "relayFactor must be an integer from 0 to 255, got -1"],
    [{ relayFactor: 1.5 }, "relayFactor must be an integer from 0 to 255, got 1.5"],
  ])("rejects %o", (parameters, message) => {
    const send = (): unknown => new SentQuery(withTwoPeers(), parameters);

    expect(send).toThrow(RangeError);
    expect(send).toThrow(message);
  });

  it("encodes the filters, flags and reply address, and copies the payload", () => {
    const parts = withTwoPeers({ environment: { random: () => 0.5 } });
    const payload = new Uint8Array([1, 2]);
    const filters = { filterNodes: ["bar"], filterTags: { role: "^" } };

    parts.queries.send("load", payload, { ...filters, relayFactor: 255, ack: true }, {}, 0);
    payload.fill(9);
    parts.advance(2_000);

    expect(parts.takeSent()[0]).toMatchObject({ message: { payload: new Uint8Array([1, 2]) } });
    expect(parts.packet()).toMatchObject([
      {
        id: 2 ** 30,
        port: 7_946,
        address: new Uint8Array([10, 0, 0, 1]),
        filters: encodeFilters({ nodes: ["bar"], tags: { role: "^" } }),
        flags: QueryFlag.ack,
        relayFactor: 255,
        payload: new Uint8Array([1, 2]),
      },
    ]);
    expect(parts.queries.send("load", undefined, {}, {}, 0).expected).toEqual([
      "self",
      "bar",
      "baz",
    ]);
    expect(() => parts.queries.send("load", undefined, { filterNodes: [] }, {}, 0)).toThrow(
      "filterNodes is empty",
    );
  });

  it("enforces querySizeLimit exactly", () => {
    const lengthOf = (bytes: number): number => {
      const parts = withTwoPeers();
      parts.queries.send("n", new Uint8Array(bytes), {}, {}, 0);
      return parts.context.queues.take(0, 65_535)[0]?.length ?? 0;
    };
    const limit = lengthOf(500);
    const send = (querySizeLimit: number): unknown =>
      withTwoPeers({ options: { querySizeLimit } }).queries.send(
        "n",
        new Uint8Array(500),
        {},
        {},
        0,
      );

    expect(() => send(limit)).not.toThrow();
    expect(() => send(limit - 1)).toThrow(SerfError);
    expect(() => send(limit - 1)).toThrow(`query exceeds limit of ${limit - 1} bytes`);
  });

  it("enforces the packet size limit exactly", () => {
    const send = (bytes: number): unknown =>
      withTwoPeers({ options: { querySizeLimit: 4_096 } }).queries.send(
        "n",
        new Uint8Array(bytes),
        {},
        {},
        0,
      );
    let most = 1_000;
    while (fits(() => send(most + 1))) most += 1;
    const parts = withTwoPeers({ options: { querySizeLimit: 4_096 } });

    parts.queries.send("n", new Uint8Array(most), {}, {}, 0);

    expect(parts.context.queues.take(0, 65_535)[0]?.length).toBe(
      parts.context.queues.payloadBytesLimit,
    );
  });

  it("throws after shutdown", () => {
    const parts = withTwoPeers();
    parts.context.state = "shutdown";

    expect(() => new SentQuery(parts)).toThrow(
      new SerfError("not-alive", "cannot send a query after shutdown: start a new member"),
    );
  });
});

describe("Queries, collecting (Serf specification §10.5)", () => {
  it("delivers each member's ack and response once", () => {
    const query = new SentQuery(withTwoPeers(), { ack: true, endEarly: false });

    for (let copy = 0; copy < 2; copy += 1) {
      query.respond("bar", "ack");
      query.respond("bar", "answer");
    }

    expect(query.acks).toEqual(["bar"]);
    expect(query.answers).toEqual(["bar"]);
    expect(query.parts.reported("response-dropped")).toMatchObject([
      { from: "bar", reason: "duplicate-ack" },
      { from: "bar", reason: "duplicate-response" },
    ]);
  });

  it("works without listener callbacks", () => {
    const parts = withTwoPeers();
    const handle = parts.queries.send(
      "load",
      undefined,
      { ack: true, filterNodes: ["bar"] },
      {},
      0,
    );
    const message = {
      kind: "query-response",
      lamportTime: handle.lamportTime,
      id: handle.id,
    } as const;

    parts.receive({ ...message, from: "bar", flags: QueryResponseFlag.ack, payload: undefined });
    parts.receive({ ...message, from: "bar", flags: 0, payload: undefined });

    expect(handle.missing()).toEqual([]);
    expect(parts.queries.outstandingCount).toBe(0);
  });

  it("accepts a response at the deadline, but not after it even if the timer is late", () => {
    const query = new SentQuery(withTwoPeers(), { timeoutMs: 1_000 });
    const { id, lamportTime } = query.handle;
    const respond = (from: string, nowMs: number): void =>
      query.parts.queries.handleResponse(
        { kind: "query-response", lamportTime, id, from, flags: 0, payload: undefined },
        nowMs,
      );

    respond("bar", query.handle.deadlineMs);
    respond("baz", query.handle.deadlineMs + 1);

    expect(query.answers).toEqual(["bar"]);
    expect(query.ends).toEqual(["deadline"]);
  });

  it("ends once, when closed or when the member shuts down", () => {
    const closed = new SentQuery(withTwoPeers());
    closed.handle.close();
    closed.handle.close();
    const open = new SentQuery(withTwoPeers());
    open.parts.queries.endAll();

    expect(closed.ends).toEqual(["closed"]);
    expect(open.ends).toEqual(["shut-down"]);
    expect(open.parts.queries.outstandingCount).toBe(0);
  });

  it("drops unrequested acks, and responses with another ID", () => {
    const query = new SentQuery(withTwoPeers(), {}, "serf.version");

    query.respond("bar", "ack");
    query.respond("bar", "answer", query.handle.id + 1);

    expect(query.acks).toEqual([]);
    expect(query.answers).toEqual([]);
    expect(query.parts.reported("response-dropped")).toMatchObject([
      { reason: "ack-unwanted" },
      { reason: "unknown-query" },
    ]);
  });

  it("requests acks on the wire, and hides them from a caller that wants none", () => {
    const query = new SentQuery(withTwoPeers(), { filterNodes: ["bar", "baz"] });
    const flags = QueryFlag.ack | QueryFlag.noBroadcast | QueryFlag.direct;
    expect(query.parts.takeSent()[0]).toMatchObject({ message: { flags } });

    query.respond("bar", "ack");
    query.respond("bar", "ack");
    expect(query.handle.missing()).toEqual(["bar", "baz"]);
    query.respond("bar", "answer");
    query.respond("baz", "answer");

    expect([query.acks, query.ends]).toEqual([[], ["all-answered"]]);
    expect(query.parts.reported("response-dropped")).toEqual([]);
  });

  it("requests no hidden acks during a burst of queries, or if retransmission is off", () => {
    const requestsAcks = (parts: SerfParts, ack = false): boolean => {
      new SentQuery(parts, { filterNodes: ["bar"], ack });
      const message = parts.takeSent()[0]?.message;
      return message?.kind === "query" && (message.flags & QueryFlag.ack) !== 0;
    };
    const parts = withTwoPeers();

    expect(Array.from({ length: 65 }, () => requestsAcks(parts)).indexOf(false)).toBe(64);
    expect(requestsAcks(parts, true)).toBe(true);
    expect(requestsAcks(parts.advance(100))).toBe(true);
    expect(requestsAcks(withTwoPeers({ options: { reaskMemberLimit: 0 } }))).toBe(false);
  });

  it("requests hidden acks for every isolated query in a large cluster", () => {
    const parts = withTwoPeers();
    for (let index = 0; index < 200; index += 1) parts.joined(`m${index}`);

    for (let count = 0; count < 3; count += 1) {
      parts.context.queues.clear();
      const query = parts.queries.send("load", undefined, {}, {}, parts.nowMs);
      expect(parts.packet()).toMatchObject([{ id: query.id, flags: QueryFlag.ack }]);
      query.close();
    }
  });

  it("requests a lost ack with a retransmission whose filter stops a restarted member from running it", () => {
    const query = new SentQuery(withTwoPeers(), { ack: true, timeoutMs: 1_000 });
    query.respond("bar", "answer");
    const flags = QueryFlag.ack | QueryFlag.noBroadcast;

    expect(query.parts.advance(400).takeSent()).toMatchObject([
      { to: "bar", message: { flags, filters: encodeFilters({ nodes: ["self"] }) } },
      { to: "baz", message: { flags, filters: undefined } },
    ]);
  });

  it("ends at the deadline, and ignores later responses", () => {
    const query = new SentQuery(withTwoPeers(), { timeoutMs: 1_000 });
    query.parts.advance(999);
    query.respond("bar", "answer");
    expect(query.ends).toEqual([]);

    query.parts.advance(1);
    query.respond("baz", "answer");

    expect(query.ends).toEqual(["deadline"]);
    expect(query.answers).toEqual(["bar"]);
    expect(query.parts.queries.outstandingCount).toBe(0);
  });

  it("distinguishes two queries with the same Lamport time", () => {
    const parts = withTwoPeers();
    const first = new SentQuery(parts, { timeoutMs: 1_000, filterNodes: ["bar", "baz"] });
    const second = new SentQuery(parts, { timeoutMs: 2_000, filterNodes: ["bar", "baz"] });
    expect(second.handle.lamportTime).toBe(first.handle.lamportTime);

    second.respond("bar", "answer");
    parts.advance(1_000);
    second.respond("baz", "answer");

    expect(first.answers).toEqual([]);
    expect(second.answers).toEqual(["bar", "baz"]);
  });

  it("drops responses beyond answerBytesLimit without ending the query", () => {
    const query = new SentQuery(withTwoPeers({ options: { answerBytesLimit: 1_000 } }));

    query.respond("bar", "answer", query.handle.id, new Uint8Array(997));
    query.respond("baz", "answer", query.handle.id, new Uint8Array(1));
    expect(query.answers).toEqual(["bar"]);
    expect(query.parts.reported("response-dropped")).toMatchObject([
      { from: "baz", reason: "limit-reached" },
    ]);

    expect(query.handle.missing()).toContain("baz");
    expect(query.ends).toEqual([]);
  });

  it("limits responses from forged names", () => {
    const query = new SentQuery(withTwoPeers(), { endEarly: false });

    for (let index = 0; index < 1_000; index += 1) query.respond(`forged${index}`, "answer");

    expect(query.answers).toHaveLength(2 * 3 + 32);
    expect(query.parts.reported("response-dropped")[0]).toMatchObject({
      from: "forged38",
      reason: "limit-reached",
    });
  });
});

describe("Queries, expected responders", () => {
  it("expects alive members that pass the filters", () => {
    const parts = withTwoPeers().joined("gone").departed("gone");
    const tagged = { meta: new Uint8Array([0x77, 0x65, 0x62]) };
    parts.joined("web", tagged);

    expect(new SentQuery(parts).handle.expected).toEqual(["self", "bar", "baz", "web"]);
    const named = new SentQuery(parts, { filterNodes: ["bar", "gone", "unknown"] });
    expect(named.handle.expected).toEqual(["bar"]);
    const byTag = new SentQuery(parts, { filterTags: { role: "^w" } });
    expect(byTag.handle.expected).toEqual(["web"]);
  });

  it("anchors a plain tag filter, except for the RPC server", () => {
    const parts = withTwoPeers();
    for (const role of ["prod", "preprod", "db,prod"])
      parts.joined(role, { meta: new TextEncoder().encode(role) });
    const expected = (role: string, isUnanchored = false): readonly string[] =>
      new SentQuery(parts, { filterTags: { role }, isUnanchored }).handle.expected;

    expect(expected("prod")).toEqual(["prod", "db,prod"]);
    expect(() => expected("")).toThrow('the filter for the tag "role" is empty');
    expect(expected("prod", true)).toEqual(["prod", "preprod", "db,prod"]);
    expect(expected("", true)).toHaveLength(6);
  });

  it("does not suggest the RPC server's option in place of `filters`", () => {
    using warned = vi.spyOn(process, "emitWarning").mockReturnValue();
    const parameters = { filterTags: { role: "web" }, filters: { dc: "east" } };

    expect(new SentQuery(withTwoPeers(), parameters).handle.expected).toEqual([]);
    expect(warned.mock.calls.join()).toContain("filterNodes or filterTags");
  });

  it("expects leaving members, but not the local member in a name conflict vote", () => {
    const parts = withTwoPeers().leaveIntent("bar", 5n);

    expect(new SentQuery(parts).handle.expected).toEqual(["self", "bar", "baz"]);
    expect(new SentQuery(parts, {}, "_serf_conflict").handle.expected).toEqual(["bar", "baz"]);
  });

  it("does not count replies from unexpected members towards completion", () => {
    const both = ["bar", "baz"];
    const query = new SentQuery(withTwoPeers(), { ack: true, filterNodes: both });

    for (const from of ["bar", "forged"]) {
      query.respond(from, "ack");
      query.respond(from, "answer");
    }
    query.respond("baz", "answer");
    expect(query.ends).toEqual([]);
    query.respond("baz", "ack");

    expect(query.ends).toEqual(["all-answered"]);
  });

  it("ends as soon as all expected members have acked and responded", () => {
    const query = new SentQuery(withTwoPeers(), { ack: true, filterNodes: ["bar", "baz"] });

    query.respond("bar", "ack");
    query.respond("bar", "answer");
    query.respond("baz", "answer");
    expect(query.handle.missing()).toEqual(["baz"]);
    expect(query.ends).toEqual([]);
    query.respond("baz", "ack");

    expect(query.ends).toEqual(["all-answered"]);
    expect(query.handle.missing()).toEqual([]);
  });

  it("ends a ping when all members have acked, since a ping has no response", () => {
    const query = new SentQuery(
      withTwoPeers(),
      { ack: true, filterNodes: ["bar", "baz"] },
      "_serf_ping",
    );

    query.respond("bar", "ack");
    query.respond("baz", "ack");

    expect(query.ends).toEqual(["all-answered"]);
  });

  it("waits for the deadline if endEarly is false or no known member matches", () => {
    const patient = new SentQuery(withTwoPeers(), { filterNodes: ["bar"], endEarly: false });
    patient.respond("bar", "answer");
    const unknown = new SentQuery(withTwoPeers(), { filterNodes: ["unknown"] });
    unknown.respond("unknown", "answer");

    expect(patient.ends).toEqual([]);
    expect(unknown.ends).toEqual([]);
    expect(unknown.answers).toEqual(["unknown"]);
  });

  it("retransmits directly to silent members, with the no-broadcast flag", () => {
    const query = new SentQuery(withTwoPeers(), { ack: true, timeoutMs: 1_000 });
    query.respond("bar", "ack");
    query.respond("bar", "answer");
    query.parts.takeSent();

    query.parts.advance(400);

    expect(query.parts.takeSent()).toMatchObject([
      {
        to: "baz",
        message: {
          kind: "query",
          id: query.handle.id,
          lamportTime: query.handle.lamportTime,
          flags: QueryFlag.ack | QueryFlag.noBroadcast,
        },
      },
    ]);
    query.parts.advance(200);
    expect(query.parts.takeSent()).toHaveLength(1);
    query.parts.advance(200);
    expect(query.parts.takeSent()).toHaveLength(1);
    query.parts.advance(199);
    expect(query.parts.takeSent()).toHaveLength(0);
  });

  it("retransmits last to members that have acked, without requesting another ack", () => {
    const parts = withTwoPeers({ options: { reaskMemberLimit: 2 } }).joined("silent");
    const query = new SentQuery(parts, { ack: true, timeoutMs: 1_000 });
    query.respond("bar", "ack");
    query.respond("baz", "ack");
    parts.takeSent();

    expect(parts.advance(400).takeSent()).toMatchObject([
      { to: "silent", message: { flags: QueryFlag.ack | QueryFlag.noBroadcast } },
      { to: "bar", message: { flags: QueryFlag.noBroadcast } },
    ]);
  });

  it("does not retransmit to departed members, and reports the number of targets", () => {
    const parts = withTwoPeers().joined("gone").joined("erased");
    new SentQuery(parts, { ack: true, timeoutMs: 1_000 });
    parts.departed("gone").departed("erased").leaveIntent("erased", 9n, true);
    parts.takeSent();

    parts.advance(400);

    expect(parts.status("erased")).toBeUndefined();
    expect(parts.takeSent().map(({ to }) => to)).toEqual(["bar", "baz"]);
    expect(parts.reported("query-reasked")).toEqual([
      { kind: "query-reasked", name: "load", memberCount: 2 },
    ]);
  });

  it("does not retransmit if all members have acked and responded", () => {
    const parameters = { ack: true, timeoutMs: 1_000, filterNodes: ["bar"], endEarly: false };
    const query = new SentQuery(withTwoPeers(), parameters);
    query.respond("bar", "ack");
    query.respond("bar", "answer");

    query.parts.advance(999);

    expect(query.parts.reported("query-reasked")).toEqual([]);
  });

  it("retransmits to all silent members if at most eight are expected or half have responded", () => {
    const retransmissionCount = (memberCount: number, responseCount: number): number => {
      const names = Array.from({ length: memberCount }, (_, index) => `m${index}`);
      const parts = new SerfParts();
      for (const name of names) parts.joined(name);
      // A query that names only a few members would be sent directly. Setting a relay factor forces
      // it to be gossiped instead.
      const query = new SentQuery(parts, {
        timeoutMs: 1_000,
        filterNodes: names,
        relayFactor: 1,
      });
      for (const name of names.slice(0, responseCount)) query.respond(name, "answer");
      return parts.advance(400).takeSent().length;
    };

    expect([
      retransmissionCount(8, 0),
      retransmissionCount(9, 0),
      retransmissionCount(10, 4),
      retransmissionCount(10, 5),
    ]).toEqual([8, 4, 4, 5]);
  });

  it("retransmits only to a sample if most members may have no handler, unless acks were requested", () => {
    const retransmissionCount = (parameters: QueryParameters, responseCount: number): number => {
      const parts = new SerfParts();
      for (let index = 0; index < 20; index += 1) parts.joined(`m${index}`);
      const query = new SentQuery(parts, { timeoutMs: 1_000, ...parameters });
      for (let index = 0; index < responseCount; index += 1) query.respond(`m${index}`, "answer");
      parts.takeSent();
      return parts.advance(400).takeSent().length;
    };

    expect([
      retransmissionCount({}, 5),
      retransmissionCount({}, 15),
      retransmissionCount({ ack: true }, 0),
    ]).toEqual([4, 5, 20]);
  });

  it("retransmits to all silent members once a sampled member responds", () => {
    const parts = new SerfParts();
    for (let index = 0; index < 20; index += 1) parts.joined(`m${index}`);
    const query = new SentQuery(parts, { timeoutMs: 1_000 });
    parts.takeSent();
    const [first] = parts.advance(400).swim.sent.splice(0);
    const whileSilent = parts.advance(200).takeSent().length;

    query.respond(first?.recipient.name ?? "", "answer");

    expect([whileSilent, parts.advance(200).takeSent().length]).toEqual([4, 19]);
  });

  it("retransmits a key operation to all silent members", () => {
    const parts = new SerfParts();
    for (let index = 0; index < 20; index += 1) parts.joined(`m${index}`);
    parts.queries.send("_serf_list-keys", undefined, { timeoutMs: 1_000 }, {}, parts.nowMs);
    parts.takeSent();

    expect(parts.advance(400).takeSent()).toHaveLength(20);
  });

  it("retransmits to every member once before it repeats any", () => {
    const options = { reaskMemberLimit: 2, reaskAt: [0.3, 0.6] };
    const parts = withTwoPeers({ options }).joined("x").joined("y");
    new SentQuery(parts, { timeoutMs: 1_000 });
    parts.takeSent();

    const sent = parts.advance(1_000).takeSent();

    expect(sent.map(({ to }) => to).toSorted()).toEqual(["bar", "baz", "x", "y"]);
  });

  it("retransmits to at most reaskMemberLimit members, and to none if it is 0", () => {
    const retransmissionCount = (reaskMemberLimit: number): number => {
      const parts = withTwoPeers({ options: { reaskMemberLimit } }).joined("x").joined("y");
      new SentQuery(parts, { timeoutMs: 1_000 });
      parts.takeSent();
      return parts.advance(500).takeSent().length;
    };

    expect([retransmissionCount(2), retransmissionCount(0), retransmissionCount(64)]).toEqual([
      2, 0, 4,
    ]);
  });
});

it("copies a query's payload, so the caller may reuse its Buffer", () => {
  const parts = withTwoPeers();
  const payload = Buffer.from([1]);
  const listener = { handleAck() {}, handleResponse() {}, handleEnd() {} };

  parts.queries.send("load", payload, {}, listener, parts.nowMs);
  payload[0] = 2;

  expect(parts.settle().events.at(-1)).toMatchObject({ kind: "query", payload: Uint8Array.of(1) });
});

describe("a query before the first sync", () => {
  function newcomer(): SerfParts {
    const parts = new SerfParts().advance(10_000);
    parts.context.firstSync.expectJoin(parts.nowMs);
    return parts;
  }

  function completeFirstSync(parts: SerfParts): SerfParts {
    parts.joined("bar").context.clocks.query.increment();
    parts.context.firstSync.markSynced(parts.nowMs);
    return parts.settle();
  }

  const isDelivered = (parts: SerfParts): boolean => parts.settle().story().includes("query load");

  it("is sent after the sync, with the cluster's Lamport time and the remaining timeout", () => {
    const { handle, parts } = new SentQuery(newcomer(), { timeoutMs: 1_000, ack: true });

    completeFirstSync(parts.advance(300));

    expect([handle.lamportTime, handle.expected]).toEqual([2n, ["self", "bar"]]);
    expect(parts.packet()).toMatchObject([{ timeoutNs: 700_000_000n, flags: QueryFlag.ack }]);
  });

  it.each([
    { timeoutMs: 1_000, heldMs: 500 },
    { timeoutMs: 60_000, heldMs: MAX_HOLD_MS },
  ])("waits for half of its timeout, and 5 s at most: %j", ({ heldMs, timeoutMs }) => {
    const { parts } = new SentQuery(newcomer(), { timeoutMs });

    expect([heldMs - 1, 1].map((ms) => isDelivered(parts.advance(ms)))).toEqual([false, true]);
  });

  it("is not held if it is internal or the initial 5 s have passed", () => {
    const late = new SentQuery(newcomer().advance(MAX_HOLD_MS));
    const internal = new SentQuery(newcomer(), {}, "_serf_ping");

    expect([isDelivered(late.parts), internal.handle.expected]).toEqual([true, ["self"]]);
  });

  it("is not sent if it was closed or its deadline has passed", () => {
    const [closed, late] = [new SentQuery(newcomer()), new SentQuery(newcomer())];

    closed.handle.close();
    late.parts.context.nowMs = late.handle.deadlineMs;

    expect([closed, late].map(({ parts }) => isDelivered(completeFirstSync(parts)))).toEqual([
      false,
      false,
    ]);
  });

  it("is sent directly if its target is known after the sync, and gossiped otherwise", () => {
    const [known, unknown] = ["bar", "baz"].map((name) =>
      completeFirstSync(new SentQuery(newcomer(), { filterNodes: [name], ack: true }).parts),
    );

    expect(known?.takeSent()).toMatchObject([{ to: "bar", message: { eventId: { number: 1 } } }]);
    expect(unknown?.packet()).toMatchObject([{ flags: QueryFlag.ack }]);
  });

  it("ends with a report if it must be gossiped but is too large", () => {
    const parts = newcomer();
    const ends: QueryEnd[] = [];
    const listener = { handleEnd: (reason: QueryEnd) => ends.push(reason) };
    parts.queries.send(
      "load",
      new Uint8Array(5_000),
      { filterNodes: ["baz"] },
      listener,
      parts.nowMs,
    );

    completeFirstSync(parts);

    expect(parts.reported("broadcast-too-large")).toMatchObject([{ queue: "query" }]);
    expect(ends).toEqual(["closed"]);
  });
});

it.each([
  { wantsFailures: false, answers: [], dropped: [{ reason: "failure-unwanted" }] },
  { wantsFailures: true, answers: ["bar"], dropped: [] },
])("a handler error counts as a response only with wantsFailures: %j", (row) => {
  const query = new SentQuery(withTwoPeers(), { ack: true, wantsFailures: row.wantsFailures });
  const json = Buffer.from('{"name":"Error"}');
  const failure = Uint8Array.of(0xc7, json.length, ERROR_EXTENSION_TYPE, ...json);

  for (const kind of ["ack", "answer"] as const) query.respond("bar", kind, undefined, failure);

  expect([query.acks, query.answers]).toEqual([["bar"], row.answers]);
  expect(query.parts.reported("response-dropped")).toMatchObject(row.dropped);
});

it("measures acks and responses, delivers a missing payload as empty, and leaks no timer", () => {
  const measured: unknown[] = [];
  const parts = withTwoPeers({ environment: { measure: (name) => void measured.push(name) } });
  const payloads: Uint8Array[] = [];
  const listener = { handleResponse: (_: string, payload: Uint8Array) => payloads.push(payload) };
  const timerCount = parts.context.timers.size;
  const query = parts.queries.send(
    "load",
    undefined,
    { ack: true, filterNodes: ["bar", "baz"] },
    listener,
    0,
  );
  const { id, lamportTime } = query;
  const message = { kind: "query-response", id, lamportTime, payload: undefined } as const;
  const { ack, direct } = QueryResponseFlag;
  measured.length = 0;

  parts.queries.handleResponse({ ...message, from: "bar", flags: direct | ack }, 0);
  parts.queries.handleResponse({ ...message, from: "bar", flags: direct }, 0);
  parts.queries.handleResponse(
    { ...message, from: "baz", flags: direct, payload: Uint8Array.of(7) },
    0,
  );
  query.close();

  expect(measured).toEqual(["query-ack", "query-response", "query-response"]);
  expect(payloads).toEqual([new Uint8Array(0), Uint8Array.of(7)]);
  expect(parts.context.timers.size).toBe(timerCount);
});

it("assigns consecutive query IDs, and sequence numbers only to direct queries", () => {
  const parts = withTwoPeers({ environment: { random: () => 0.5 } });

  const ids = [{}, { filterNodes: ["bar"] }].map((one) => new SentQuery(parts, one).handle.id);

  expect(ids).toEqual([2 ** 30, 2 ** 30 + 1]);
  expect(parts.takeSent()).toMatchObject([{ message: { eventId: { number: 1 } } }]);
});

it("a direct query may exceed a packet, and runs locally only if it names the sender", () => {
  const deliveries = [["bar"], ["bar", "self"]].map((filterNodes) => {
    const parts = withTwoPeers();
    parts.events.length = 0;
    parts.queries.send("load", new Uint8Array(5_000), { filterNodes }, {}, 0);
    return parts.settle().story();
  });

  expect(deliveries).toEqual([[], ["query load"]]);
});

it("a direct query completes when its targets have failed", () => {
  const query = new SentQuery(withTwoPeers(), { filterNodes: ["bar"] });

  query.parts.departed("bar").advance(1_000);

  expect(query.ends).toEqual(["all-answered"]);
});

it("a probe is not gossiped, and its handshake counts as an ack", () => {
  const probe = { path: "handshake", names: ["bar"] } as const;
  const { acks, parts } = new SentQuery(withTwoPeers(), { ack: true, probe }, "_serf_ping");

  parts.swim.states[0]?.settled({ replyBytes: 0 });

  expect(parts.packet()).toEqual([]);
  expect(acks).toContain("bar");
});

it("a direct query for other members bypasses the local responder", () => {
  let localCount = 0;
  const queries = new Queries(withTwoPeers().context, () => (localCount += 1));

  queries.send("load", undefined, { filterNodes: ["bar"] }, {}, 0);

  expect(localCount).toBe(0);
});

it("a pending TCP send is cancelled when its direct query ends", () => {
  const parts = withTwoPeers();
  let isWanted: (() => boolean) | undefined;
  Object.assign(parts.swim, {
    sendReliable: (...all: Parameters<Swim["sendReliable"]>) => (isWanted = all[4]),
  });
  const { handle } = new SentQuery(parts, { filterNodes: ["bar"] });
  parts.advance(1_000);
  expect(isWanted?.()).toBe(true);

  handle.close();

  expect(isWanted?.()).toBe(false);
});
