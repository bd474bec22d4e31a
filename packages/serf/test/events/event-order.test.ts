import { describe, expect, it } from "vitest";
import { HISTORY_MS } from "../../src/events/event-log.ts";
import type { UserEventMessage } from "../../src/wire/message.ts";
import { SerfParts } from "../support/serf-parts.ts";

const [A, B] = [0xa, 0xb];

/** Its name is `a1` for the first event of run A. */
function event(run: number, number: number, lamportTime = BigInt(number)): UserEventMessage {
  const name = `${run.toString(16)}${number}`;
  const serial = { run, number };
  return { kind: "user-event", lamportTime, name, payload: undefined, coalesce: false, serial };
}

function member(...events: readonly UserEventMessage[]): SerfParts {
  const parts = new SerfParts().joined("bar");
  parts.events.length = 0;
  for (const one of events) parts.receive(one);
  return parts;
}

describe("numbered events", () => {
  it("wait for the one before them in their run, and for nothing else", () => {
    const parts = member(event(A, 1), event(A, 3), event(B, 1, 9n));
    expect(parts.story()).toEqual(["user a1", "user b1"]);

    parts.receive(event(A, 2));

    expect(parts.story()).toEqual(["user a1", "user b1", "user a2", "user a3"]);
  });

  it("go on after a minute without the missing ones, which are counted and never come late", () => {
    const parts = member(event(A, 1), event(A, 4), event(A, 6)).advance(HISTORY_MS - 1_000);
    expect(parts.story()).toEqual(["user a1"]);

    parts.advance(4_000).receive(event(A, 2));

    expect(parts.story()).toEqual(["user a1", "user a4", "user a6"]);
    expect(parts.reported("events-lost")).toMatchObject([{ cause: "missed", count: 3 }]);
  });

  it("are accepted whatever their Lamport time", () => {
    const parts = member();
    parts.userEvents.raiseMinimumTime(100n);

    parts.receive(event(A, 1, 1n)).receive(event(A, 2, 2n ** 64n - 1n));

    expect(parts.story()).toEqual(["user a1", "user a2"]);
    expect(parts.context.clocks.event.time).toBe(2n);
  });

  it("are two events if only their runs differ", () => {
    const parts = member(event(A, 1), { ...event(A, 1), serial: { run: B, number: 1 } });

    expect(parts.story()).toEqual(["user a1", "user a1"]);
  });

  it.each([
    ["plain, numbered", 1],
    ["numbered, plain", 1],
    ["plain, numbered, equal", 2],
    ["numbered, plain, equal, plain", 2],
  ])("match a copy without a serial once: %s", (order, count) => {
    const copies: Record<string, UserEventMessage> = {
      numbered: event(A, 1),
      plain: { ...event(A, 1), serial: undefined },
      equal: { ...event(A, 1), serial: { run: B, number: 1 } },
    };

    const parts = member(...order.split(", ").map((name) => copies[name] as UserEventMessage));

    expect(parts.story()).toHaveLength(count);
  });

  it("come in slices when thousands are ready at once", () => {
    const later = Array.from({ length: 2_000 }, (_, index) => event(A, index + 3));
    const parts = member(event(A, 1), ...later, event(A, 2));

    expect(parts.events.length).toBeLessThan(1_000);
    expect(parts.advance(200).events).toHaveLength(2_002);
  });

  it("begin a new run if a faulty member uses the numbers of ours", () => {
    const parts = member();
    const send = (): number => {
      parts.userEvents.send("deploy", undefined, false, 0);
      return parts.userEvents.repair.own?.run.id ?? 0;
    };
    const run = send();

    parts.receive(event(run, 1_000));

    expect(send()).not.toBe(run);
    expect(parts.settle().story()).toEqual(["user deploy", "user deploy"]);
  });
});
