import { createTestNetwork } from "@x/serf/testing";
import { describe, expect, it } from "vitest";
import { OwnerSlots, QUEUE_LIMIT } from "../src/owner-slots.ts";

function takeAll(slots: OwnerSlots, owner: string): number {
  let count = 0;
  while (slots.tryTake(owner)) count += 1;
  return count;
}

describe("OwnerSlots", () => {
  it("leaves room for another owner, and is shared by a member's queries", () => {
    const member = { clock: createTestNetwork().clock, outstandingQueryLimit: 64 };

    const counts = ["a", "b", "c"].map((owner) => takeAll(OwnerSlots.of(member), owner));

    expect(counts).toEqual([32, 16, 8]);
  });

  it("resumes calls in order, and skips those that were aborted or timed out", async () => {
    await using network = createTestNetwork();
    const slots = OwnerSlots.of({ clock: network.clock, outstandingQueryLimit: 2 });
    const controller = new AbortController();
    const ends: unknown[] = [];
    takeAll(slots, "a");
    const wait = (label: string, limitMs: number, signal?: AbortSignal): void =>
      void slots.wait("a", limitMs, signal).then(
        () => ends.push(label),
        (error: { code?: string }) => ends.push(error.code ?? error),
      );
    wait("hasty", 100);
    wait("cancelled", 9_000, controller.signal);
    wait("first", 9_000);
    wait("second", 9_000);

    controller.abort("aborted");
    await network.advance(200);
    slots.release("a");
    await network.advance(1);
    expect(ends).toEqual(["aborted", "query-timeout", "first"]);

    slots.release("a");
    await network.advance(1);
    slots.release("a");
    expect(ends.at(-1)).toBe("second");
    expect(takeAll(slots, "b")).toBe(1);
  });

  it("gives a slot that one owner frees to a call that waits for another owner", async () => {
    await using network = createTestNetwork();
    const slots = OwnerSlots.of({ clock: network.clock, outstandingQueryLimit: 2 });
    expect(["a", "b", "c"].map((owner) => takeAll(slots, owner))).toEqual([1, 1, 0]);
    const waiting = slots.wait("c", 9_000, undefined);

    slots.release("a");

    await expect(network.until(waiting, { withinMs: 10 })).resolves.toBeUndefined();
  });

  it("bounds the queue of each owner", async () => {
    const clock = { nowMs: () => 0, startTimer: () => ({ cancel() {} }) };
    const slots = OwnerSlots.of({ clock, outstandingQueryLimit: 2 });
    takeAll(slots, "a");

    for (let count = 0; count < QUEUE_LIMIT; count += 1) void slots.wait("a", 1, undefined);

    await expect(slots.wait("a", 1, undefined)).rejects.toMatchObject({ code: "query-limit" });
    expect(slots.tryTake("b")).toBe(true);
  });
});
