import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { HISTORY_MS, loggedEvent, messageOf } from "../../src/events/event-log.ts";
import type { UserEventMessage } from "../../src/wire/message.ts";
import { SerfParts } from "../support/serf-parts.ts";

function event(lamportTime: bigint, name: string, payload?: Uint8Array): UserEventMessage {
  return { kind: "user-event", lamportTime, name, payload, coalesce: false };
}

function delivered(parts: SerfParts): readonly string[] {
  return parts.story().filter((line) => line.startsWith("user"));
}

describe("the log of events", () => {
  it.each([
    ["the same", event(1n, "ab", Uint8Array.of(0x63)), 1],
    ["another payload", event(1n, "ab", Uint8Array.of(0x64)), 2],
    ["another name", event(1n, "ba", Uint8Array.of(0x63)), 2],
    ["another time", event(2n, "ab", Uint8Array.of(0x63)), 2],
    ["the same bytes, divided in another way", event(1n, "a", Uint8Array.of(0x62, 0x63)), 2],
  ])(
    "compares plain events by time, name and payload: %s (Serf specification §9)",
    (_, other, count) => {
      const parts = new SerfParts().receive(event(1n, "ab", Uint8Array.of(0x63))).receive(other);

      expect(delivered(parts)).toHaveLength(count);
    },
  );

  it("takes a nil payload for an empty one, as the reference compares", () => {
    const parts = new SerfParts()
      .receive(event(1n, "a"))
      .receive(event(1n, "a", new Uint8Array(0)));

    expect(delivered(parts)).toEqual(["user a"]);
  });

  it("remembers every event for a minute, and those of the last times for ever", () => {
    const parts = new SerfParts({ options: { eventBufferSlots: 2 } }).joined("bar");
    const names = (): string[] => parts.userEvents.log.events.map(({ name }) => name);
    parts.receive(event(1n, "a")).receive(event(2n, "b")).receive(event(3n, "c"));

    parts.advance(HISTORY_MS);
    expect(names()).toEqual(["a", "b", "c"]);
    parts.advance(100 * HISTORY_MS);
    expect(names()).toEqual(["b", "c"]);
    expect(parts.context.timers.nextDueMs).toBe(Infinity);
  });

  it("law: gives back every event as it came", () => {
    const payloads = fc.option(fc.uint8Array(), { nil: undefined });
    fc.assert(
      fc.property(
        fc.string({ unit: "grapheme" }),
        payloads,
        fc.boolean(),
        (name, payload, coalesce) => {
          const message = { ...event(7n, name, payload), coalesce, serial: { run: 5, number: 3 } };

          expect(messageOf(loggedEvent(message, 0))).toEqual(message);
        },
      ),
    );
  });

  it("law: delivers nothing twice, and keeps its limit, in any order, at any age, with and without serials", () => {
    const arrivals = fc.array(fc.tuple(fc.integer({ min: 1, max: 20 }), fc.nat(HISTORY_MS)), {
      size: "medium",
    });
    const limits = fc.integer({ min: 200, max: 3_000 });
    fc.assert(
      fc.property(arrivals, limits, fc.boolean(), (items, eventBufferBytesLimit, hasSerials) => {
        const parts = new SerfParts({ options: { eventBufferBytesLimit, eventBufferSlots: 4 } });
        parts.joined("bar");
        for (const [number, pauseMs] of items) {
          const serial = hasSerials ? { run: 5, number } : undefined;
          parts.advance(pauseMs).receive({ ...event(BigInt(number), `e${number}`), serial });
          expect(parts.userEvents.log.bytes).toBeLessThanOrEqual(eventBufferBytesLimit);
        }

        expect(new Set(delivered(parts)).size).toBe(delivered(parts).length);
      }),
    );
  });
});
