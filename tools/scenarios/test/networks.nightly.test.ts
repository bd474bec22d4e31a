/** `networks.long.test.ts` runs some of these for every change. */
import { expect, it } from "vitest";
import { compare, unlisted } from "../src/networks/comparison.ts";
import { NETWORKS } from "../src/networks/networks.ts";

it.each(NETWORKS)(
  "default members are no worse than plain ones, but for a listed price: $title",
  (network) => expect(unlisted(network, compare(network))).toEqual([]),
  300_000,
);
