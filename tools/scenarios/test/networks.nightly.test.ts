/**
 * Compares the default settings with standard gossip on every simulated network.
 * `networks.long.test.ts` runs a subset in CI.
 */
import { expect, it } from "vitest";
import { compare, unlisted } from "../src/networks/comparison.ts";
import { NETWORKS } from "../src/networks/networks.ts";

it.each(NETWORKS)(
  "the defaults are no worse than standard gossip, except for documented trade-offs: $title",
  (network) => expect(unlisted(network, compare(network))).toEqual([]),
  300_000,
);
