import { describe, expect, it } from "vitest";
import { WAITING_BYTES_LIMIT } from "../../src/events/large-event-sender.ts";
import { decodeSerfMessage } from "../../src/wire/message-codec.ts";
import { SerfParts } from "../support/serf-parts.ts";

const LARGE = new Uint8Array(3_000);

function parts(memberCount: number): SerfParts {
  const sender = new SerfParts({ options: { userEventSizeLimit: 9_216 } });
  for (let index = 0; index < memberCount; index += 1) sender.joined(`m${index}`);
  return sender;
}

function send(sender: SerfParts, name: string): void {
  sender.userEvents.send(name, LARGE, false, sender.nowMs);
}

/** Completes the pending push/pulls and returns the recipient and event names of each. */
function completeTransfers(sender: SerfParts): string[] {
  return sender.swim.states.splice(0).map(({ recipient, state, settled }) => {
    settled({ replyBytes: 200 });
    const message = decodeSerfMessage(state);
    const slots = message.kind === "push-pull" ? (message.events ?? []) : [];
    const names = slots.flatMap((slot) => slot?.events?.map(({ name }) => name) ?? []);
    return `${recipient.name}: ${names.join(" ")}`;
  });
}

describe("an event that is too large for a packet", () => {
  it("is sent to every live member over TCP, 16 at a time, instead of being gossiped", () => {
    const sender = parts(40).departed("m5");

    send(sender, "deploy");
    sender.advance(0);

    expect(sender.events.at(-1)).toMatchObject({ name: "deploy" });
    expect(sender.packet(60_000)).toEqual([]);
    expect(sender.swim.states).toHaveLength(16);
    const transfers = [
      ...completeTransfers(sender),
      ...completeTransfers(sender),
      ...completeTransfers(sender),
    ];
    expect(new Set(transfers).size).toBe(39);
    expect(transfers).not.toContain("m5: deploy");
  });

  it("is batched with events sent shortly afterwards", () => {
    const sender = parts(2);
    for (const name of ["a", "b"]) send(sender, name);
    sender.advance(0);
    expect(completeTransfers(sender)).toEqual(["m1: a b", "m0: a b"]);

    for (const name of ["c", "d"]) send(sender, name);

    expect(completeTransfers(sender.advance(1))).toEqual([]);
    expect(completeTransfers(sender.advance(1_000))).toEqual(["m1: c d", "m0: c d"]);
  });

  it("waits at most one gossip interval for slow members in the previous round", () => {
    const sender = parts(2);
    send(sender, "a");
    sender.advance(0);

    send(sender, "b");

    expect(sender.advance(100).swim.states).toHaveLength(2);
    expect(sender.advance(100).swim.states).toHaveLength(4);
  });

  it("is delayed while the queue is full, and sent later", () => {
    const sender = parts(1);
    const names = Array.from(
      { length: (3 * WAITING_BYTES_LIMIT) / LARGE.length },
      (_, index) => `e${index}`,
    );

    for (const name of names) send(sender, name);

    const rounds = Array.from({ length: 10 }, () => completeTransfers(sender.advance(100))).flat();
    expect(rounds.length).toBeGreaterThan(2);
    expect(rounds.flatMap((round) => round.split(" ").slice(1))).toEqual(names);
  });

  it("is not overtaken by a small event", () => {
    const sender = parts(1);
    send(sender, "large");

    sender.userEvents.send("small", undefined, false, sender.nowMs);

    expect(sender.packet()).toEqual([]);
    expect(completeTransfers(sender.advance(50))).toEqual(["m0: large"]);
    expect(sender.packet()).toMatchObject([{ name: "small" }]);
  });

  it("is not sent to further members after the sender shuts down", () => {
    const sender = parts(40);
    send(sender, "deploy");
    sender.advance(0);

    sender.context.state = "shutdown";

    expect(completeTransfers(sender)).toHaveLength(16);
    expect(completeTransfers(sender)).toEqual([]);
  });
});

describe("a round of large events", () => {
  it("is idle once all transfers have started, and done once they have completed", () => {
    const sender = parts(17);
    const { largeEventSender } = sender.userEvents;
    const states = [[largeEventSender.isIdle, largeEventSender.isDone]];

    for (const step of [
      () => send(sender, "a"),
      () => sender.advance(0),
      () => sender.advance(1_000),
      () => completeTransfers(sender),
      () => completeTransfers(sender),
    ]) {
      step();
      states.push([largeEventSender.isIdle, largeEventSender.isDone]);
    }

    expect(states.join(" ")).toBe(
      "true,true false,false false,false false,false true,false true,true",
    );
  });

  it("does not start if there are no peers or the events were dropped", () => {
    const [lone, stopped] = [parts(0), parts(1)];
    for (const sender of [lone, stopped]) send(sender, "a");

    stopped.userEvents.largeEventSender.dropQueued();

    expect([
      lone.userEvents.largeEventSender.isDone,
      completeTransfers(stopped.advance(0)),
    ]).toEqual([true, []]);
  });

  it("queues up to 256 KiB of events using a single timer", () => {
    const { context, userEvents } = parts(1);
    const timerCount = context.timers.size;
    const message = {
      kind: "user-event",
      lamportTime: 1n,
      name: "a",
      payload: LARGE,
      coalesce: false,
    } as const;

    const rooms = [WAITING_BYTES_LIMIT - 1, 1].map((bytes) => {
      userEvents.largeEventSender.queue(message, bytes, 0);
      return userEvents.largeEventSender.hasRoom;
    });

    expect([rooms, context.timers.size - timerCount]).toEqual([[true, false], 1]);
  });

  it("includes leaving members, skips members erased mid-round, and sends no left members", () => {
    const sender = parts(18).leaveIntent("m1", 5n);
    send(sender, "a");
    const [first] = sender.advance(0).swim.states;
    expect(first && decodeSerfMessage(first.state)).toMatchObject({ leftMembers: [] });

    sender.departed("m0").leaveIntent("m0", 9n, true);
    completeTransfers(sender);

    expect(completeTransfers(sender)).toEqual(["m1: a"]);
  });

  it("is delayed, but not ended, by late responses from the previous round", () => {
    const sender = parts(2);
    send(sender, "a");
    const [first, second] = sender.advance(200).swim.states.splice(0);
    send(sender, "b");
    // The 4 MiB response, the event and the fixed cost per push/pull use just over one second of
    // the rate limit. The first round started 200 ms ago, so the next round waits just over 800 ms.
    first?.settled({ replyBytes: 2 ** 22 });

    expect([802, 2].map((ms) => sender.advance(ms).swim.states.length)).toEqual([0, 2]);
    second?.settled({ replyBytes: 0 });
    expect(sender.userEvents.largeEventSender.isDone).toBe(false);
  });
});
