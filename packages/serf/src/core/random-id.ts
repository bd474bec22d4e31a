/** Ids of runs and clusters. */
import { ID_SPAN } from "../wire/session-codec.ts";

/** A number from 1 to below `ID_SPAN`. Members with different names get different ones even from one seed. */
export function randomId(name: string, random: () => number): number {
  const hash = nameHash(name);
  const half = (): number => murmurMix(hash, Math.floor(random() * 2 ** 32));
  return (half() * 2 ** 16 + (half() >>> 16)) % ID_SPAN || 1;
}

/** 32 bits. Events name their sender with it, so it must never change. */
export function nameHash(name: string): number {
  let hash = 0;
  for (let index = 0; index < name.length; index += 1)
    hash = murmurMix(hash, name.charCodeAt(index));
  return hash;
}

/** Hashes two numbers of 32 bits into one. Source: the finaliser of MurmurHash3 (Austin Appleby). */
export function murmurMix(hash: number, value: number): number {
  let mixed = Math.imul(hash ^ value, 0x85eb_ca6b);
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2_ae35);
  return (mixed ^ (mixed >>> 16)) >>> 0;
}
