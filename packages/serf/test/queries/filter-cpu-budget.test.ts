import { anchorTagFilters } from "@x/support";
import { describe, expect, it } from "vitest";
import { encodeFilters } from "../../src/wire/filter-codec.ts";
import { QueryFlag, type QueryMessage } from "../../src/wire/message.ts";
import { encodeTags } from "../../src/wire/tag-codec.ts";
import { SerfParts } from "../support/serf-parts.ts";

/**
 * Builds a query that filters on the `role` tag. The members in these tests have no such tag, so
 * the tests use expressions that match the empty string.
 */
function query(id: number, expression: string, flags = 0): QueryMessage {
  return {
    kind: "query",
    lamportTime: 7n,
    id,
    address: new Uint8Array([10, 0, 0, 9]),
    port: 7_000,
    sourceNode: "asker",
    filters: encodeFilters({ tags: { role: expression } }),
    flags,
    relayFactor: 0,
    timeoutNs: 5_000_000_000n,
    name: "load",
    payload: undefined,
  };
}

const expensive = (id: number): string => `a{1000}b{1000}${id}|`;

function deliveredIds(member: SerfParts): readonly number[] {
  return member.events.flatMap((event) => (event.kind === "query" ? [event.id] : []));
}

function flooded(): SerfParts {
  const member = new SerfParts().joined("bar");
  for (let id = 0; id < 100; id += 1) member.receive(query(id, expensive(id)));
  return member;
}

describe("the CPU budget for incoming query filters", () => {
  it("allows only a few expensive filters in a burst, and reports the ignored queries", () => {
    const member = flooded();

    expect(deliveredIds(member).length).toBeGreaterThan(0);
    expect(deliveredIds(member).length).toBeLessThan(6);
    expect(JSON.stringify(member.reported("query-filter-unreadable"))).toContain("query ignored");
  });

  it("leaves enough for ordinary queries", () => {
    const member = flooded().receive(query(1_000, "^(web-[0-9]+)?$")).receive(query(1_001, "^$"));

    expect(deliveredIds(member).slice(-2)).toEqual([1_000, 1_001]);
  });

  it("does not limit repeats of the same filter", () => {
    const member = new SerfParts().joined("bar");
    for (let id = 0; id < 300; id += 1) member.receive(query(id, expensive(0)));

    expect(deliveredIds(member)).toHaveLength(300);
  });

  it("does not limit a burst of different plain words", () => {
    const member = new SerfParts().joined("bar");
    for (let id = 0; id < 600; id += 1)
      member.receive(query(id, anchorTagFilters({ role: `tenant-${id}` })["role"] ?? ""));

    expect(member.reported("query-filter-unreadable")).toEqual([]);
  });

  it("lets an ignored query run once when it is retransmitted later", () => {
    const member = flooded();
    const again = query(99, expensive(99), QueryFlag.noBroadcast);

    member.advance(1_000);
    member.receive(again).receive(again);

    expect(deliveredIds(member).filter((id) => id === 99)).toEqual([99]);
  });
});

describe("the CPU budget for computing the expected responders", () => {
  const expected = (member: SerfParts, role: string): readonly string[] =>
    member.queries.send("load", undefined, { filterTags: { role } }, {}, member.nowMs).expected;
  const cluster = (role: (index: number) => string): SerfParts => {
    const member = new SerfParts();
    for (let index = 0; index < 500; index += 1) {
      member.joined(`web-${index}`, { meta: encodeTags({ role: role(index) }, 5) });
    }
    return member;
  };

  it("is enough for an ordinary filter and a different value on each member", () => {
    const member = cluster((index) => `ip-10-0-1-${index}.eu-west-1.compute.internal`);

    expect(expected(member, String.raw`^ip-10-0-1-\d*7\.`)).toHaveLength(50);
  });

  it("is reported as exceeded for a large filter and long tag values", () => {
    const member = cluster((index) => String(index).padEnd(480, "x"));

    expect(expected(member, "y{400}|x")).toEqual([]);
    expect(JSON.stringify(member.settle().reported("query-filter-unreadable"))).toContain(
      "too expensive",
    );
  });
});
