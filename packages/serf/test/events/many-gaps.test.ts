import { workload } from "@x/test-support";
import { expect, it } from "vitest";
import { EVENT_RETENTION_MS } from "../../src/core/event-retention.ts";
import { SESSION_LIMIT } from "../../src/wire/session-codec.ts";
import { A, event, Listener } from "../support/sequenced-events.ts";

const GAP_COUNT = workload({ local: 9_000, full: 30_000 });

// At full size, this test would take minutes if its cost grew quadratically with the gap count.
it.each(["rising", "falling"])(
  "a faulty peer cannot stall a member by creating thousands of sequence gaps in %s order",
  (order) => {
    const parts = new Listener().hear(event(A, 1));
    const numbers = Array.from({ length: GAP_COUNT }, (_, index) => 3 + 2 * index);
    const { nowMs, userEvents } = parts;
    for (const number of order === "rising" ? numbers : numbers.toReversed()) {
      userEvents.admit(event(A, number), { kind: "fetched", ageMs: 0 }, nowMs);
    }

    for (let index = 1; index <= SESSION_LIMIT; index += 1)
      parts.learn({ end: 2 * GAP_COUNT + 2, goneBelow: 2 * index });
    parts.advance(2 * EVENT_RETENTION_MS);

    const lost = parts.reports.map((one) => (one.kind === "events-lost" ? one.count : 0));
    expect([parts.events.length, lost.reduce((a, b) => a + b)]).toEqual([GAP_COUNT + 1, GAP_COUNT]);
  },
);
