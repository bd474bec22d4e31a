import type { Swim } from "@x/swim";
import { describe, expect, it } from "vitest";
import { MAX_HOLD_MS } from "../../src/core/first-sync-barrier.ts";
import { SerfError } from "../../src/errors.ts";
import type { QueryParameters } from "../../src/queries/query-parameters.ts";
import { Queries, type QueryEnd, type QueryHandle } from "../../src/queries/query-sender.ts";
import { ERROR_EXTENSION_TYPE } from "../../src/wire/error-response-marker.ts";
import { encodeFilters } from "../../src/wire/filter-codec.ts";
import { QueryFlag, QueryResponseFlag } from "../../src/wire/message.ts";
import { SerfParts, type SerfPartsSetup } from "../support/serf-parts.ts";

class Question {
  readonly parts: SerfParts;
  readonly acks: string[] = [];
  readonly answers: string[] = [];
  readonly ends: QueryEnd[] = [];
  readonly handle: QueryHandle;

  constructor(parts: SerfParts, parameters: QueryParameters = {}, name: string = "load") {
    this.parts = parts;
    this.handle = parts.queries.ask(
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

function fits(ask: () => unknown): boolean {
  try {
    ask();
    return true;
  } catch (error) {
    if (error instanceof SerfError && error.code === "query-too-large") return false;
    throw error;
  }
}

function three(setup: SerfPartsSetup = {}): SerfParts {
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

  it("queues the query, delivers it to itself, and moves the clock", () => {
    const parts = three();
    parts.events.length = 0;

    const question = new Question(parts);

    expect(parts.settle().story()).toEqual(["query load"]);
    expect(parts.packet()).toMatchObject([{ kind: "query", name: "load", sourceNode: "self" }]);
    expect(question.handle.lamportTime).toBe(1n);
    expect(parts.context.clocks.query.time).toBe(2n);
  });

  it("caps the timeout at the maximum of the wire format", () => {
    const parts = three();

    new Question(parts, { timeoutMs: Number.MAX_SAFE_INTEGER });

    expect(parts.packet()).toMatchObject([{ kind: "query", timeoutNs: 2n ** 63n - 1n }]);
  });

  it("generates IDs below 2^31", () => {
    const parts = three({ environment: { random: () => 0.999_999_999_9 } });
    expect(new Question(parts).handle.id).toBeLessThan(2 ** 31);
  });

  it("rejects an oversized query, and accepts it with a higher limit", () => {
    const ask = (parts: SerfParts, bytes: number): void => {
      parts.queries.ask("n", new Uint8Array(bytes), {}, {}, 0);
    };
    expect(() => ask(three(), 1_024)).toThrow("query exceeds limit of 1024 bytes");
    expect(() => ask(three({ options: { querySizeLimit: 4_096 } }), 1_100)).not.toThrow();
    expect(() => ask(three({ options: { querySizeLimit: 4_096 } }), 1_400)).toThrow(
      "does not fit into a packet",
    );
  });

  it("is not supported below version 4", () => {
    const parts = three({ options: { protocolVersion: 3 } });
    expect(() => new Question(parts)).toThrow(
      new SerfError("query-unsupported", "Feature not supported"),
    );
  });

  it("limits the number of running queries", () => {
    const parts = three({ options: { outstandingQueryLimit: 2 } });
    const first = new Question(parts);
    new Question(parts);
    const third = (): unknown => new Question(parts);
    expect(third).toThrow("2 queries are waiting for responses");
    expect(third).toThrow(expect.objectContaining({ code: "query-limit" }));

    first.handle.close();

    expect(() => new Question(parts)).not.toThrow();
  });

  it.each([
    [{ timeoutMs: -1 }, "timeoutMs must be a positive number of milliseconds, got -1"],
    [{ timeoutMs: Infinity }, "timeoutMs must be a positive number of milliseconds, got Infinity"],
    [{ relayFactor: 256 }, "relayFactor must be an integer from 0 to 255, got 256"],
    [{ relayFactor: -1 }, "relayFactor must be an integer from 0 to 255, got -1"],
    [{ relayFactor: 1.5 }, "relayFactor must be an integer from 0 to 255, got 1.5"],
  ])("rejects %o", (parameters, message) => {
    const ask = (): unknown => new Question(three(), parameters);

    expect(ask).toThrow(RangeError);
    expect(ask).toThrow(message);
  });

  it("encodes the filters, flags and reply address, and copies the payload", () => {
    const parts = three({ environment: { random: () => 0.5 } });
    const payload = new Uint8Array([1, 2]);
    const filters = { filterNodes: ["bar"], filterTags: { role: "^" } };

    parts.queries.ask("load", payload, { ...filters, relayFactor: 255, ack: true }, {}, 0);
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
    expect(parts.queries.ask("load", undefined, { filterNodes: [] }, {}, 0).expected).toEqual([
      "self",
      "bar",
      "baz",
    ]);
  });

  it("enforces querySizeLimit exactly", () => {
    const lengthOf = (bytes: number): number => {
      const parts = three();
      parts.queries.ask("n", new Uint8Array(bytes), {}, {}, 0);
      return parts.context.queues.take(0, 65_535)[0]?.length ?? 0;
    };
    const limit = lengthOf(500);
    const ask = (querySizeLimit: number): unknown =>
      three({ options: { querySizeLimit } }).queries.ask("n", new Uint8Array(500), {}, {}, 0);

    expect(() => ask(limit)).not.toThrow();
    expect(() => ask(limit - 1)).toThrow(SerfError);
    expect(() => ask(limit - 1)).toThrow(`query exceeds limit of ${limit - 1} bytes`);
  });

  it("enforces the packet size limit exactly", () => {
    const ask = (bytes: number): unknown =>
      three({ options: { querySizeLimit: 4_096 } }).queries.ask(
        "n",
        new Uint8Array(bytes),
        {},
        {},
        0,
      );
    let most = 1_000;
    while (fits(() => ask(most + 1))) most += 1;
    const parts = three({ options: { querySizeLimit: 4_096 } });

    parts.queries.ask("n", new Uint8Array(most), {}, {}, 0);

    expect(parts.context.queues.take(0, 65_535)[0]?.length).toBe(
      parts.context.queues.payloadBytesLimit,
    );
  });

  it("is an error after shutdown", () => {
    const parts = three();
    parts.context.state = "shutdown";

    expect(() => new Question(parts)).toThrow(
      new SerfError("not-alive", "cannot send a query after shutdown: start a new member"),
    );
  });
});

describe("Queries, collecting (Serf specification §10.5)", () => {
  it("delivers each member's ack and response once", () => {
    const question = new Question(three(), { ack: true, endEarly: false });

    for (let copy = 0; copy < 2; copy += 1) {
      question.respond("bar", "ack");
      question.respond("bar", "answer");
    }

    expect(question.acks).toEqual(["bar"]);
    expect(question.answers).toEqual(["bar"]);
    expect(question.parts.reported("response-dropped")).toMatchObject([
      { from: "bar", reason: "duplicate-ack" },
      { from: "bar", reason: "duplicate-response" },
    ]);
  });

  it("works without listener callbacks", () => {
    const parts = three();
    const handle = parts.queries.ask("load", undefined, { ack: true, filterNodes: ["bar"] }, {}, 0);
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
    const question = new Question(three(), { timeoutMs: 1_000 });
    const { id, lamportTime } = question.handle;
    const answer = (from: string, nowMs: number): void =>
      question.parts.queries.handleResponse(
        { kind: "query-response", lamportTime, id, from, flags: 0, payload: undefined },
        nowMs,
      );

    answer("bar", question.handle.deadlineMs);
    answer("baz", question.handle.deadlineMs + 1);

    expect(question.answers).toEqual(["bar"]);
    expect(question.ends).toEqual(["deadline"]);
  });

  it("ends once, when closed or when the member shuts down", () => {
    const closed = new Question(three());
    closed.handle.close();
    closed.handle.close();
    const open = new Question(three());
    open.parts.queries.endAll();

    expect(closed.ends).toEqual(["closed"]);
    expect(open.ends).toEqual(["shut-down"]);
    expect(open.parts.queries.outstandingCount).toBe(0);
  });

  it("drops unrequested acks, and responses with another ID", () => {
    const question = new Question(three(), {}, "serf.version");

    question.respond("bar", "ack");
    question.respond("bar", "answer", question.handle.id + 1);

    expect(question.acks).toEqual([]);
    expect(question.answers).toEqual([]);
    expect(question.parts.reported("response-dropped")).toMatchObject([
      { reason: "ack-unwanted" },
      { reason: "unknown-query" },
    ]);
  });

  it("requests acks on the wire, and hides them from a caller that wants none", () => {
    const question = new Question(three(), { filterNodes: ["bar", "baz"] });
    const flags = QueryFlag.ack | QueryFlag.noBroadcast | QueryFlag.direct;
    expect(question.parts.takeSent()[0]).toMatchObject({ message: { flags } });

    question.respond("bar", "ack");
    question.respond("bar", "ack");
    expect(question.handle.missing()).toEqual(["bar", "baz"]);
    question.respond("bar", "answer");
    question.respond("baz", "answer");

    expect([question.acks, question.ends]).toEqual([[], ["all-answered"]]);
    expect(question.parts.reported("response-dropped")).toEqual([]);
  });

  it("requests no hidden acks during a burst of queries, or if retransmission is off", () => {
    const requestsAcks = (parts: SerfParts, ack = false): boolean => {
      new Question(parts, { filterNodes: ["bar"], ack });
      const message = parts.takeSent()[0]?.message;
      return message?.kind === "query" && (message.flags & QueryFlag.ack) !== 0;
    };
    const parts = three();

    expect(Array.from({ length: 65 }, () => requestsAcks(parts)).indexOf(false)).toBe(64);
    expect(requestsAcks(parts, true)).toBe(true);
    expect(requestsAcks(three({ options: { reaskMemberLimit: 0 } }))).toBe(false);
  });

  it("requests a lost ack with a copy that a restarted member filters out", () => {
    const question = new Question(three(), { ack: true, timeoutMs: 1_000 });
    question.respond("bar", "answer");
    const flags = QueryFlag.ack | QueryFlag.noBroadcast;

    expect(question.parts.advance(400).takeSent()).toMatchObject([
      { to: "bar", message: { flags, filters: encodeFilters({ nodes: ["self"] }) } },
      { to: "baz", message: { flags, filters: undefined } },
    ]);
  });

  it("ends at the deadline, and ignores later responses", () => {
    const question = new Question(three(), { timeoutMs: 1_000 });
    question.parts.advance(999);
    question.respond("bar", "answer");
    expect(question.ends).toEqual([]);

    question.parts.advance(1);
    question.respond("baz", "answer");

    expect(question.ends).toEqual(["deadline"]);
    expect(question.answers).toEqual(["bar"]);
    expect(question.parts.queries.outstandingCount).toBe(0);
  });

  it("distinguishes two queries with the same Lamport time", () => {
    const parts = three();
    const first = new Question(parts, { timeoutMs: 1_000, filterNodes: ["bar", "baz"] });
    const second = new Question(parts, { timeoutMs: 2_000, filterNodes: ["bar", "baz"] });
    expect(second.handle.lamportTime).toBe(first.handle.lamportTime);

    second.respond("bar", "answer");
    parts.advance(1_000);
    second.respond("baz", "answer");

    expect(first.answers).toEqual([]);
    expect(second.answers).toEqual(["bar", "baz"]);
  });

  it("drops responses beyond answerBytesLimit without ending the query", () => {
    const question = new Question(three({ options: { answerBytesLimit: 1_000 } }));

    question.respond("bar", "answer", question.handle.id, new Uint8Array(997));
    question.respond("baz", "answer", question.handle.id, new Uint8Array(1));
    expect(question.answers).toEqual(["bar"]);
    expect(question.parts.reported("response-dropped")).toMatchObject([
      { from: "baz", reason: "limit-reached" },
    ]);

    expect(question.handle.missing()).toContain("baz");
    expect(question.ends).toEqual([]);
  });

  it("limits responses from forged names", () => {
    const question = new Question(three(), { endEarly: false });

    for (let index = 0; index < 1_000; index += 1) question.respond(`forged${index}`, "answer");

    expect(question.answers).toHaveLength(2 * 3 + 32);
    expect(question.parts.reported("response-dropped")[0]).toMatchObject({
      from: "forged38",
      reason: "limit-reached",
    });
  });
});

describe("Queries, expected responders", () => {
  it("expects alive members that pass the filters", () => {
    const parts = three().joined("gone").departed("gone");
    const tagged = { meta: new Uint8Array([0x77, 0x65, 0x62]) };
    parts.joined("web", tagged);

    expect(new Question(parts).handle.expected).toEqual(["self", "bar", "baz", "web"]);
    const named = new Question(parts, { filterNodes: ["bar", "gone", "unknown"] });
    expect(named.handle.expected).toEqual(["bar"]);
    const byTag = new Question(parts, { filterTags: { role: "^w" } });
    expect(byTag.handle.expected).toEqual(["web"]);
  });

  it("expects leaving members, but not the local member in a name conflict vote", () => {
    const parts = three().leaveIntent("bar", 5n);

    expect(new Question(parts).handle.expected).toEqual(["self", "bar", "baz"]);
    expect(new Question(parts, {}, "_serf_conflict").handle.expected).toEqual(["bar", "baz"]);
  });

  it("does not count replies from unexpected members towards completion", () => {
    const both = ["bar", "baz"];
    const question = new Question(three(), { ack: true, filterNodes: both });

    for (const from of ["bar", "forged"]) {
      question.respond(from, "ack");
      question.respond(from, "answer");
    }
    question.respond("baz", "answer");
    expect(question.ends).toEqual([]);
    question.respond("baz", "ack");

    expect(question.ends).toEqual(["all-answered"]);
  });

  it("ends as soon as all expected members have acked and responded", () => {
    const question = new Question(three(), { ack: true, filterNodes: ["bar", "baz"] });

    question.respond("bar", "ack");
    question.respond("bar", "answer");
    question.respond("baz", "answer");
    expect(question.handle.missing()).toEqual(["baz"]);
    expect(question.ends).toEqual([]);
    question.respond("baz", "ack");

    expect(question.ends).toEqual(["all-answered"]);
    expect(question.handle.missing()).toEqual([]);
  });

  it("ends a ping when all members have acked, since a ping has no response", () => {
    const question = new Question(
      three(),
      { ack: true, filterNodes: ["bar", "baz"] },
      "_serf_ping",
    );

    question.respond("bar", "ack");
    question.respond("baz", "ack");

    expect(question.ends).toEqual(["all-answered"]);
  });

  it("waits for the deadline if endEarly is false or no known member matches", () => {
    const patient = new Question(three(), { filterNodes: ["bar"], endEarly: false });
    patient.respond("bar", "answer");
    const unknown = new Question(three(), { filterNodes: ["unknown"] });
    unknown.respond("unknown", "answer");

    expect(patient.ends).toEqual([]);
    expect(unknown.ends).toEqual([]);
    expect(unknown.answers).toEqual(["unknown"]);
  });

  it("retransmits directly to silent members, with the no-broadcast flag", () => {
    const question = new Question(three(), { ack: true, timeoutMs: 1_000 });
    question.respond("bar", "ack");
    question.respond("bar", "answer");
    question.parts.takeSent();

    question.parts.advance(400);

    expect(question.parts.takeSent()).toMatchObject([
      {
        to: "baz",
        message: {
          kind: "query",
          id: question.handle.id,
          lamportTime: question.handle.lamportTime,
          flags: QueryFlag.ack | QueryFlag.noBroadcast,
        },
      },
    ]);
    question.parts.advance(200);
    expect(question.parts.takeSent()).toHaveLength(1);
    question.parts.advance(200);
    expect(question.parts.takeSent()).toHaveLength(1);
    question.parts.advance(199);
    expect(question.parts.takeSent()).toHaveLength(0);
  });

  it("retransmits last to members that have acked, without requesting another ack", () => {
    const parts = three({ options: { reaskMemberLimit: 2 } }).joined("silent");
    const question = new Question(parts, { ack: true, timeoutMs: 1_000 });
    question.respond("bar", "ack");
    question.respond("baz", "ack");
    parts.takeSent();

    expect(parts.advance(400).takeSent()).toMatchObject([
      { to: "silent", message: { flags: QueryFlag.ack | QueryFlag.noBroadcast } },
      { to: "bar", message: { flags: QueryFlag.noBroadcast } },
    ]);
  });

  it("does not retransmit to departed members, and reports the number of targets", () => {
    const parts = three().joined("gone").joined("erased");
    new Question(parts, { ack: true, timeoutMs: 1_000 });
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
    const asked = { ack: true, timeoutMs: 1_000, filterNodes: ["bar"], endEarly: false };
    const question = new Question(three(), asked);
    question.respond("bar", "ack");
    question.respond("bar", "answer");

    question.parts.advance(999);

    expect(question.parts.reported("query-reasked")).toEqual([]);
  });

  it("retransmits to all silent members if at most eight are expected or half have responded", () => {
    const asked = (memberCount: number, answers: number): number => {
      const names = Array.from({ length: memberCount }, (_, index) => `m${index}`);
      const parts = new SerfParts();
      for (const name of names) parts.joined(name);
      // The relay factor forces gossip even for a query that names only a few members.
      const question = new Question(parts, {
        timeoutMs: 1_000,
        filterNodes: names,
        relayFactor: 1,
      });
      for (const name of names.slice(0, answers)) question.respond(name, "answer");
      return parts.advance(400).takeSent().length;
    };

    expect([asked(8, 0), asked(9, 0), asked(10, 4), asked(10, 5)]).toEqual([8, 4, 4, 5]);
  });

  it("retransmits only to a sample if most members may have no handler, unless acks were requested", () => {
    const asked = (parameters: QueryParameters, answers: number): number => {
      const parts = new SerfParts();
      for (let index = 0; index < 20; index += 1) parts.joined(`m${index}`);
      const question = new Question(parts, { timeoutMs: 1_000, ...parameters });
      for (let index = 0; index < answers; index += 1) question.respond(`m${index}`, "answer");
      parts.takeSent();
      return parts.advance(400).takeSent().length;
    };

    expect([asked({}, 5), asked({}, 15), asked({ ack: true }, 0)]).toEqual([4, 5, 20]);
  });

  it("retransmits to all silent members once a sampled member responds", () => {
    const parts = new SerfParts();
    for (let index = 0; index < 20; index += 1) parts.joined(`m${index}`);
    const question = new Question(parts, { timeoutMs: 1_000 });
    parts.takeSent();
    const [first] = parts.advance(400).swim.sent.splice(0);
    const whileSilent = parts.advance(200).takeSent().length;

    question.respond(first?.recipient.name ?? "", "answer");

    expect([whileSilent, parts.advance(200).takeSent().length]).toEqual([4, 19]);
  });

  it("retransmits a key operation to all silent members", () => {
    const parts = new SerfParts();
    for (let index = 0; index < 20; index += 1) parts.joined(`m${index}`);
    parts.queries.ask("_serf_list-keys", undefined, { timeoutMs: 1_000 }, {}, parts.nowMs);
    parts.takeSent();

    expect(parts.advance(400).takeSent()).toHaveLength(20);
  });

  it("retransmits to at most reaskMemberLimit members, and to none if it is 0", () => {
    const asked = (reaskMemberLimit: number): number => {
      const parts = three({ options: { reaskMemberLimit } }).joined("x").joined("y");
      new Question(parts, { timeoutMs: 1_000 });
      parts.takeSent();
      return parts.advance(500).takeSent().length;
    };

    expect([asked(2), asked(0), asked(64)]).toEqual([2, 0, 4]);
  });
});

it("copies a query's payload, so the caller may reuse its Buffer", () => {
  const parts = three();
  const payload = Buffer.from([1]);
  const listener = { handleAck() {}, handleResponse() {}, handleEnd() {} };

  parts.queries.ask("load", payload, {}, listener, parts.nowMs);
  payload[0] = 2;

  expect(parts.settle().events.at(-1)).toMatchObject({ kind: "query", payload: Uint8Array.of(1) });
});

describe("a query before the first sync", () => {
  function newcomer(): SerfParts {
    const parts = new SerfParts().advance(10_000);
    parts.context.firstSync.expectJoin(parts.nowMs);
    return parts;
  }

  function meet(parts: SerfParts): SerfParts {
    parts.joined("bar").context.clocks.query.increment();
    parts.context.firstSync.markSynced(parts.nowMs);
    return parts.settle();
  }

  const isAsked = (parts: SerfParts): boolean => parts.settle().story().includes("query load");

  it("is sent after the sync, with the cluster's Lamport time and the remaining timeout", () => {
    const { handle, parts } = new Question(newcomer(), { timeoutMs: 1_000, ack: true });

    meet(parts.advance(300));

    expect([handle.lamportTime, handle.expected]).toEqual([2n, ["self", "bar"]]);
    expect(parts.packet()).toMatchObject([{ timeoutNs: 700_000_000n, flags: QueryFlag.ack }]);
  });

  it.each([
    { timeoutMs: 1_000, heldMs: 500 },
    { timeoutMs: 60_000, heldMs: MAX_HOLD_MS },
  ])("waits for half of its timeout, and 5 s at most: %j", ({ heldMs, timeoutMs }) => {
    const { parts } = new Question(newcomer(), { timeoutMs });

    expect([heldMs - 1, 1].map((ms) => isAsked(parts.advance(ms)))).toEqual([false, true]);
  });

  it("is not held if it is internal or the initial 5 s have passed", () => {
    const late = new Question(newcomer().advance(MAX_HOLD_MS));
    const internal = new Question(newcomer(), {}, "_serf_ping");

    expect([isAsked(late.parts), internal.handle.expected]).toEqual([true, ["self"]]);
  });

  it("is not sent if it was closed or its deadline has passed", () => {
    const [closed, late] = [new Question(newcomer()), new Question(newcomer())];

    closed.handle.close();
    late.parts.context.nowMs = late.handle.deadlineMs;

    expect([closed, late].map(({ parts }) => isAsked(meet(parts)))).toEqual([false, false]);
  });

  it("is sent directly if its target is known after the sync, and gossiped otherwise", () => {
    const [known, unknown] = ["bar", "baz"].map((name) =>
      meet(new Question(newcomer(), { filterNodes: [name], ack: true }).parts),
    );

    expect(known?.takeSent()).toMatchObject([{ to: "bar", message: { serial: { number: 1 } } }]);
    expect(unknown?.packet()).toMatchObject([{ flags: QueryFlag.ack }]);
  });

  it("ends with a report if it must be gossiped but is too large", () => {
    const parts = newcomer();
    const ends: QueryEnd[] = [];
    const listener = { handleEnd: (reason: QueryEnd) => ends.push(reason) };
    parts.queries.ask(
      "load",
      new Uint8Array(5_000),
      { filterNodes: ["baz"] },
      listener,
      parts.nowMs,
    );

    meet(parts);

    expect(parts.reported("broadcast-too-large")).toMatchObject([{ queue: "query" }]);
    expect(ends).toEqual(["closed"]);
  });
});

it.each([
  { wantsFailures: false, answers: [], dropped: [{ reason: "failure-unwanted" }] },
  { wantsFailures: true, answers: ["bar"], dropped: [] },
])("a handler error counts as a response only with wantsFailures: %j", (row) => {
  const question = new Question(three(), { ack: true, wantsFailures: row.wantsFailures });
  const json = Buffer.from('{"name":"Error"}');
  const failure = Uint8Array.of(0xc7, json.length, ERROR_EXTENSION_TYPE, ...json);

  for (const kind of ["ack", "answer"] as const) question.respond("bar", kind, undefined, failure);

  expect([question.acks, question.answers]).toEqual([["bar"], row.answers]);
  expect(question.parts.reported("response-dropped")).toMatchObject(row.dropped);
});

it("measures acks and responses, delivers a missing payload as empty, and leaks no timer", () => {
  const measured: unknown[] = [];
  const parts = three({ environment: { measure: (name) => void measured.push(name) } });
  const payloads: Uint8Array[] = [];
  const listener = { handleResponse: (_: string, payload: Uint8Array) => payloads.push(payload) };
  const timerCount = parts.context.timers.size;
  const asked = parts.queries.ask(
    "load",
    undefined,
    { ack: true, filterNodes: ["bar", "baz"] },
    listener,
    0,
  );
  const { id, lamportTime } = asked;
  const message = { kind: "query-response", id, lamportTime, payload: undefined } as const;
  const { ack, direct } = QueryResponseFlag;
  measured.length = 0;

  parts.queries.handleResponse({ ...message, from: "bar", flags: direct | ack }, 0);
  parts.queries.handleResponse({ ...message, from: "bar", flags: direct }, 0);
  parts.queries.handleResponse(
    { ...message, from: "baz", flags: direct, payload: Uint8Array.of(7) },
    0,
  );
  asked.close();

  expect(measured).toEqual(["query-ack", "query-response", "query-response"]);
  expect(payloads).toEqual([new Uint8Array(0), Uint8Array.of(7)]);
  expect(parts.context.timers.size).toBe(timerCount);
});

it("assigns consecutive query IDs, and sequence numbers only to direct queries", () => {
  const parts = three({ environment: { random: () => 0.5 } });

  const ids = [{}, { filterNodes: ["bar"] }].map((one) => new Question(parts, one).handle.id);

  expect(ids).toEqual([2 ** 30, 2 ** 30 + 1]);
  expect(parts.takeSent()).toMatchObject([{ message: { serial: { number: 1 } } }]);
});

it("a direct query may exceed a packet, and runs locally only if it names the sender", () => {
  const stories = [["bar"], ["bar", "self"]].map((filterNodes) => {
    const parts = three();
    parts.events.length = 0;
    parts.queries.ask("load", new Uint8Array(5_000), { filterNodes }, {}, 0);
    return parts.settle().story();
  });

  expect(stories).toEqual([[], ["query load"]]);
});

it("a direct query completes when its targets have failed", () => {
  const question = new Question(three(), { filterNodes: ["bar"] });

  question.parts.departed("bar").advance(1_000);

  expect(question.ends).toEqual(["all-answered"]);
});

it("a probe is not gossiped, and its handshake counts as an ack", () => {
  const probe = { path: "handshake", names: ["bar"] } as const;
  const { acks, parts } = new Question(three(), { ack: true, probe }, "_serf_ping");

  parts.swim.states[0]?.settled({ replyBytes: 0 });

  expect(parts.packet()).toEqual([]);
  expect(acks).toContain("bar");
});

it("a direct query for other members bypasses the local responder", () => {
  let localCount = 0;
  const queries = new Queries(three().context, () => (localCount += 1));

  queries.ask("load", undefined, { filterNodes: ["bar"] }, {}, 0);

  expect(localCount).toBe(0);
});

it("a pending TCP send is cancelled when its direct query ends", () => {
  const parts = three();
  let isWanted: (() => boolean) | undefined;
  Object.assign(parts.swim, {
    sendReliable: (...all: Parameters<Swim["sendReliable"]>) => (isWanted = all[4]),
  });
  const { handle } = new Question(parts, { filterNodes: ["bar"] });
  parts.advance(1_000);
  expect(isWanted?.()).toBe(true);

  handle.close();

  expect(isWanted?.()).toBe(false);
});
