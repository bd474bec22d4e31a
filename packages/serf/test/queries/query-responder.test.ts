import { describe, expect, it } from "vitest";
import type { QueryEvent } from "../../src/serf-event.ts";
import { encodeFilters } from "../../src/wire/filter-codec.ts";
import { QueryFlag, QueryResponseFlag, type QueryMessage } from "../../src/wire/message.ts";
import { SerfParts, type SerfPartsSetup } from "../support/serf-parts.ts";

function query(overrides: Partial<QueryMessage> = {}): QueryMessage {
  return {
    kind: "query",
    lamportTime: 7n,
    id: 42,
    address: new Uint8Array([10, 0, 0, 9]),
    port: 7_000,
    sourceNode: "asker",
    filters: undefined,
    flags: 0,
    relayFactor: 0,
    timeoutNs: 1_000_000_000n,
    name: "load",
    payload: undefined,
    ...overrides,
  };
}

function parts(setup: SerfPartsSetup = {}): SerfParts {
  const made = new SerfParts(setup).joined("bar");
  made.events.length = 0;
  return made;
}

function delivered(from: SerfParts): QueryEvent {
  const event = from.events.at(-1);
  if (event?.kind !== "query") throw new Error("no query was delivered");
  return event;
}

describe("QueryResponder, receiving (Serf specification §10.2)", () => {
  it("delivers a query once, rebroadcasts it, and witnesses its Lamport time", () => {
    const member = parts().receive(query()).receive(query());

    expect(member.events).toMatchObject([
      { name: "load", id: 42, lamportTime: 7n, sourceNode: "asker", timeoutMs: 1_000 },
    ]);
    expect(member.packet()).toMatchObject([{ kind: "query", id: 42 }]);
    expect(member.context.clocks.query.time).toBe(8n);
  });

  it("delivers queries with the same Lamport time and different IDs", () => {
    expect(
      parts()
        .receive(query())
        .receive(query({ id: 43 })).events,
    ).toHaveLength(2);
  });

  it("drops queries older than the buffer or the minimum time", () => {
    const member = parts({ options: { queryBufferSlots: 8 } });
    member.responder.raiseMinimumTime(95n);
    member.receive(query({ lamportTime: 100n }));
    member.context.queues.clear();

    member.receive(query({ lamportTime: 91n })).receive(query({ lamportTime: 94n }));

    expect(member.events).toHaveLength(1);
    expect(member.packet()).toEqual([]);
  });

  it("reports a query that is too old, and one whose filters it cannot apply", () => {
    const member = parts({ options: { queryBufferSlots: 8 } });

    member
      .receive(query({ lamportTime: 100n, filters: [new Uint8Array([9])] }))
      .receive(query({ lamportTime: 91n }));

    expect(member.reported("query-filter-unreadable")).toEqual([
      {
        kind: "query-filter-unreadable",
        query: "load",
        message: "query has unrecognized filter type: 9",
      },
    ]);
    expect(member.reported("message-outdated")).toEqual([
      {
        kind: "message-outdated",
        messageKind: "query",
        name: "load",
        lamportTime: 91n,
        currentTime: 101n,
      },
    ]);
  });

  it("does not rebroadcast a query with the no-broadcast flag", () => {
    const member = parts().receive(query({ flags: QueryFlag.noBroadcast }));

    expect(member.events).toHaveLength(1);
    expect(member.packet()).toEqual([]);
  });

  it.each([
    [{ nodes: ["self"] }, 1],
    [{ nodes: ["other"] }, 0],
    [{ tags: { role: "^w" } }, 1],
    [{ tags: { role: "^x" } }, 0],
    [{ tags: { absent: "" } }, 1],
    [{ tags: { absent: "." } }, 0],
    [{ tags: { role: "(" } }, 0],
    [{ nodes: ["self"], tags: { role: "b$" } }, 1],
  ])("applies the filters %o, and rebroadcasts the query regardless", (filters, deliveries) => {
    const member = parts({ options: { tags: { role: "web" } } });

    member.receive(query({ filters: encodeFilters(filters), flags: QueryFlag.ack }));

    expect(member.events).toHaveLength(deliveries);
    expect(member.packet()).toHaveLength(1);
    expect(member.takeSent()).toHaveLength(deliveries);
  });

  it("rebroadcasts a query with an empty filter, but does not deliver it", () => {
    const member = parts().receive(query({ filters: [new Uint8Array(0)] }));

    expect(member.events).toEqual([]);
    expect(member.packet()).toHaveLength(1);
  });

  it("acks immediately if an ack is requested", () => {
    const member = parts().receive(query({ flags: QueryFlag.ack }));

    expect(member.takeSent()).toEqual([
      {
        to: "asker",
        message: {
          kind: "query-response",
          lamportTime: 7n,
          id: 42,
          from: "self",
          flags: QueryResponseFlag.ack,
          payload: undefined,
        },
      },
    ]);
  });

  it("survives a query without a reply address", () => {
    const member = parts().receive(query({ flags: QueryFlag.ack, address: undefined }));

    delivered(member).respond(new Uint8Array([1]));

    expect(member.takeSent()).toEqual([]);
    expect(member.settle().reported("answer-failed")).toMatchObject([{ query: "load" }]);
  });
});

