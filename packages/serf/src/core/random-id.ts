/** Generates random IDs for sender sessions and clusters. */
import { ID_SPAN } from "../wire/session-codec.ts";

/** Returns an ID in [1, `ID_SPAN`). Mixing in the name separates members that share a PRNG seed. */
export function randomId(name: string, random: () => number): number {
  const hash = nameHash(name);
  const half = (): number => murmurMix(hash, Math.floor(random() * 2 ** 32));
  return (half() * 2 ** 16 + (half() >>> 16)) % ID_SPAN || 1;
}

/** Returns a 32-bit hash. It identifies an event's sender on the wire, so it must never change. */
export function nameHash(name: string): number {
  let hash = 0;
  for (let index = 0; index < name.length; index += 1)
    hash = murmurMix(hash, name.charCodeAt(index));
  return hash;
}

/**
 * Hashes two numbers of 32 bits into one. Source: the finaliser of MurmurHash3 (Austin Appleby).
 */
export function murmurMix(hash: number, value: number): number {
  let mixed = Math.imul(hash ^ value, 0x85eb_ca6b);
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2_ae35);
  return (mixed ^ (mixed >>> 16)) >>> 0;
}
