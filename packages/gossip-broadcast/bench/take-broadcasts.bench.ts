/** Measures the cost of single queue operations at different queue sizes. */
import { test } from "vitest";
import { TransmitLimitedQueue } from "@x/gossip-broadcast";

const PACKET_BYTES = 1400;
const OVERHEAD_BYTES = 2;

/**
 * Creates a queue of `count` broadcasts of 60 to 260 bytes. A broadcast that reaches its retransmit
 * limit is queued again, so the queue keeps its size during the benchmark.
 */
function filled(count: number): TransmitLimitedQueue {
  const queue = new TransmitLimitedQueue({ retransmitMultiplier: 4, memberCount: () => count });
  const enqueue = (index: number): void =>
    queue.enqueue({
      payload: payloadFor(index),
      key: `member-${index}`,
      finished: (reason) => {
        if (reason === "transmitted") enqueue(index);
      },
    });
  for (let index = 0; index < count; index += 1) enqueue(index);
  return queue;
}

function payloadFor(index: number): Uint8Array {
  return new Uint8Array(60 + ((index * 7919) % 201));
}

for (const count of [100, 10_000, 100_000]) {
  test(`${count} queued broadcasts`, async ({ bench }) => {
    const queue = filled(count);
    const payloads = Array.from({ length: 1024 }, (_, index) => payloadFor(index));
    let next = 0;
    await bench("fill one packet of 1400 bytes", () => {
      queue.take(OVERHEAD_BYTES, PACKET_BYTES);
    }).run();
    await bench("replace one named broadcast", () => {
      next += 1;
      queue.enqueue({
        payload: payloads[next % 1024] ?? payloadFor(next),
        key: `member-${(next * 104_729) % count}`,
      });
    }).run();
    await bench("look up a key", () => {
      next += 1;
      queue.has(`member-${next % count}`);
    }).run();
  });
}

test("empty queue", async ({ bench }) => {
  const queue = filled(0);
  await bench("fill one packet", () => {
    queue.take(OVERHEAD_BYTES, PACKET_BYTES);
  }).run();
});

test("100000 queued broadcasts, refilled before each iteration", async ({ bench }) => {
  let queue = filled(0);
  const beforeEach = (): void => {
    queue = filled(100_000);
  };
  await bench("prune to 4096", { beforeEach }, () => {
    queue.prune(4096);
  }).run({ iterations: 5, time: 0, warmupIterations: 1, warmupTime: 0 });
});
