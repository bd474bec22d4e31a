/** Generates random IDs for sender sessions and clusters. */
import { ID_SPAN } from "../wire/session-codec.ts";

/**
 * Returns a random ID in [1, `ID_SPAN`). The member's name is mixed in, so that members with the
 * same PRNG seed still get different IDs.
 */
export function randomId(name: string, random: () => number): number {
  const hash = nameHash(name);
  const half = (): number => murmurMix(hash, Math.floor(random() * 2 ** 32));
  return (half() * 2 ** 16 + (half() >>> 16)) % ID_SPAN || 1;
}

/**
 * Returns a 32-bit hash of a name. The hash identifies an event's sender on the wire, so the
 * algorithm must never change.
 */
export function nameHash(name: string): number {
  let hash = 0;
  for (let index = 0; index < name.length; index += 1)
    hash = murmurMix(hash, name.charCodeAt(index));
  return hash;
}

/**
 * Mixes two 32-bit numbers into one hash. Source: the finaliser of MurmurHash3 (Austin Appleby).
 */
export function murmurMix(hash: number, value: number): number {
  let mixed = Math.imul(hash ^ value, 0x85eb_ca6b);
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2_ae35);
  return (mixed ^ (mixed >>> 16)) >>> 0;
}
