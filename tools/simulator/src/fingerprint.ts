/**
 * A fast, non-cryptographic 64-bit hash of packets and strings.
 *
 * The timeline feeds these hashes to SHA-256, because running SHA-256 on whole packets would cost
 * more than the protocol code under test.
 *
 * Source: two lanes of MurmurHash3's 32-bit mix (Austin Appleby), with different multipliers.
 */

/** Hashes bytes or a string to 64 bits, returned as two 32-bit halves. */
export function fingerprint(content: Uint8Array | string): readonly [number, number] {
  let low = content.length | 0;
  let high = ~content.length;
  if (typeof content === "string") {
    for (let index = 0; index < content.length; index += 1) {
      const unit = content.charCodeAt(index);
      low = Math.imul(low ^ unit, 0x01000193);
      high = Math.imul((high + unit) | 0, 0x85ebca6b);
      high = (high << 13) | (high >>> 19);
    }
  } else {
    const end = content.length & ~3;
    for (let index = 0; index < end; index += 4) {
      const word =
        (content[index] as number) |
        ((content[index + 1] as number) << 8) |
        ((content[index + 2] as number) << 16) |
        ((content[index + 3] as number) << 24);
      low = Math.imul(low ^ word, 0xcc9e2d51);
      low = (low << 15) | (low >>> 17);
      high = Math.imul((high + word) | 0, 0x1b873593);
      high = (high << 13) | (high >>> 19);
    }
    for (let index = end; index < content.length; index += 1) {
      low = Math.imul(low ^ (content[index] as number), 0x01000193);
      high = Math.imul((high + (content[index] as number)) | 0, 0x85ebca6b);
    }
  }
  return [finalMix(low ^ high), finalMix((high + Math.imul(low, 5)) | 0)];
}

function finalMix(value: number): number {
  let mixed = Math.imul(value ^ (value >>> 16), 0x85ebca6b);
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35);
  return mixed ^ (mixed >>> 16);
}
