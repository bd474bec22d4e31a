import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { EVENT_RETENTION_MS } from "../../src/core/event-retention.ts";
import { loggedEvent, toEventMessage } from "../../src/events/event-log.ts";
import type { UserEventMessage } from "../../src/wire/message.ts";
import { A, Listener, event as numbered, series } from "../support/sequenced-events.ts";
import { SerfParts } from "../support/serf-parts.ts";

function event(lamportTime: bigint, name: string, payload?: Uint8Array): UserEventMessage {
  return { kind: "user-event", lamportTime, name, payload, coalesce: false };
}

function delivered(parts: SerfParts): readonly string[] {
  return parts.story().filter((line) => line.startsWith("user"));
}

describe("EventLog", () => {
  it.each([
    ["identical event", event(1n, "ab", Uint8Array.of(0x63)), 1],
    ["different payload", event(1n, "ab", Uint8Array.of(0x64)), 2],
    ["different name", event(1n, "ba", Uint8Array.of(0x63)), 2],
    ["different time", event(2n, "ab", Uint8Array.of(0x63)), 2],
    ["same bytes, split differently", event(1n, "a", Uint8Array.of(0x62, 0x63)), 2],
  ])(
    "deduplicates events without an ID by time, name and payload: %s (Serf specification §9)",
    (_, other, count) => {
      const parts = new SerfParts().receive(event(1n, "ab", Uint8Array.of(0x63))).receive(other);

      expect(delivered(parts)).toHaveLength(count);
    },
  );

  it("treats nil and empty payloads as equal, like HashiCorp Serf", () => {
    const parts = new SerfParts()
      .receive(event(1n, "a"))
      .receive(event(1n, "a", new Uint8Array(0)));

    expect(delivered(parts)).toEqual(["user a"]);
  });

  it("retains all events for a minute, and events with the latest Lamport times indefinitely", () => {
    const parts = new SerfParts({ options: { eventBufferSlots: 2 } }).joined("bar");
    const names = (): string[] => parts.userEvents.log.events.map(({ name }) => name);
    parts.advance(10 * EVENT_RETENTION_MS);
    parts.receive(event(1n, "a")).receive(event(2n, "b")).receive(event(3n, "c"));
    expect(parts.context.timers.size).toBe(1);

    parts.advance(EVENT_RETENTION_MS);
    expect(names()).toEqual(["a", "b", "c"]);
    parts.advance(100 * EVENT_RETENTION_MS);
    expect(names()).toEqual(["b", "c"]);
    expect(parts.context.timers.nextDueMs).toBe(Infinity);
  });

  it.each([
    { hasSynced: false, count: 3 },
    { hasSynced: true, count: 1 },
  ])("expires no events on an isolated member until its first sync: %j", ({ count, hasSynced }) => {
    const parts = new SerfParts({ options: { eventBufferSlots: 1 } });
    if (hasSynced) parts.context.firstSync.markSynced(0);

    for (const time of [1n, 2n, 3n]) parts.receive(event(time, "a"));

    expect(parts.advance(2 * EVENT_RETENTION_MS).userEvents.log.events).toHaveLength(count);
  });

  it("evicts the oldest sixteenth of the log when the byte limit is exceeded", () => {
    const { bytes } = loggedEvent(event(1n, "a"), 0);
    const parts = new SerfParts({ options: { eventBufferBytesLimit: 32 * bytes } });
    const { log } = parts.userEvents;

    for (let time = 1n; time <= 32n; time += 1n) parts.receive(event(time, "a"));
    expect(log.bytes).toBe(32 * bytes);

    parts.receive(event(33n, "a"));
    expect([log.bytes, log.events[0]?.lamportTime]).toEqual([30 * bytes, 4n]);
  });

  it("expires an event with an implausible Lamport time and still accepts lower times", () => {
    const parts = new Listener().hear(numbered(A, 1, 2n ** 63n)).advance(2 * EVENT_RETENTION_MS);
    expect(parts.userEvents.log.events).toEqual([]);

    expect(parts.hear(event(1n, "plain")).delivered).toBe("a1,plain");
  });

  it("detects a duplicate without an ID while any event with the same content is retained", () => {
    const { bytes } = loggedEvent(event(1n, "a1"), 0);
    const parts = new Listener({ options: { eventBufferBytesLimit: 2.5 * bytes } });
    parts.hear(numbered(A, 1), { ...numbered(A, 2, 1n), name: "a1" }, numbered(A, 3));

    parts.hear(event(1n, "a1"));

    expect([parts.delivered, parts.reported("message-outdated")]).toEqual(["a1,a1,a3", []]);
  });

  describe("with capacity for two events", () => {
    const { bytes } = loggedEvent(numbered(A, 1), 0);
    const options = { eventBufferBytesLimit: 2.5 * bytes };

    it("skips a gap rather than evicting an undelivered event", () => {
      const parts = new Listener({ options }).hear(numbered(A, 1), ...series(3, 5)).advance(0);

      expect([parts.delivered, parts.losses]).toEqual(["a1,a3,a4,a5", "missed 1"]);
    });

    it.each([
      [1_000, 1],
      [20_000, 3],
    ])(
      "tells peers to skip evicted events only if they are old: after %i ms, goneBelow is %i",
      (ageMs, goneBelow) => {
        const parts = new Listener({ options }).hear(numbered(A, 1)).advance(10);
        parts.hear(numbered(A, 2)).advance(ageMs);

        parts.hear(...series(3, 4));

        expect(parts.tell(ageMs + 5)).toMatchObject({
          goneBelow,
          proposedOffset: 3,
          hasUncountedLoss: true,
        });
        expect(parts.tell(ageMs - 5)?.hasUncountedLoss).toBe(false);
      },
    );

    it("remembers the age of an evicted event if it received the session from the start", () => {
      const parts = new Listener({ options }).learn({ end: 4, beganAgeMs: 9_000 });
      parts.userEvents.admit(numbered(A, 1), { kind: "fetched", ageMs: 9_000 }, parts.nowMs);

      parts.hear(...series(2, 3));

      expect(parts.tell(5_000)).toMatchObject({ proposedOffset: 2, hasUncountedLoss: false });
    });

    it("silently drops evicted events that arrive again by push/pull", () => {
      const events = [1n, 2n, 3n].map((time) => event(time, `e${time}`));

      const parts = new Listener({ options }).hear(...events).mergeEvents(events);

      expect([parts.delivered, parts.reported("message-outdated")]).toEqual(["e1,e2,e3", []]);
    });
  });

  it("round-trips any event", async () => {
    const payloads = fc.option(fc.uint8Array(), { nil: undefined });
    await fc.assert(
      fc.property(
        fc.string({ unit: "grapheme" }),
        payloads,
        fc.boolean(),
        (name, payload, coalesce) => {
          const message = {
            ...event(7n, name, payload),
            coalesce,
            eventId: { sessionId: 5, number: 3 },
          };

          expect(toEventMessage(loggedEvent(message, 0))).toEqual(message);
        },
      ),
    );
  });

  it("never delivers duplicates or exceeds its byte limit, for any arrival order and timing", async () => {
    const arrivals = fc.array(
      fc.tuple(fc.integer({ min: 1, max: 20 }), fc.nat(EVENT_RETENTION_MS)),
      {
        size: "medium",
      },
    );
    const limits = fc.integer({ min: 200, max: 3_000 });
    await fc.assert(
      fc.property(arrivals, limits, fc.boolean(), (items, eventBufferBytesLimit, hasEventIds) => {
        const parts = new SerfParts({ options: { eventBufferBytesLimit, eventBufferSlots: 4 } });
        parts.joined("bar");
        for (const [number, pauseMs] of items) {
          const eventId = hasEventIds ? { sessionId: 5, number } : undefined;
          parts.advance(pauseMs).receive({ ...event(BigInt(number), `e${number}`), eventId });
          expect(parts.userEvents.log.bytes).toBeLessThanOrEqual(eventBufferBytesLimit);
        }

        expect(new Set(delivered(parts)).size).toBe(delivered(parts).length);
      }),
    );
  });
});
