import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { MEMBER_BYTES_PER_SECOND } from "../../src/core/response-byte-budget.ts";
import { RESPONSE_BYTES, decodeRepairMessage } from "../../src/wire/repair-codec.ts";
import { SESSION_LIMIT } from "../../src/wire/session-codec.ts";
import { SerfParts } from "../support/serf-parts.ts";

/** Two members of one cluster. No gossip passes between them. */
function pair(): readonly [SerfParts, SerfParts] {
  const member = (name: string, other: string): SerfParts =>
    new SerfParts({ options: { name, userEventSizeLimit: 9_216 } }).joined(name).joined(other);
  const [a, b] = [member("a", "b"), member("b", "a")];
  const [request, answer] = [a.pushPull.encode(false, "b"), b.pushPull.encode()];
  b.pushPull.merge(request, false, 0);
  a.pushPull.merge(answer, false, 0);
  talk(a, b);
  return [a, b];
}

function sent(from: SerfParts): Uint8Array[] {
  return from.swim.sent.splice(0).map(({ payload }) => payload);
}

/** Carries direct messages for a second. @returns all of them. */
function talk(a: SerfParts, b: SerfParts): readonly Uint8Array[] {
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

/** `a` pings `b`. @returns the messages that follow, the summary first. */
function ping(a: SerfParts, b: SerfParts): readonly Uint8Array[] {
  const summary = b.userEvents.repair.digestForAck(b.nowMs) as Uint8Array;
  a.dispatcher.handle(summary, a.nowMs);
  return [summary, ...talk(a, b)];
}

function hear(parts: SerfParts, runCount: number, firstRun = 1): void {
  for (let run = firstRun; run < firstRun + runCount; run += 1) {
    const event = { lamportTime: 1n, name: `run ${run}`, payload: undefined, coalesce: false };
    parts.receive({ kind: "user-event", ...event, serial: { run, number: 1 } });
  }
}

describe("a comparison of events", () => {
  it("gives a member what it lacks, with the flag for coalescing", () => {
    const [a, b] = pair();
    b.userEvents.send("deploy", "v1", true, b.nowMs);

    ping(a, b);

    expect(a.settle().events.at(-1)).toMatchObject({ name: "deploy", coalesce: true });
  });

  it("needs only a summary of about 100 bytes at rest, with 1,000 senders, and none after a quiet minute", () => {
    const [a, b] = pair();
    for (const parts of [a, b]) hear(parts, 1_000);

    expect(ping(a, b).map(({ length }) => length < 110)).toEqual([true]);
    expect(b.advance(60_000).userEvents.repair.digestForAck(b.nowMs)).toBeUndefined();
  });

  it("finds one new sender among those of an hour without listing them all", () => {
    const [a, b] = pair();
    for (const parts of [a, b]) hear(parts, 3_600);
    hear(b, 1, 9_999);

    const bytes = ping(a, b).reduce((sum, { length }) => sum + length, 0);

    expect(a.settle().story().at(-1)).toBe("user run 9999");
    expect(bytes).toBeLessThan(3_600);
  });

  it("lists a limited number of runs", () => {
    const [a] = pair();

    hear(a, SESSION_LIMIT + 1);

    expect(a.userEvents.runs.active(a.nowMs)).toHaveLength(SESSION_LIMIT);
  });

  it("comes to rest although both members have retired other runs to make room", () => {
    const [a, b] = pair();
    hear(a, SESSION_LIMIT + 100);
    hear(b, SESSION_LIMIT, 101);
    hear(b, 100);

    const changedMs = [a, b].map(({ userEvents }) => userEvents.runs.changedMs);
    ping(a.advance(1_000), b.advance(1_000));
    ping(b, a);

    expect([a, b].map(({ userEvents }) => userEvents.runs.changedMs)).toEqual(changedMs);
    expect(a.advance(60_000).userEvents.repair.digestForAck(a.nowMs)).toBeUndefined();
  });

  it("answers a flood of questions within a budget for each member, and a failed member not at all", () => {
    const [a, b] = pair();
    for (let count = 0; count < 200; count += 1) {
      const event = {
        lamportTime: 1n,
        name: "large",
        payload: new Uint8Array(9_000),
        coalesce: false,
      };
      b.receive({ kind: "user-event", ...event, serial: { run: 7, number: count + 1 } });
    }
    const question = ping(a, b).find((one) => {
      const message = decodeRepairMessage(one);
      return message?.kind === "question" && message.wanted.length > 0;
    }) as Uint8Array;
    const bytesOfTenSeconds = (): number => {
      for (let count = 0; count < 200; count += 1)
        b.advance(50).dispatcher.handle(question, b.nowMs);
      return sent(b).reduce((sum, { length }) => sum + length, 0);
    };

    expect(bytesOfTenSeconds() / MEMBER_BYTES_PER_SECOND).toBeCloseTo(10.5, 0);
    b.departed("a");
    expect(bytesOfTenSeconds()).toBe(0);
  });

  it("refuses a message that is longer than any answer", () => {
    const [a] = pair();

    a.dispatcher.handle(new Uint8Array(3 * RESPONSE_BYTES).fill(0xe4), a.nowMs);

    expect(a.settle().reported("message-rejected")).toMatchObject([{ code: "too-large" }]);
  });

  it("law: with a changed byte its messages make no member throw", () => {
    const [a, b] = pair();
    b.userEvents.send("deploy", "v1", true, b.nowMs);
    const messages = fc.constantFrom(...ping(a, b));

    fc.assert(
      fc.property(messages, fc.nat(), fc.nat(255), (message, index, byte) => {
        for (const parts of [a, b]) {
          parts.dispatcher.handle(message.with(index % message.length, byte), parts.nowMs);
          parts.advance(100).pushPull.encode(true);
        }
      }),
      { numRuns: 500 },
    );
  });
});
