import { describe, expect, it } from "vitest";
import { eventBytes } from "../../src/core/event-bytes.ts";
import { MAX_HOLD_MS } from "../../src/core/first-sync-barrier.ts";
import {
  BACKLOG_BYTES_LIMIT,
  EventRateLimiter,
  type OutgoingEvent,
} from "../../src/events/event-rate-limiter.ts";
import { SerfParts } from "../support/serf-parts.ts";

/** An event that counts as so many bytes. Unless its length is given, it fits into no packet. */
function sized(bytes: number, encodedBytes = 9_000): OutgoingEvent {
  const payload = new Uint8Array(bytes - eventBytes({}));
  return { name: "", payload, coalesce: false, encodedBytes };
}

/** 96 of these are the bytes of one second, and 24 are a burst. */
const BYTES = 16_384;

class Paced extends SerfParts {
  isFree = true;
  readonly sent: OutgoingEvent[] = [];
  readonly pace = new EventRateLimiter(this.context, {
    accepts: () => this.isFree,
    send: (event) => void this.sent.push(event),
  });

  constructor(memberCount = 2) {
    super();
    for (let index = 1; index < memberCount; index += 1) this.joined(`m${index}`);
  }

  send(count: number, event = sized(BYTES)): this {
    for (let index = 0; index < count; index += 1) this.pace.send({ ...event }, this.nowMs);
    return this;
  }
}

describe("own events", () => {
  it("leave in a burst of a quarter second, and then at 1.5 MiB a second", () => {
    const member = new Paced().send(200, sized(BYTES + 1));
    expect([member.sent.length, member.pace.waitingCount]).toEqual([24, 176]);

    expect(member.advance(1_000).pace.sentCount).toBe(24 + 96);
    expect(member.advance(1_000).context.timers.size).toBe(0);
  });

  it.each([
    { memberCount: 2, perPacket: 1, perSecond: 1_800 },
    { memberCount: 8, perPacket: 1, perSecond: 600 },
    { memberCount: 8, perPacket: 2, perSecond: 1_200 },
  ])("take nine tenths of the datagrams at most: %j", ({ memberCount, perPacket, perSecond }) => {
    const member = new Paced(memberCount);
    // With what a packet adds to each, one more does not fit.
    const length = Math.floor(member.context.queues.payloadBytesLimit / (perPacket + 1)) - 1;

    member.send(500, sized(200, length));

    expect(member.sent.length).toBeCloseTo(perSecond / 4, -0.5);
  });

  it("get their n-th part of the rate beside a flood, and make up for 5 s of it at most", () => {
    const member = new Paced(8);
    for (let index = 0; index < 2_000; index += 1)
      member.pace.chargeRemoteEvent(sized(BYTES), member.nowMs);

    member.send(100, sized(BYTES + 1));

    // A turn comes after 83 ms, which the next try sees after 90 ms.
    expect(member.advance(900).sent.length).toBe(11);
    expect(member.advance(4_000).sent.length).toBe(55);
    expect(member.advance(700).sent.length).toBeGreaterThan(75);
  });

  it("of a lone member leave at any rate", () => {
    expect(new Paced(1).send(100).sent).toHaveLength(100);
  });

  it("wait for the first meeting, but not for ever", () => {
    const member = new Paced();
    member.context.firstSync.expectJoin(member.nowMs);

    member.send(1);

    expect([MAX_HOLD_MS - 1, 1].map((ms) => member.advance(ms).sent.length)).toEqual([0, 1]);
  });

  it("do not overtake those that wait, and share one timer", () => {
    const member = new Paced();
    member.isFree = false;
    member.send(1, sized(200, 1));
    member.isFree = true;

    member.send(1, sized(200, 2));

    expect([member.sent, member.context.timers.size]).toEqual([[], 1]);
    expect(member.advance(10).sent).toMatchObject([{ encodedBytes: 1 }, { encodedBytes: 2 }]);
  });

  it("are refused beyond 32 MiB that wait", () => {
    const member = new Paced();
    member.isFree = false;

    member.send(32, sized(BACKLOG_BYTES_LIMIT / 32));

    expect(BACKLOG_BYTES_LIMIT).toBe(2 ** 25);
    expect(() => member.send(1)).toThrow(expect.objectContaining({ code: "event-limit" }));
  });
});

it.each(["sent", "dropped"])("a caller gets room when the events that wait are %s", (fate) => {
  const member = new Paced();
  let calls = 0;
  const wait = (): void => member.pace.waitForRoom(() => (calls += 1));
  member.isFree = false;
  member.send(3);
  wait();
  member.send(1);
  wait();
  expect([member.advance(100).pace.hasRoom, calls]).toEqual([false, 1]);

  member.isFree = true;
  if (fate === "dropped") expect([member.pace.dropBacklog(), calls]).toEqual([4, 2]);

  expect([member.advance(100).sent.length, calls]).toEqual([fate === "sent" ? 4 : 0, 2]);
});
