import { once } from "node:events";
import { PassThrough } from "node:stream";
import { setImmediate as nextTurn } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import { BoundedOutput, OUTPUT_BYTES_LIMIT } from "../../src/log/bounded-output.ts";

const line = `${"x".repeat(1_023)}\n`;

describe("BoundedOutput", () => {
  it("batches writes until the end of the event loop iteration or an explicit flush", async () => {
    const stream = new PassThrough({ objectMode: true });
    const output = new BoundedOutput(stream, () => {});

    output.write("one\n");
    output.write("two\n");
    await nextTurn();
    output.write("three\n");
    output.flush();
    output.write("four\n");
    await nextTurn();

    expect(await stream.end().toArray()).toEqual(["one\ntwo\n", "three\n", "four\n"]);
  });

  it("drops lines while the reader is stalled, and then reports the count", async () => {
    const stream = new PassThrough();
    const losses: number[] = [];
    const output = new BoundedOutput(stream, (count) => losses.push(count));

    for (let count = 0; count < 5_000; count += 1) {
      output.write(line + line);
      output.flush();
    }
    expect(stream.writableLength).toBeLessThanOrEqual(OUTPUT_BYTES_LIMIT + 2 * line.length);
    let readBytes = 0;
    stream.on("data", (bytes: Buffer) => (readBytes += bytes.length));
    await once(stream, "drain");
    await once(stream.end(), "end");

    expect(losses).toEqual([10_000 - readBytes / line.length]);
  });

  it("waits for earlier writes, even if the stream would complete an empty write first", async () => {
    const pending: (() => void)[] = [];
    const write = (text: string, done: () => void) => (text === "" ? done() : pending.push(done));
    const output = new BoundedOutput({ write }, () => {});
    output.write(line);
    let isWritten = false;

    const written = output.written(3_600_000).then(() => (isWritten = true));
    await nextTurn();
    expect(isWritten).toBe(false);

    for (const done of pending) done();
    await written;
  });

  it("times out when waiting for a stalled reader", async () => {
    const stream = new PassThrough();
    const output = new BoundedOutput(stream, () => {});
    output.write(line.repeat(1_000));

    await output.written(1);

    expect(stream.writableLength).toBeGreaterThan(0);
  });
});
