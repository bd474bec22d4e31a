/**
 * Compares the default settings with standard gossip on a few simulated networks, and checks that
 * the comparison can fail. `networks.nightly.test.ts` covers all the networks.
 */
import { expect, it } from "vitest";
import { compare, unlisted } from "../src/networks/comparison.ts";
import { NETWORKS } from "../src/networks/networks.ts";

it.each(
  NETWORKS.filter(({ title }) => /only TCP|1,200|accepts no|through others|policer/.test(title)),
)("the defaults are no worse than standard gossip: $title", (network) =>
  expect(unlisted(network, compare(network))).toEqual([]),
);

it("reports a worse result unless it is a documented trade-off", () => {
  const [network = { title: "" }] = NETWORKS.filter(({ pays }) => pays?.price === "refusals");
  const differences = compare(network);

  expect(unlisted(network, differences)).toEqual([]);
  expect(unlisted({ title: "without a price" }, differences)).toContainEqual(
    expect.objectContaining({ figure: "false positives" }),
  );
});
