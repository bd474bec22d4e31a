import { isFullSuite, runCount } from "@x/test-support";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { MEMBER_BYTES_PER_SECOND } from "../../src/core/response-byte-budget.ts";
import { RESPONSE_BYTES, decodeRepairMessage } from "../../src/wire/repair-codec.ts";
import { SESSION_LIMIT } from "../../src/wire/session-codec.ts";
import { SerfParts } from "../support/serf-parts.ts";

/**
 * Creates two members that belong to the same cluster. No gossip passes between them, so they
 * receive each other's events only through anti-entropy.
 */
function pair(): readonly [SerfParts, SerfParts] {
  const member = (name: string, other: string): SerfParts =>
    new SerfParts({ options: { name, userEventSizeLimit: 9_216 } }).joined(name).joined(other);
  const [a, b] = [member("a", "b"), member("b", "a")];
  const [request, response] = [a.pushPull.encode(false, "b"), b.pushPull.encode()];
  b.pushPull.merge(request, false, 0);
  a.pushPull.merge(response, false, 0);
  exchangeMessages(a, b);
  return [a, b];
}

function sent(from: SerfParts): Uint8Array[] {
  return from.swim.sent.splice(0).map(({ payload }) => payload);
}

/** Passes unicast messages between `a` and `b` for one simulated second, and returns them all. */
function exchangeMessages(a: SerfParts, b: SerfParts): readonly Uint8Array[] {
  const all: Uint8Array[] = [];
  for (let step = 0; step < 20; step += 1) {
    const [from, to] = step % 2 === 0 ? [a, b] : [b, a];
    for (const message of sent(from.advance(100))) {
      all.push(message);
      to.dispatcher.handle(message, to.nowMs);
    }
  }
  return all;
}

/**
 * Simulates `a` pinging `b`. Returns the digest that `b` piggybacks on its ack, followed by the
 * anti-entropy messages that the digest triggers.
 */
function ping(a: SerfParts, b: SerfParts): readonly Uint8Array[] {
  const digest = b.userEvents.repair.digestForAck(b.nowMs) as Uint8Array;
  a.dispatcher.handle(digest, a.nowMs);
  return [digest, ...exchangeMessages(a, b)];
}

function receiveSessions(parts: SerfParts, sessionCount: number, firstSession = 1): void {
  for (let sessionId = firstSession; sessionId < firstSession + sessionCount; sessionId += 1) {
    const event = {
      lamportTime: 1n,
      name: `run ${sessionId}`,
      payload: undefined,
      coalesce: false,
    };
    parts.receive({ kind: "user-event", ...event, eventId: { sessionId, number: 1 } });
  }
}

describe("event anti-entropy", () => {
  it("recovers a missed event, including its coalesce flag", () => {
    const [a, b] = pair();
    b.userEvents.send("deploy", "v1", true, b.nowMs);

    ping(a, b);

    expect(a.settle().events.at(-1)).toMatchObject({ name: "deploy", coalesce: true });
  });

  it("sends only a digest of about 100 bytes for 1,000 synced senders, and none after an idle minute", () => {
    const [a, b] = pair();
    for (const parts of [a, b]) receiveSessions(parts, 1_000);

    expect(ping(a, b).map(({ length }) => length < 110)).toEqual([true]);
    expect(b.advance(60_000).userEvents.repair.digestForAck(b.nowMs)).toBeUndefined();
  });

  it("finds one new sender among 3,600 without listing them all", () => {
    const [a, b] = pair();
    for (const parts of [a, b]) receiveSessions(parts, 3_600);
    receiveSessions(b, 1, 9_999);

    const bytes = ping(a, b).reduce((sum, { length }) => sum + length, 0);

    expect(a.settle().story().at(-1)).toBe("user run 9999");
    expect(bytes).toBeLessThan(3_600);
  });

  it("limits the number of active sessions", () => {
    const [a] = pair();

    receiveSessions(a, SESSION_LIMIT + 1);

    expect(a.userEvents.sessions.active(a.nowMs)).toHaveLength(SESSION_LIMIT);
  });

  it.runIf(isFullSuite())(
    "converges even if the two members have evicted different sessions",
    () => {
      const [a, b] = pair();
      receiveSessions(a, SESSION_LIMIT + 100);
      receiveSessions(b, SESSION_LIMIT, 101);
      receiveSessions(b, 100);

      const changedMs = [a, b].map(({ userEvents }) => userEvents.sessions.changedMs);
      ping(a.advance(1_000), b.advance(1_000));
      ping(b, a);

      expect([a, b].map(({ userEvents }) => userEvents.sessions.changedMs)).toEqual(changedMs);
      expect(a.advance(60_000).userEvents.repair.digestForAck(a.nowMs)).toBeUndefined();
    },
  );

  it("rate-limits responses per member and ignores requests from a failed member", () => {
    const [a, b] = pair();
    for (let count = 0; count < 200; count += 1) {
      const event = {
        lamportTime: 1n,
        name: "large",
        payload: new Uint8Array(9_000),
        coalesce: false,
      };
      b.receive({ kind: "user-event", ...event, eventId: { sessionId: 7, number: count + 1 } });
    }
    const request = ping(a, b).find((bytes) => {
      const message = decodeRepairMessage(bytes);
      return message?.kind === "request" && message.wanted.length > 0;
    }) as Uint8Array;
    const bytesOfTenSeconds = (): number => {
      for (let count = 0; count < 200; count += 1)
        b.advance(50).dispatcher.handle(request, b.nowMs);
      return sent(b).reduce((sum, { length }) => sum + length, 0);
    };

    expect(bytesOfTenSeconds() / MEMBER_BYTES_PER_SECOND).toBeCloseTo(10.5, 0);
    b.departed("a");
    expect(bytesOfTenSeconds()).toBe(0);
  });

  it("rejects a message that exceeds the maximum response size", () => {
    const [a] = pair();

    a.dispatcher.handle(new Uint8Array(3 * RESPONSE_BYTES).fill(0xe4), a.nowMs);

    expect(a.settle().reported("message-rejected")).toMatchObject([{ code: "too-large" }]);
  });

  it("never throws on a message with a corrupted byte", async () => {
    const [a, b] = pair();
    b.userEvents.send("deploy", "v1", true, b.nowMs);
    const messages = fc.constantFrom(...ping(a, b));

    await fc.assert(
      fc.property(messages, fc.nat(), fc.nat(255), (message, index, byte) => {
        for (const parts of [a, b]) {
          parts.dispatcher.handle(message.with(index % message.length, byte), parts.nowMs);
          parts.advance(100).pushPull.encode(true);
        }
      }),
      { numRuns: runCount(500) },
    );
  });
});
