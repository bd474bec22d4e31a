/** Generates fuzz inputs by mutating the seed corpus or drawing random bytes. */
import type { SeededRandom } from "@x/simulator";

/** The share of inputs that are random bytes. */
const NOISE_RATIO = 0.05;
const NOISE_BYTES = 600;
const CHANGE_LIMIT = 4;

/** Bytes that are special to parsers: integer boundaries, MessagePack tags, JSON punctuation. */
const EDGES: readonly number[] = [
  0, 1, 8, 9, 12, 34, 44, 58, 91, 92, 93, 123, 125, 0x7f, 0x80, 0x8f, 0x90, 0x9f, 0xa0, 0xbf, 0xc0,
  0xc4, 0xc6, 0xca, 0xcb, 0xcc, 0xcf, 0xd3, 0xd9, 0xdb, 0xdc, 0xdd, 0xde, 0xdf, 0xf4, 0xff,
];

/** Returns a mutated seed input or, occasionally, random bytes. */
export function hostileBytes(seeds: readonly Uint8Array[], random: SeededRandom): Uint8Array {
  if (seeds.length === 0 || random.chance(NOISE_RATIO)) {
    const bytes = new Uint8Array(random.below(NOISE_BYTES));
    random.fill(bytes);
    return bytes;
  }
  let bytes = random.pick(seeds);
  const changeCount = 1 + random.below(CHANGE_LIMIT);
  for (let change = 0; change < changeCount; change += 1) {
    const at = random.below(Math.max(1, bytes.length));
    const [middle, rest] = mutateTail(bytes, at, seeds, random);
    bytes = new Uint8Array(Buffer.concat([bytes.subarray(0, at), middle, rest]));
  }
  return bytes;
}

/** Applies one mutation. Returns two chunks that together replace the bytes from `at` onwards. */
function mutateTail(
  bytes: Uint8Array,
  at: number,
  seeds: readonly Uint8Array[],
  random: SeededRandom,
): readonly [Uint8Array, Uint8Array] {
  const rest = bytes.subarray(at);
  const edge = Uint8Array.of(random.pick(EDGES));
  switch (random.below(8)) {
    case 0:
      return [NOTHING, NOTHING];
    case 1:
      return [random.pick(seeds).subarray(at), NOTHING];
    case 2:
      return [edge, rest];
    case 3:
      return [rest, random.pick(seeds)];
    case 4: {
      // Repeat a slice to produce deep nesting, long values or many messages about one member.
      const part = rest.subarray(0, 1 + random.below(random.chance(0.5) ? 4 : 64));
      const count = 1 + random.below(random.chance(0.9) ? 8 : 200);
      return [Buffer.concat(Array.from({ length: count }, () => part)), rest];
    }
    case 5: {
      // Overwrite one to four bytes to imitate a very large length or count field.
      const length = Uint8Array.of(0xff, 0xff, 0xff, ...edge).subarray(random.below(4));
      return [length, rest.subarray(length.length)];
    }
    case 6:
      return [edge, rest.subarray(1)];
    default:
      return [Uint8Array.of((rest[0] ?? 0) ^ (1 << random.below(8))), rest.subarray(1)];
  }
}

const NOTHING = new Uint8Array(0);
