/** The quick part of `networks.nightly.test.ts`, and the proof that the comparison can fail. */
import { expect, it } from "vitest";
import { compare, unlisted } from "../src/networks/comparison.ts";
import { NETWORKS } from "../src/networks/networks.ts";

it.each(
  NETWORKS.filter(({ title }) => /only TCP|1,200|accepts no|through others|policer/.test(title)),
)("default members are no worse than plain ones: $title", (network) =>
  expect(unlisted(network, compare(network))).toEqual([]),
);

it("a disadvantage counts unless it is the listed price", () => {
  const [network = { title: "" }] = NETWORKS.filter(({ pays }) => pays?.price === "refusals");
  const differences = compare(network);

  expect(unlisted(network, differences)).toEqual([]);
  expect(unlisted({ title: "without a price" }, differences)).toContainEqual(
    expect.objectContaining({ figure: "false positives" }),
  );
});
