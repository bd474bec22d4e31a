/**
 * The hash of keys and names. Members of different versions must agree on it, so it never changes:
 * `test/vectors/owners.json` records it.
 *
 * Source: 32-bit FNV-1a (Fowler, Noll, Vo) of the UTF-8 bytes, then the finaliser of MurmurHash3
 * (Appleby), without which similar texts would have similar hashes.
 */

const FNV_OFFSET = 0x811c_9dc5;
const FNV_PRIME = 0x0100_0193;

const UTF8 = new TextEncoder();

/** @returns 32 bits, as a signed number. */
export function hashString(text: string): number {
  let hash = FNV_OFFSET | 0;
  for (let index = 0; index < text.length; index += 1) {
    const code = text.charCodeAt(index);
    if (code >= 0x80) return finish(UTF8.encode(text.slice(index)).reduce(addByte, hash));
    hash = addByte(hash, code);
  }
  return finish(hash);
}

function addByte(hash: number, byte: number): number {
  return Math.imul(hash ^ byte, FNV_PRIME);
}

function finish(hash: number): number {
  let mixed = Math.imul(hash ^ (hash >>> 16), 0x85eb_ca6b);
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2_ae35);
  return mixed ^ (mixed >>> 16);
}
