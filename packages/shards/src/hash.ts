/**
 * The hash function for keys and member names. It must never change, because all releases have to
 * agree on key ownership. `test/vectors/owners.json` pins its output.
 *
 * Source: 32-bit FNV-1a (Fowler, Noll, Vo) over the UTF-8 bytes, followed by the MurmurHash3
 * finaliser (Appleby). Without the finaliser, similar strings would have similar hashes.
 */

const FNV_OFFSET = 0x811c_9dc5;
const FNV_PRIME = 0x0100_0193;

const UTF8 = new TextEncoder();

/** Hashes a string to a signed 32-bit integer. */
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
