/** Compares key lookup speed with the `hashring` package. Each iteration does 1,000 lookups. */
import HashRing from "hashring";
import { test } from "vitest";
import { Ownership } from "@x/shards";

for (const memberCount of [10, 1_000]) {
  // `hashring` caches the last 5,000 keys. Measure one key set that fits in that cache and one that
  // does not.
  for (const keyCount of [1_000, 200_000]) {
    test(`${memberCount} members, ${keyCount} keys in turn`, async ({ bench }) => {
      const names = Array.from({ length: memberCount }, (_, index) => `worker-${index}`);
      const keys = Array.from({ length: keyCount }, (_, index) => `user:${index}`);
      const ownership = new Ownership(names);
      const ring = new HashRing(names);
      let next = 0;
      const lookUp = (find: (key: string) => unknown) => (): void => {
        for (let count = 0; count < 1_000; count += 1) find(keys[(next += 1) % keyCount] ?? "");
      };

      await bench(
        "@x/shards",
        lookUp((key) => ownership.owner(key)),
      ).run();
      await bench(
        "hashring",
        lookUp((key) => ring.get(key)),
      ).run();
    });
  }
}
