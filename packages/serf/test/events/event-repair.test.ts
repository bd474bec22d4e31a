import { WireError } from "@x/swim/wire";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { attempt } from "../../src/wire/message-codec.ts";
import { decodeRepairMessage, encodeRepairMessage } from "../../src/wire/repair-codec.ts";
import { SerfParts } from "../support/serf-parts.ts";

/** A member that knows `other`, and has these events, written as `time name`, since a second. */
function memberWith(
  name: string,
  other: string,
  events: readonly string[],
  minimumTime = 0n,
): SerfParts {
  const parts = new SerfParts({ options: { name } }).joined(name).joined(other);
  parts.userEvents.merge([], 1n, 0);
  parts.userEvents.raiseMinimumTime(minimumTime);
  for (const text of events) {
    const lamportTime = BigInt(text.split(" ")[0] ?? "");
    parts.receive({
      kind: "user-event",
      lamportTime,
      name: text,
      payload: undefined,
      coalesce: true,
    });
  }
  return parts.advance(1_000);
}

/** `a` gets the summary of `b`, and both answer until they are silent. @returns the kinds of these answers. */
function compare(a: SerfParts, b: SerfParts): (string | undefined)[] {
  a.intake.handle(b.userEvents.repair.summary(b.nowMs) ?? new Uint8Array(0), a.nowMs);
  const kinds: (string | undefined)[] = [];
  for (let [from, to] = [a, b]; from.swim.sent.length > 0; [from, to] = [to, from]) {
    for (const { payload } of from.swim.sent.splice(0)) {
      kinds.push(decodeRepairMessage(payload)?.kind);
      to.intake.handle(payload, to.nowMs);
    }
  }
  for (const parts of [a, b]) parts.advance(1_000);
  return kinds;
}

const had = (parts: SerfParts): string[] =>
  parts.events.flatMap((event) => (event.kind === "user" ? [event.name] : [])).toSorted();
const stream = (count: number): string[] =>
  Array.from({ length: count }, (_, index) => `${index + 1} e`);

describe("a comparison of events", () => {
  it("needs no message besides the summary if both have the same", () => {
    const events = [...stream(500), "250 other"];

    expect(
      compare(memberWith("a", "b", ["250 other", ...events]), memberWith("b", "a", events)),
    ).toEqual([]);
  });

  it("gives each side what it lacks, with the flag for coalescing", () => {
    const [a, b] = [
      memberWith("a", "b", ["1 x", "2 a"]),
      memberWith("b", "a", ["1 x", "2 b", "3 b"]),
    ];

    expect(compare(a, b)).toEqual(["inventory", "missing-events", "inventory", "missing-events"]);
    for (const parts of [a, b]) expect(had(parts)).toEqual(["1 x", "2 a", "2 b", "3 b"]);
    expect(a.events.at(-1)).toMatchObject({ name: "3 b", coalesce: true });
  });

  it("gives a new member its first event, and none from before its join", () => {
    const a = memberWith("a", "b", [], 5n);

    compare(a, memberWith("b", "a", stream(5)));

    expect(had(a)).toEqual(["5 e"]);
  });

  it("has a summary that fits beside an ack, and none after a quiet minute", () => {
    const b = memberWith("b", "a", stream(5_000));

    expect(b.userEvents.repair.summary(b.nowMs)?.length).toBeLessThan(300);
    expect(b.userEvents.repair.summary(b.nowMs + 60_000)).toBeUndefined();
  });

  it("answers only members, and a flood of inventories with a limited number of bytes", () => {
    const b = memberWith("b", "a", stream(5_000));
    const ranges = [{ first: 0n, last: 2n ** 64n - 1n }];
    const sentBytes = (from: string): number => {
      const inventory = encodeRepairMessage({
        kind: "inventory",
        from,
        ranges,
        fingerprints: [],
        isReply: false,
      });
      for (let count = 0; count < 1_000; count += 1) b.intake.handle(inventory, b.nowMs);
      return b.swim.sent.reduce((sum, { payload }) => sum + payload.length, 0);
    };

    expect(sentBytes("stranger")).toBe(0);
    expect(sentBytes("a")).toBeGreaterThan(0);
    expect(sentBytes("a")).toBeLessThan(1_048_576);
  });
});

describe("the messages of a comparison", () => {
  const ranges = [
    { first: 1n, last: 1n },
    { first: 2n, last: 2n ** 64n - 1n },
  ];
  const summary = { kind: "summary", from: "a", ranges, sums: [0, 2 ** 48 - 1] } as const;

  it("round-trip", () => {
    expect(decodeRepairMessage(encodeRepairMessage(summary))).toEqual(summary);
  });

  it("are refused if their ranges overlap", () => {
    const encoded = encodeRepairMessage({ ...summary, ranges: [...ranges, ...ranges] });

    expect(attempt(() => decodeRepairMessage(encoded))).toBeInstanceOf(WireError);
  });

  it("law: with a changed byte they make no member throw", () => {
    const b = memberWith("b", "a", stream(3));
    const messages = [
      summary,
      { kind: "inventory", from: "a", ranges, fingerprints: [1], isReply: false } as const,
    ];
    fc.assert(
      fc.property(fc.constantFrom(...messages), fc.nat(), fc.nat(255), (message, at, byte) => {
        const encoded = encodeRepairMessage(message);
        encoded[at % encoded.length] = byte;

        expect(b.advance(50).intake.handle(encoded, b.nowMs).kind).toBe("refused");
      }),
    );
  });
});
