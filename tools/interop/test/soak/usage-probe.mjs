/** Preloaded into each measured process. It answers the IPC message `measure` with a `Usage`. */
import { readdirSync } from "node:fs";
import { Session } from "node:inspector/promises";
import { setImmediate as nextTurn } from "node:timers/promises";
import { getHeapCodeStatistics, writeHeapSnapshot } from "node:v8";

/** Finalisers run between collections, and background work briefly holds memory and sockets. */
const SAMPLE_COUNT = 2;

const inspector = new Session();
inspector.connect();

process.on("disconnect", () => process.exit(1));
process.on("message", ({ id, command, argument }) => {
  if (command === "measure") void measure(id, argument);
});

async function measure(id, snapshotPath) {
  // Unlike `gc()`, this also empties V8's own caches, which could otherwise shrink and hide a leak.
  await inspector.post("HeapProfiler.collectGarbage");
  const result = { bytes: Infinity, descriptors: Infinity };
  for (let sample = 0; sample < SAMPLE_COUNT; sample += 1) {
    await nextTurn();
    result.bytes = Math.min(result.bytes, liveBytes());
    result.descriptors = Math.min(result.descriptors, readdirSync("/proc/self/fd").length);
  }
  result.bufferBytes = process.memoryUsage().arrayBuffers;
  if (snapshotPath) writeHeapSnapshot(snapshotPath);
  process.send({ id, result });
}

/** Compiled code is excluded, because it grows whenever a rare path runs for the first time. */
function liveBytes() {
  globalThis.gc();
  // Read this first. Once V8 allocates again, it may count up to 256 KB of free space as used.
  const memory = process.memoryUsage();
  const code = getHeapCodeStatistics();
  const codeBytes = code.code_and_metadata_size + code.bytecode_and_metadata_size;
  return memory.heapUsed + memory.arrayBuffers - codeBytes;
}
