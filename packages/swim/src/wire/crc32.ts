/**
 * The checksum of datagrams: CRC-32 (IEEE 802.3, reflected polynomial edb88320).
 *
 * On Node and Bun the core gets `zlib.crc32`. The plain version here serves a core that gets none,
 * such as one in a browser.
 *
 * Source: wire specification §6.
 */

/** Calculates the CRC-32 of all bytes, as `zlib.crc32` does. @returns 0 to 2³² − 1. */
export type Crc32 = (bytes: Uint8Array) => number;

/** Made at its first use: the loop starts V8's optimizer, which costs an agent 3.5 MiB. */
let remainders: Int32Array | undefined;

function remainderOf(byte: number): number {
  let crc = byte;
  for (let bit = 0; bit < 8; bit += 1) crc = (crc >>> 1) ^ (crc & 1 ? 0xedb88320 : 0);
  return crc;
}

/**
 * @example
 * plainCrc32(Uint8Array.of(0x61)).toString(16); // => "e8b7be43"
 */
export const portableCrc32: Crc32 = (bytes) => {
  remainders ??= Int32Array.from({ length: 256 }, (_, byte) => remainderOf(byte));
  let crc = -1;
  for (let at = 0; at < bytes.length; at += 1) {
    crc = (crc >>> 8) ^ (remainders[(crc ^ (bytes[at] ?? 0)) & 0xff] ?? 0);
  }
  return ~crc >>> 0;
};
