import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { EventBuffer, type Overflow } from "../../../src/node/driver/event-buffer.ts";

type Item = number | Overflow;

/** Collects items until the iterator ends. */
async function drain(reader: AsyncIterableIterator<Item>): Promise<Item[]> {
  const items: Item[] = [];
  for await (const item of reader) items.push(item);
  return items;
}

describe("EventBuffer", () => {
  it("buffers only the events that follow the subscription", async () => {
    const buffer = new EventBuffer<number>();
    buffer.push(1);
    const reader = buffer.subscribe();
    buffer.push(2);
    buffer.push(3);
    buffer.close();

    expect(await drain(reader)).toEqual([2, 3]);
  });

  it("gives every event to every reader", async () => {
    const buffer = new EventBuffer<number>();
    const readers = [buffer.subscribe(), buffer.subscribe()];
    buffer.push(1);
    buffer.close();

    expect(await Promise.all(readers.map(drain))).toEqual([[1], [1]]);
  });

  it("resolves pending reads", async () => {
    const buffer = new EventBuffer<number>();
    const reader = buffer.subscribe();
    const [first, second] = [reader.next(), reader.next()];

    buffer.push(1);
    buffer.push(2);

    expect(await first).toEqual({ done: false, value: 1 });
    expect(await second).toEqual({ done: false, value: 2 });
  });

  it("drops events at its limit and marks the gap with an overflow count", async () => {
    const buffer = new EventBuffer<number>({ bufferLimit: 2 });
    const reader = buffer.subscribe();
    for (const event of [1, 2, 3, 4, 5]) buffer.push(event);
    const first = await reader.next();
    const second = await reader.next();
    buffer.push(6);
    buffer.close();

    expect([first.value, second.value]).toEqual([1, 2]);
    expect(await drain(reader)).toEqual([{ kind: "overflow", droppedCount: 3 }, 6]);
  });

  it("frees the queue when the reader exits its loop", async () => {
    const buffer = new EventBuffer<number>();
    const reader = buffer.subscribe();
    buffer.push(1);

    for await (const _event of reader) break;

    expect(buffer.readerCount).toBe(0);
    expect(await reader.next()).toEqual({ done: true, value: undefined });
  });

  it("ends a waiting reader when it closes", async () => {
    const buffer = new EventBuffer<number>();
    const next = buffer.subscribe().next();

    buffer.close();
    buffer.close();

    expect(await next).toEqual({ done: true, value: undefined });
    expect(await drain(buffer.subscribe())).toEqual([]);
  });

  it("throws the signal's reason out of the loop, and forgets the reader", async () => {
    const buffer = new EventBuffer<number>();
    const controller = new AbortController();
    const reader = buffer.subscribe({ signal: controller.signal });
    buffer.push(1);
    const waiting = drain(reader);
    const late = new Error("enough");

    controller.abort(late);

    await expect(waiting).rejects.toBe(late);
    await expect(reader.next()).rejects.toBe(late);
    expect(buffer.readerCount).toBe(0);
  });

  it("never subscribes for a signal that is already aborted", async () => {
    const buffer = new EventBuffer<number>();
    const reader = buffer.subscribe({ signal: AbortSignal.abort("no") });

    await expect(reader.next()).rejects.toBe("no");
    expect(buffer.readerCount).toBe(0);
  });

  it("rejects a limit that is not a positive whole number", () => {
    expect(() => new EventBuffer({ bufferLimit: 0 })).toThrow(RangeError);
    expect(() => new EventBuffer().subscribe({ bufferLimit: 1.5 })).toThrow(
      "bufferLimit must be an integer >= 1, got 1.5",
    );
  });

  it("keeps the order and counts every lost event, in any order of reads and writes", async () => {
    await fc.assert(
      fc.property(
        fc.integer({ min: 1, max: 5 }),
        fc.array(fc.constantFrom("push", "read"), { maxLength: 200 }),
        async (bufferLimit, steps) => {
          const buffer = new EventBuffer<number>({ bufferLimit });
          const reader = buffer.subscribe();
          const seen: Item[] = [];
          let pushedCount = 0;
          let waitingCount = 0;
          for (const step of steps) {
            if (step === "push") buffer.push((pushedCount += 1));
            else if (waitingCount < pushedCount) {
              waitingCount += 1;
              void reader.next().then((result) => {
                if (result.done !== true) seen.push(result.value);
              });
            }
          }
          buffer.close();
          seen.push(...(await drain(reader)));
          // Events are numbered consecutively from 1, so the next expected number rises by one
          // after an event, and by the number of dropped events after an overflow marker.
          let next = 1;
          const numbersSeen: number[] = [];
          const numbersDue: number[] = [];
          for (const item of seen) {
            if (typeof item === "number") {
              numbersSeen.push(item);
              numbersDue.push(next);
            }
            next += typeof item === "number" ? 1 : item.droppedCount;
          }
          expect(numbersSeen).toEqual(numbersDue);
          expect(next).toBe(pushedCount + 1);
        },
      ),
    );
  });

  it("reads a long queue in order", async () => {
    const buffer = new EventBuffer<number>({ bufferLimit: 10_000 });
    const reader = buffer.subscribe();
    for (let event = 0; event < 10_000; event += 1) buffer.push(event);
    buffer.close();

    const items = await drain(reader);

    expect(items.length).toBe(10_000);
    expect(items.every((item, index) => item === index)).toBe(true);
  });
});

it("drops events above the byte limit, and has room again after a read", async () => {
  const buffer = new EventBuffer<string>({ bytesLimit: 5, sizeOf: ({ length }) => length });
  const reader = buffer.subscribe();
  for (const event of ["abc", "de", "f", "g"]) buffer.push(event);

  const items = [(await reader.next()).value];
  buffer.push("hij");
  buffer.close();
  for await (const item of reader) items.push(item);

  expect(items).toEqual(["abc", "de", { kind: "overflow", droppedCount: 2 }, "hij"]);
});
