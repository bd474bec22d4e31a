import { describe, expect, it } from "vitest";
import type { QueryParameters } from "../../src/queries/query-parameters.ts";
import { SerfParts } from "../support/serf-parts.ts";

describe("a query filtered to a few member names", () => {
  it("is sent directly to each target in one datagram, and is not gossiped", () => {
    const parts = new SerfParts().joined("bar").joined("baz").joined("bystander");

    parts.queries.send("load", undefined, { filterNodes: ["bar", "baz", "bar"] }, {}, 0);

    expect(parts.takeSent().map(({ to }) => to)).toEqual(["bar", "baz"]);
    expect(parts.packet()).toEqual([]);
  });

  it.each<[string, QueryParameters]>([
    ["a member that the sender does not know", { filterNodes: ["bar", "unknown"] }],
    ["a member that the sender lists as failed", { filterNodes: ["gone"] }],
    ["relays", { filterNodes: ["bar"], relayFactor: 1 }],
  ])("is gossiped if it involves %s", (_, parameters) => {
    const parts = new SerfParts().joined("bar").joined("gone").departed("gone");

    parts.queries.send("load", undefined, parameters, {}, 0);

    expect(parts.packet()).toMatchObject([{ kind: "query" }]);
  });

  it("stays direct beside a failed target, which is also tried through a relay", () => {
    const parts = new SerfParts().joined("bar").joined("gone").departed("gone");

    parts.queries.send("load", undefined, { filterNodes: ["bar", "gone"] }, {}, 0);

    expect(parts.takeSent().map(({ to, message }) => `${message.kind} ${to}`)).toEqual([
      "query bar",
      "query gone",
      "relay bar",
    ]);
    expect(parts.packet()).toEqual([]);
  });

  it("ends early when its target fails", () => {
    const parts = new SerfParts().joined("bar");
    let isEnded = false;
    const listener = { handleEnd: () => (isEnded = true) };
    parts.queries.send("load", undefined, { filterNodes: ["bar"], timeoutMs: 60_000 }, listener, 0);

    parts.advance(5_000).departed("bar").advance(1_000);

    expect(isEnded).toBe(true);
  });

  it("to a HashiCorp Serf member advances the query clock only a few times per minute", () => {
    const parts = new SerfParts().joined("bar");
    const before = parts.context.clocks.query.time;

    for (let call = 0; call < 600; call += 1) {
      const query = parts.queries.send(
        "load",
        undefined,
        { filterNodes: ["bar"] },
        {},
        parts.nowMs,
      );
      const { lamportTime, id } = query;
      const response = { lamportTime, id, from: "bar", flags: 0, payload: undefined };
      parts.receive({ kind: "query-response", ...response }).advance(100);
    }

    expect(parts.context.clocks.query.time - before).toBeGreaterThan(0n);
    expect(parts.context.clocks.query.time - before).toBeLessThan(10n);
  });
});
