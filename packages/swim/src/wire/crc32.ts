/**
 * The checksum of datagrams: CRC-32 (IEEE 802.3, reflected polynomial edb88320).
 *
 * On Node and Bun, the core uses `zlib.crc32`. This pure JavaScript fallback is for other
 * environments, such as browsers.
 *
 * Source: wire specification §6.
 */

/** Computes a CRC-32 as an unsigned 32-bit integer, like `zlib.crc32`. */
export type Crc32 = (bytes: Uint8Array) => number;

/**
 * The CRC lookup table. It is built on first use, because the loop that builds it triggers V8's
 * optimising compiler, which takes 3.5 MiB of memory. An agent that never uses the table avoids
 * that cost.
 */
let remainders: Int32Array | undefined;

function remainderOf(byte: number): number {
  let crc = byte;
  for (let bit = 0; bit < 8; bit += 1) crc = (crc >>> 1) ^ (crc & 1 ? 0xedb88320 : 0);
  return crc;
}

/**
 * Computes a CRC-32 in pure JavaScript.
 *
 * @example
 * portableCrc32(Uint8Array.of(0x61)).toString(16); // => "e8b7be43"
 */
export const portableCrc32: Crc32 = (bytes) => {
  remainders ??= Int32Array.from({ length: 256 }, (_, byte) => remainderOf(byte));
  let crc = -1;
  for (let at = 0; at < bytes.length; at += 1) {
    crc = (crc >>> 8) ^ (remainders[(crc ^ (bytes[at] ?? 0)) & 0xff] ?? 0);
  }
  return ~crc >>> 0;
};
