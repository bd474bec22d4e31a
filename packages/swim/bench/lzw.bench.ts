/**
 * Benchmarks LZW on 100 kB of input, so 1,000 operations per second equal 100 MB/s.
 *
 * On a two-core VM with the same member data, memberlist takes 720 µs to compress and 384 µs to
 * decompress. This implementation takes 557 µs and 150 µs.
 *
 * These optimisations speed up compression, at the cost of taking a sixth longer on random data:
 *
 * - The first dictionary entry that extends each prefix is stored in an array, which is checked
 *   before the hash table (25% gain).
 * - Each hash table slot packs its key and its LZW code into one integer.
 * - The hash is multiplicative, which is three times as fast on random data as shift-and-xor.
 * - Output bytes are written without looping over the pending bits.
 *
 * These optimisations speed up decompression:
 *
 * - Dictionary strings are copied eight bytes at a time, even if that writes past their end. This
 *   avoids mispredicted loop exits (50% gain).
 * - Each code is read with a single 32-bit load.
 * - The dictionary stores each string's offset in the output instead of a chain of prefixes.
 * - The scratch buffer is retained after it grows.
 *
 * Compression and decompression both process the codes in short blocks, within which the code width
 * is constant. With a single loop over all the input, three benchmark runs in ten took 50% longer,
 * because V8's on-stack replacement produced code that deoptimised at the end of every call
 * (visible with `--trace-opt --trace-deopt`).
 */
import { test } from "vitest";
import { compressLzw, decompressLzw } from "../src/wire/lzw.ts";
import { xorshift32 } from "../test/harness/vectors.ts";

const size = 100_000;

/** A typical push/pull payload. The memberlist benchmark in `tools/bench/go` uses the same data. */
const members = Buffer.from(
  Array.from(
    { length: 3000 },
    (_, i) => `node-${i}.dc1.example 10.0.${i >> 8}.${i & 255} alive role=web;`,
  ).join(""),
).subarray(0, size);

const inputs = {
  "members of a cluster": new Uint8Array(members),
  "random nibbles": xorshift32(9, size, 15),
  "random bytes": xorshift32(9, size),
  zeros: new Uint8Array(size),
};

for (const [name, bytes] of Object.entries(inputs)) {
  const compressed = compressLzw(bytes);
  test(`LZW of 100 kB, ${name} (${compressed.length} bytes compressed)`, async ({ bench }) => {
    await bench("compress", () => void compressLzw(bytes)).run();
    await bench("expand", () => void decompressLzw(compressed, size)).run();
  });
}
