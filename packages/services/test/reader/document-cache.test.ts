import { expect, it } from "vitest";
import type { ServiceDocument } from "../../src/announcement/service-document.ts";
import { CACHE_INSTANCE_LIMIT, DocumentCache } from "../../src/reader/document-cache.ts";

it("rejects a document while the cache holds too many instances", () => {
  const cache = new DocumentCache();
  const add = (hash: string, instanceCount: number): readonly string[] => {
    cache.updateReferences(hash, [], [hash]);
    // An empty position is no instance.
    const document = [undefined, ...Array<object>(instanceCount).fill({})] as ServiceDocument;
    return cache.add(hash, document, Uint8Array.of(0));
  };
  add("a", CACHE_INSTANCE_LIMIT - 1);
  add("b", 1);

  expect(() => add("c", 1)).toThrow("limited to 600000 instances");
  cache.updateReferences("b", ["b"], []);
  expect(add("c", 1)).toEqual(["c"]);
});
