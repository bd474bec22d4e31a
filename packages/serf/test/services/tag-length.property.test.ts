import { encodedLength } from "@x/services/internal";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { encodeTags } from "../../src/wire/tag-codec.ts";

it("@x/services counts the bytes of tags as the codec writes them", async () => {
  const text = fc.string({ unit: "binary", maxLength: 40, size: "max" });

  await fc.assert(
    fc.property(fc.dictionary(text, text, { maxKeys: 20, size: "max" }), (tags) => {
      expect(encodedLength(tags)).toBe(encodeTags(tags, 5).length);
    }),
  );
});
