import { expect, it } from "vitest";
import { withAbsoluteLinks } from "../../release/link-repository.ts";

const linked = (markdown: string): string =>
  withAbsoluteLinks(markdown, "packages/swim", "https://example.com/blob/1");

it("links to the repository for a target outside the package", () => {
  expect(
    linked("See [`serf`\nand more](../../docs/tour.md#start-a-cluster), or [Serf](../serf)."),
  ).toBe(
    "See [`serf`\nand more](https://example.com/blob/1/docs/tour.md#start-a-cluster), or [Serf](https://example.com/blob/1/packages/serf).",
  );
});

it("leaves code, anchors, absolute links and links within the package unchanged", () => {
  const text =
    "[a](#b) [c](https://example.com) [d](src/swim.ts#L1) `t[k](../v)`\n```ts\nt[k](../v);\n```\n";

  expect(linked(text)).toBe(text);
});
