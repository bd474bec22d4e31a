import { expect, it } from "vitest";
import { resolveLinks } from "../../release/packed-links.mjs";

const page = {
  directory: "packages/swim",
  isPacked: (path: string) => path === "packages/swim/src/swim.ts",
};
const markdown =
  "See [`serf`\nand more](../../docs/tour.md#start-a-cluster), or [Swim](src/swim.ts#L1).";

it("links to the repository for a target outside the package", () => {
  expect(resolveLinks(markdown, { ...page, sourceUrl: "https://example.com/blob/1" })).toBe(
    "See [`serf`\nand more](https://example.com/blob/1/docs/tour.md#start-a-cluster), or [Swim](src/swim.ts#L1).",
  );
});

it("names the target's path if the repository has no URL", () => {
  expect(resolveLinks(markdown, { ...page, sourceUrl: undefined })).toBe(
    "See `serf`\nand more (`docs/tour.md#start-a-cluster`), or [Swim](src/swim.ts#L1).",
  );
});

it("leaves code, anchors and absolute links unchanged", () => {
  const text =
    "[a](#b) [c](https://example.com) `table[key](value)`\n```ts\ntable[key](value);\n```\n";

  expect(resolveLinks(text, { ...page, sourceUrl: undefined })).toBe(text);
});
