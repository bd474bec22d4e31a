import { describe, expect, it } from "vitest";
import { WAITING_BYTES_LIMIT } from "../../src/events/large-events.ts";
import { decodeSerfMessage } from "../../src/wire/message-codec.ts";
import { Cluster } from "../support/cluster.ts";
import { SerfParts } from "../support/serf-parts.ts";

const LARGE = new Uint8Array(3_000);

function parts(memberCount: number): SerfParts {
  const made = new SerfParts({ options: { userEventSizeLimit: 9_216 } });
  for (let index = 0; index < memberCount; index += 1) made.joined(`m${index}`);
  return made;
}

function send(sender: SerfParts, name: string): void {
  sender.userEvents.send(name, LARGE, false, sender.nowMs);
}

/** Names of the events in each state that was handed over since the last call. */
function handed(sender: SerfParts): string[] {
  return sender.swim.states.splice(0).map(({ recipient, state, settled }) => {
    settled({ replyBytes: 200 });
    const message = decodeSerfMessage(state);
    const slots = message.kind === "push-pull" ? (message.events ?? []) : [];
    const names = slots.flatMap((slot) => slot?.events?.map(({ name }) => name) ?? []);
    return `${recipient.name}: ${names.join(" ")}`;
  });
}

describe("an event that fits into no packet", () => {
  it("reaches every member as fast as a small one", () => {
    const cluster = new Cluster({
      seed: 1,
      memberCount: 40,
      options: { userEventSizeLimit: 9_216 },
    }).form();
    const { simulation } = cluster;
    simulation.runFor(5_000);
    const hearsWithin = (name: string, bytes: number): number => {
      const startMs = simulation.nowMs;
      cluster.call("m3", (core, nowMs) =>
        core.userEvent(name, new Uint8Array(bytes), { coalesce: false }, nowMs),
      );
      const hasAll = (): boolean =>
        cluster.names.every((member) => cluster.userEvents(member).includes(name));
      simulation.runUntil(hasAll, { withinMs: 5_000 });
      return simulation.nowMs - startMs;
    };

    const smallMs = hearsWithin("small", 100);
    const largeMs = hearsWithin("large", 9_000);

    expect(largeMs).toBeLessThanOrEqual(smallMs + 50);
    simulation.runFor(60_000);
    expect(cluster.userEvents("m7")).toEqual(["small", "large"]);
  });

  it("is sent to every live member over TCP, to some at a time, and not by gossip", () => {
    const sender = parts(40).departed("m5");

    send(sender, "deploy");
    sender.advance(0);

    expect(sender.events.at(-1)).toMatchObject({ name: "deploy" });
    expect(sender.packet(60_000)).toEqual([]);
    expect(sender.swim.states).toHaveLength(16);
    const told = [...handed(sender), ...handed(sender), ...handed(sender)];
    expect(new Set(told).size).toBe(39);
    expect(told).not.toContain("m5: deploy");
  });

  it("shares a round with others that come soon after", () => {
    const sender = parts(2);
    for (const name of ["a", "b"]) send(sender, name);
    sender.advance(0);
    expect(handed(sender)).toEqual(["m1: a b", "m0: a b"]);

    for (const name of ["c", "d"]) send(sender, name);

    expect(handed(sender.advance(1))).toEqual([]);
    expect(handed(sender.advance(1_000))).toEqual(["m1: c d", "m0: c d"]);
  });

  it("waits for slow members of the round before, but only for a gossip interval", () => {
    const sender = parts(2);
    send(sender, "a");
    sender.advance(0);

    send(sender, "b");

    expect(sender.advance(100).swim.states).toHaveLength(2);
    expect(sender.advance(100).swim.states).toHaveLength(4);
  });

  it("is held back when too much waits, and sent later", () => {
    const sender = parts(1);
    const names = Array.from(
      { length: (3 * WAITING_BYTES_LIMIT) / LARGE.length },
      (_, index) => `e${index}`,
    );

    for (const name of names) send(sender, name);

    const rounds = Array.from({ length: 10 }, () => handed(sender.advance(100))).flat();
    expect(rounds.length).toBeGreaterThan(2);
    expect(rounds.flatMap((round) => round.split(" ").slice(1))).toEqual(names);
  });

  it("is not overtaken by a small one", () => {
    const sender = parts(1);
    send(sender, "large");

    sender.userEvents.send("small", undefined, false, sender.nowMs);

    expect(sender.packet()).toEqual([]);
    expect(handed(sender.advance(50))).toEqual(["m0: large"]);
    expect(sender.packet()).toMatchObject([{ name: "small" }]);
  });

  it("ends with the member that sends it", () => {
    const sender = parts(40);
    send(sender, "deploy");
    sender.advance(0);

    sender.context.state = "shutdown";

    expect(handed(sender)).toHaveLength(16);
    expect(handed(sender)).toEqual([]);
  });
});
