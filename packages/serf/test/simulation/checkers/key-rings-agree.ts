/**
 * Invariant: all members eventually have the same keys and the same primary key.
 *
 * Source: Serf specification §12.
 */
import type { Keyring } from "@x/swim";

/** Describes each keyring that differs from the first member's keyring. */
export function keyRingDifferences(rings: ReadonlyMap<string, Keyring>): readonly string[] {
  const [first, ...others] = [...rings].map(([name, ring]) => ({ name, keys: keysOf(ring) }));
  return others.flatMap(({ name, keys }) =>
    keys === first?.keys ? [] : [`${name} holds ${keys}, ${first?.name} ${first?.keys}`],
  );
}

/** Formats a keyring with the primary key first and the remaining keys sorted. */
function keysOf(ring: Keyring): string {
  const [primary = "none", ...others] = ring.keys.map((key) => `key ${key[0]}`);
  return [`${primary} (primary)`, ...others.toSorted()].join(", ");
}
