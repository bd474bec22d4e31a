import { describe, expect, it } from "vitest";
import { eventBytes } from "../../src/core/event-bytes.ts";
import { MAX_HOLD_MS } from "../../src/core/first-sync-barrier.ts";
import {
  BACKLOG_BYTES_LIMIT,
  EventRateLimiter,
  type OutgoingEvent,
} from "../../src/events/event-rate-limiter.ts";
import { SerfParts } from "../support/serf-parts.ts";

/**
 * Creates an event that counts as `bytes` bytes towards the rate limit. The default `encodedBytes`
 * makes it too large for a gossip packet.
 */
function sized(bytes: number, encodedBytes = 9_000): OutgoingEvent {
  const payload = new Uint8Array(bytes - eventBytes({}));
  return { name: "", payload, coalesce: false, encodedBytes };
}

/**
 * The default event size in these tests. At this size, the rate limit of 1.5 MiB per second allows
 * 96 events per second, with a burst of 24.
 */
const BYTES = 16_384;

class RateLimitedMember extends SerfParts {
  isAccepting = true;
  readonly sent: OutgoingEvent[] = [];
  readonly limiter = new EventRateLimiter(this.context, {
    accepts: () => this.isAccepting,
    send: (event) => void this.sent.push(event),
  });

  constructor(memberCount = 2) {
    super();
    for (let index = 1; index < memberCount; index += 1) this.joined(`m${index}`);
  }

  send(count: number, event = sized(BYTES)): this {
    for (let index = 0; index < count; index += 1) this.limiter.send({ ...event }, this.nowMs);
    return this;
  }
}

describe("EventRateLimiter", () => {
  it("allows a burst worth 250 ms of traffic, then sends 1.5 MiB per second", () => {
    const member = new RateLimitedMember().send(200, sized(BYTES + 1));
    expect([member.sent.length, member.limiter.waitingCount]).toEqual([24, 176]);

    expect(member.advance(1_000).limiter.sentCount).toBe(24 + 96);
    expect(member.advance(1_000).context.timers.size).toBe(0);
  });

  it.each([
    { memberCount: 2, perPacket: 1, perSecond: 1_800 },
    { memberCount: 8, perPacket: 1, perSecond: 600 },
    { memberCount: 8, perPacket: 2, perSecond: 1_200 },
  ])("uses at most 9/10 of the datagram budget: %j", ({ memberCount, perPacket, perSecond }) => {
    const member = new RateLimitedMember(memberCount);
    // Choose a length at which, with framing overhead, exactly `perPacket` events fit in a packet.
    const length = Math.floor(member.context.queues.payloadBytesLimit / (perPacket + 1)) - 1;

    member.send(500, sized(200, length));

    expect(member.sent.length).toBeCloseTo(perSecond / 4, -0.5);
  });

  it("keeps a 1/n share of the rate during a remote flood, and recovers the full rate after 5 s", () => {
    const member = new RateLimitedMember(8);
    for (let index = 0; index < 2_000; index += 1)
      member.limiter.chargeEvent(sized(BYTES), member.nowMs);

    member.send(100, sized(BYTES + 1));

    // With 8 members, this member's share is 12 events per second, or one every 83 ms. The
    // limiter's polling interval rounds this up to 90 ms.
    expect(member.advance(900).sent.length).toBe(11);
    expect(member.advance(4_000).sent.length).toBe(55);
    expect(member.advance(700).sent.length).toBeGreaterThan(75);
  });

  it("does not limit a member that has no peers", () => {
    expect(new RateLimitedMember(1).send(100).sent).toHaveLength(100);
  });

  it("holds events until the first sync, for at most MAX_HOLD_MS", () => {
    const member = new RateLimitedMember();
    member.context.firstSync.expectJoin(member.nowMs);

    member.send(1);

    expect([MAX_HOLD_MS - 1, 1].map((ms) => member.advance(ms).sent.length)).toEqual([0, 1]);
  });

  it("holds events for an anticipated join, and gives the join itself the whole time", () => {
    const member = new RateLimitedMember();
    member.context.firstSync.anticipateJoin(member.nowMs);
    member.send(1);
    member.advance(2_000);

    member.context.firstSync.expectJoin(member.nowMs);

    expect([MAX_HOLD_MS - 1, 100].map((ms) => member.advance(ms).sent.length)).toEqual([0, 1]);
  });

  it("sends queued events in FIFO order using a single timer", () => {
    const member = new RateLimitedMember();
    member.isAccepting = false;
    member.send(1, sized(200, 1));
    member.isAccepting = true;

    member.send(1, sized(200, 2));

    expect([member.sent, member.context.timers.size]).toEqual([[], 1]);
    expect(member.advance(10).sent).toMatchObject([{ encodedBytes: 1 }, { encodedBytes: 2 }]);
  });

  it("rejects events once the backlog reaches 32 MiB", () => {
    const member = new RateLimitedMember();
    member.isAccepting = false;

    member.send(32, sized(BACKLOG_BYTES_LIMIT / 32));

    expect(BACKLOG_BYTES_LIMIT).toBe(2 ** 25);
    expect(() => member.send(1)).toThrow(expect.objectContaining({ code: "event-limit" }));
  });
});

it.each(["sent", "dropped"])("waitForRoom calls back once the queued events are %s", (outcome) => {
  const member = new RateLimitedMember();
  let calls = 0;
  const wait = (): void => member.limiter.waitForRoom(() => (calls += 1));
  member.isAccepting = false;
  member.send(3);
  wait();
  member.send(1);
  wait();
  expect([member.advance(100).limiter.hasRoom, calls]).toEqual([false, 1]);

  member.isAccepting = true;
  if (outcome === "dropped") expect([member.limiter.dropBacklog(), calls]).toEqual([4, 2]);

  expect([member.advance(100).sent.length, calls]).toEqual([outcome === "sent" ? 4 : 0, 2]);
});