describe("QueryResponder, responding (Serf specification §10.3)", () => {
  it("addresses the response to the requester by name", () => {
    const member = parts().receive(query());

    delivered(member).respond(new Uint8Array([1, 2]));

    expect(member.takeSent()).toMatchObject([
      { to: "asker", message: { id: 42, flags: 0, payload: new Uint8Array([1, 2]) } },
    ]);
  });

  it("rejects oversized, repeated and late responses with HashiCorp Serf's messages (RPC specification §5.1)", () => {
    const member = parts().receive(query());
    const event = delivered(member);

    expect(() => event.respond(new Uint8Array(1_024))).toThrow(
      /^failed to respond to key query: response exceeds limit of 1024 bytes$/,
    );
    event.respond(new Uint8Array([1]));
    expect(() => event.respond(new Uint8Array([1]))).toThrow(
      /^failed to respond to key query: response already sent$/,
    );
    member.receive(query({ id: 43 })).advance(1_001);
    expect(() => delivered(member).respond(new Uint8Array([1]))).toThrow(
      /^failed to respond to key query: response is past the deadline$/,
    );
  });

  it("sends a response over TCP if it does not fit in a datagram", () => {
    const member = parts({ options: { queryResponseSizeLimit: 8_192 } }).receive(query());

    delivered(member).respond(new Uint8Array(5_000));

    expect(member.swim.sent.map(({ isReliable }) => isReliable)).toEqual([true]);
  });

  it("resends its replies for at most three direct retransmissions", () => {
    const again = query({ flags: QueryFlag.ack | QueryFlag.noBroadcast });
    const member = parts().receive(query({ flags: QueryFlag.ack }));
    delivered(member).respond(new Uint8Array([5]));
    member.takeSent();

    const repeats = Array.from({ length: 5 }, () => member.receive(again).takeSent().length);

    // Each resend is four messages: the ack and the response, over both UDP and TCP.
    expect(repeats).toEqual([4, 4, 4, 0, 0]);
    expect(member.events).toHaveLength(1);
  });

  it("does not resend replies for a gossiped duplicate or after the deadline", () => {
    const member = parts().receive(query({ flags: QueryFlag.ack }));
    member.takeSent();

    expect(member.receive(query({ flags: QueryFlag.ack })).takeSent()).toEqual([]);
    member.advance(1_001).receive(query({ flags: QueryFlag.ack | QueryFlag.noBroadcast }));

    expect(member.takeSent()).toEqual([]);
  });

  it("resends replies only to the original requester", () => {
    const member = parts().receive(query({ flags: QueryFlag.ack }));
    member.takeSent();

    member.receive(
      query({
        flags: QueryFlag.ack | QueryFlag.noBroadcast,
        address: new Uint8Array([6, 6, 6, 6]),
        sourceNode: "evil",
      }),
    );

    expect(new Set(member.takeSent().map(({ to }) => to))).toEqual(new Set(["asker"]));
  });

  it("limits the number of cached replies", () => {
    const member = parts({ options: { recentAnswerLimit: 2 } });
    const receiveQuery = (id: number, flags: number): SerfParts =>
      member.receive(query({ id, flags }));
    for (const id of [1, 2, 3]) receiveQuery(id, QueryFlag.ack);
    member.takeSent();

    const repeats = [1, 2, 3].map(
      (id) => receiveQuery(id, QueryFlag.ack | QueryFlag.noBroadcast).takeSent().length,
    );

    expect(repeats).toEqual([0, 2, 2]);
  });
});

describe("QueryResponder, relays (Serf specification §10.4)", () => {
  it("sends the requested number of relayed copies, through alive members that support relaying", () => {
    const member = parts();
    for (const name of ["a", "b", "c"]) member.joined(name);
    member.joined("dead").departed("dead");
    member.joined("old", {
      versions: { ...member.swim.localMember.versions, protocolMax: 4 },
    });

    member.receive(query({ flags: QueryFlag.ack, relayFactor: 2 }));

    const [direct, ...relays] = member.takeSent();
    expect(direct?.to).toBe("asker");
    expect(relays).toHaveLength(2);
    for (const { to, message } of relays) {
      expect(["a", "b", "c", "bar"]).toContain(to);
      expect(message).toMatchObject({ kind: "relay", node: "asker", port: 7_000 });
    }
  });

  it("does not relay if the cluster is too small", () => {
    const member = parts().receive(query({ flags: QueryFlag.ack, relayFactor: 3 }));
    expect(member.takeSent()).toHaveLength(1);
  });
});
