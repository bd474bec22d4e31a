import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { EventLog, HISTORY_MS, messageOf } from "../../src/events/event-log.ts";
import type { UserEventMessage } from "../../src/wire/message.ts";

const bytes = (...values: number[]): Uint8Array => new Uint8Array(values);
const logOf = (slotCount = 512, bytesLimit = 32 * 1_048_576): EventLog =>
  new EventLog({ slotCount, bytesLimit });

function event(lamportTime: bigint, name: string, payload?: Uint8Array): UserEventMessage {
  return { kind: "user-event", lamportTime, name, payload, coalesce: false };
}

const verdicts = (log: EventLog, ...events: UserEventMessage[]): string[] =>
  events.map((one) => log.admit(one, 0).verdict);

describe("EventLog", () => {
  it.each([
    ["the same", event(5n, "ab", bytes(0x63)), "duplicate"],
    ["another payload", event(5n, "ab", bytes(0x64)), "new"],
    ["another name", event(5n, "aa", bytes(0x63)), "new"],
    ["another time", event(6n, "ab", bytes(0x63)), "new"],
    ["the same bytes, divided in another way", event(5n, "a", bytes(0x62, 0x63)), "new"],
  ])("compares time, name and payload: %s (Serf specification §9)", (_what, second, verdict) => {
    expect(verdicts(logOf(), event(5n, "ab", bytes(0x63)), second)).toEqual(["new", verdict]);
  });

  it("takes a nil payload for an empty one, as the reference compares", () => {
    expect(verdicts(logOf(), event(5n, "a"), event(5n, "a", bytes()))).toEqual([
      "new",
      "duplicate",
    ]);
  });

  it("refuses what is earlier than the minimum, which only rises (§8.5)", () => {
    const log = logOf();
    log.raiseMinimumTime(10n);
    log.raiseMinimumTime(3n);

    expect(verdicts(log, event(9n, "a"), event(10n, "a"))).toEqual(["before-minimum", "new"]);
  });

  it("remembers every event for a minute, and those of the last times for ever", () => {
    const log = logOf(4);
    const [old, last] = [event(5n, "a"), event(9_000n, "b")];
    verdicts(log, last, old);

    expect(log.forgetOld(9_001n, HISTORY_MS)).toBe(true);
    expect(verdicts(log, old, last)).toEqual(["duplicate", "duplicate"]);
    expect(log.forgetOld(9_001n, 100 * HISTORY_MS)).toBe(false);
    expect(verdicts(log, old, last, event(6n, "c"))).toEqual(["too-old", "duplicate", "new"]);
  });

  it("gives a push/pull only the last times, each in its slot of the ring (§3.3)", () => {
    const log = logOf(4);
    verdicts(log, event(2n, "old"), event(5n, "a", bytes(1)), event(6n, "b"), event(5n, "c"));

    expect(log.recentSlots(7n)).toEqual([
      undefined,
      { lamportTime: 5n, events: [{ name: "a", payload: bytes(1) }, { name: "c" }] },
      { lamportTime: 6n, events: [{ name: "b" }] },
      undefined,
    ]);
  });

  it("gives a push/pull at most 8 MiB, the newest", () => {
    const log = logOf();
    const payload = new Uint8Array(8_192 - 64 - 4);
    for (let index = 0; index < 1_100; index += 1) {
      log.admit(event(BigInt(index >> 2), String(1_000 + index), payload), 0);
    }

    const names = log
      .recentSlots(275n)
      .flatMap((slot) => slot?.events?.map(({ name }) => name) ?? []);

    expect([names.length, names.at(-1)]).toEqual([1_024, "2099"]);
  });

  it("law: gives back every event as it came", () => {
    const payloads = fc.option(fc.uint8Array(), { nil: undefined });
    fc.assert(
      fc.property(
        fc.string({ unit: "grapheme" }),
        payloads,
        fc.boolean(),
        (name, payload, coalesce) => {
          const log = logOf();
          const message = { ...event(7n, name, payload), coalesce };
          log.admit(message, 0);

          expect(log.within({ first: 7n, last: 7n }).map(messageOf)).toEqual([message]);
        },
      ),
    );
  });

  it("law: takes nothing for new twice, and keeps its limit, in any order and at any age", () => {
    const arrivals = fc.array(
      fc.tuple(fc.bigInt({ min: 0n, max: 20n }), fc.nat(2), fc.nat(HISTORY_MS)),
      { size: "medium" },
    );
    fc.assert(
      fc.property(arrivals, fc.integer({ min: 200, max: 3_000 }), (items, bytesLimit) => {
        const log = logOf(4, bytesLimit);
        const delivered = new Set<string>();
        let [clock, nowMs] = [0n, 0];
        for (const [time, name, pauseMs] of items) {
          nowMs += pauseMs;
          log.forgetOld(clock, nowMs);
          if (time >= clock) clock = time + 1n;
          const { verdict } = log.admit(event(time, String(name)), nowMs);
          if (verdict !== "too-old")
            expect(delivered.has(`${time} ${name}`)).toBe(verdict === "duplicate");
          if (verdict === "new") delivered.add(`${time} ${name}`);
          expect(log.bytes).toBeLessThanOrEqual(bytesLimit);
        }
      }),
    );
  });

  it("computes the fingerprint that other versions of our members compute", () => {
    const log = logOf();
    log.admit(event(7n, "deploy", bytes(0x76, 0x31, 0xff)), 0);

    expect(log.events[0]?.fingerprint).toMatchInlineSnapshot(`172835923309222`);
  });
});
