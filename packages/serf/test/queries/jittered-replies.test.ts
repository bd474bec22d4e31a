import { describe, expect, it } from "vitest";
import { DIRECT_FLAGS } from "../../src/queries/direct-query.ts";
import { JITTERED_REPLY_LIMIT } from "../../src/jittered-replies.ts";
import { encodeFilters } from "../../src/wire/filter-codec.ts";
import { QueryFlag, type QueryMessage } from "../../src/wire/message.ts";
import { decodeSerfMessage } from "../../src/wire/message-codec.ts";
import { swimMember } from "../support/scripted-swim.ts";
import { SerfParts } from "../support/serf-parts.ts";

const REQUESTER = swimMember("asker");
const RETRANSMISSION_FLAGS = QueryFlag.ack | QueryFlag.noBroadcast;

/**
 * Creates a member in a cluster of `count` members. Its random source is fixed, so that it always
 * delays replies by almost the maximum jitter.
 */
function memberAmong(count: number): SerfParts {
  const member = new SerfParts({ environment: { random: () => 0.999 } }).joined("asker");
  for (let number = 2; number < count; number += 1) member.joined(`web-${number}`);
  return member;
}

function query(overrides: Partial<QueryMessage> = {}): QueryMessage {
  return {
    kind: "query",
    lamportTime: 7n,
    id: 42,
    address: REQUESTER.addressBytes,
    port: REQUESTER.endpoint.port,
    sourceNode: "asker",
    filters: undefined,
    flags: QueryFlag.ack,
    relayFactor: 0,
    timeoutNs: 10_000_000_000n,
    name: "load",
    payload: undefined,
    ...overrides,
  };
}

function respond(member: SerfParts): void {
  const event = member.events.at(-1);
  if (event?.kind !== "query") throw new Error("no query was delivered");
  event.respond("0.42");
}

/** Lists the acks and responses that the member has sent since the previous call. */
function sentBy({ swim }: SerfParts): string[] {
  return swim.sent.splice(0).map(({ isReliable, payload }) => {
    const message = decodeSerfMessage(payload);
    const what = message.kind === "query-response" && message.payload ? "answer" : "ack";
    return isReliable ? `${what} by TCP` : what;
  });
}

describe("replies to a query that many members receive", () => {
  it("are jittered by up to 0.2 ms per member, with the ack first", () => {
    const member = memberAmong(1_000).receive(query());
    respond(member);

    expect(sentBy(member.advance(190))).toEqual([]);
    expect(sentBy(member.advance(10))).toEqual(["ack", "answer"]);
  });

  it("are jittered even after a slow handler, since all handlers may be equally slow", () => {
    const member = memberAmong(1_000).receive(query()).advance(3_000);
    sentBy(member);

    respond(member);

    expect(sentBy(member)).toEqual([]);
    expect(sentBy(member.advance(200))).toEqual(["answer"]);
  });

  it("are jittered more with a relay factor", () => {
    const member = memberAmong(1_000).receive(query({ relayFactor: 2 }));

    expect(sentBy(member.advance(590))).toEqual([]);
    expect(sentBy(member.advance(10))).not.toEqual([]);
  });

  it("are sent well before a short timeout", () => {
    const member = memberAmong(1_000).receive(query({ timeoutNs: 100_000_000n }));
    expect(sentBy(member.advance(25))).toEqual(["ack"]);

    respond(member.advance(65));

    expect(sentBy(member.advance(3))).toEqual(["answer"]);
  });

  it.each(["leaving", "shutdown"] as const)(
    "are sent immediately when the member is %s",
    (state) => {
      const member = memberAmong(1_000).receive(query());

      member.context.state = state;
      expect(sentBy(member)).toEqual(["ack"]);
      respond(member);

      expect(sentBy(member)).toEqual(["answer"]);
      expect(sentBy(member.advance(1_000))).toEqual([]);
    },
  );

  it("are sent immediately when the jitter queue is full", () => {
    const member = memberAmong(100);

    for (let id = 0; id <= JITTERED_REPLY_LIMIT; id += 1) member.receive(query({ id }));

    expect(sentBy(member)).toHaveLength(1);
    expect(sentBy(member.advance(20))).toHaveLength(JITTERED_REPLY_LIMIT);
  });
});

describe("replies are not jittered", () => {
  it("in a small cluster", () => {
    expect(sentBy(memberAmong(64).receive(query()))).toEqual(["ack"]);
  });

  it.each([
    ["a direct query", { flags: QueryFlag.ack | DIRECT_FLAGS }],
    ["a probe of the doctor", { flags: RETRANSMISSION_FLAGS, name: "_serf_ping" }],
    ["a gossiped query that names its members", { filters: encodeFilters({ nodes: ["self"] }) }],
  ])("for %s", (_, overrides) => {
    expect(sentBy(memberAmong(1_000).receive(query(overrides)))).toEqual(["ack"]);
  });
});

describe("a query retransmission", () => {
  function repeatAfter(flags: number): readonly string[][] {
    const member = memberAmong(1_000).receive(query()).advance(4_000);
    sentBy(member);
    member.receive(query({ flags }));
    return [sentBy(member), sentBy(member.advance(200))];
  }

  it("to a few members gets an immediate reply over UDP and TCP", () => {
    expect(repeatAfter(RETRANSMISSION_FLAGS)).toEqual([["ack", "ack by TCP"], []]);
  });

  it("to many members gets a jittered reply, with a TCP copy only in the last round", () => {
    expect(repeatAfter(RETRANSMISSION_FLAGS | QueryFlag.fanOut | QueryFlag.notLast)).toEqual([
      [],
      ["ack"],
    ]);
    expect(repeatAfter(RETRANSMISSION_FLAGS | QueryFlag.fanOut)).toEqual([
      [],
      ["ack", "ack by TCP"],
    ]);
  });

  it("targets a quarter of a large cluster per round, and flags the last round", () => {
    const requester = memberAmong(1_024);
    requester.queries.send(
      "load",
      undefined,
      { ack: true, timeoutMs: 10_000 },
      {},
      requester.nowMs,
    );

    const rounds = [4_000, 2_000, 2_000].map((passedMs) => {
      const copies = requester.advance(passedMs).takeSent();
      const flags = copies.map(({ message }) => (message.kind === "query" ? message.flags : 0));
      return [copies.length, ...new Set(flags)];
    });

    const [last, earlier] = [
      RETRANSMISSION_FLAGS | QueryFlag.fanOut,
      RETRANSMISSION_FLAGS | QueryFlag.fanOut | QueryFlag.notLast,
    ];
    expect(rounds).toEqual([
      [256, earlier],
      [256, earlier],
      [256, last],
    ]);
  });
});
