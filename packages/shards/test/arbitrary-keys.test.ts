import { deepStrictEqual } from "node:assert";
import { createTestNetwork } from "@x/serf/testing";
import { followShards } from "@x/shards";
import * as fc from "fast-check";
import { it } from "vitest";

const text = fc.oneof(
  fc.constantFrom("constructor", "prototype"),
  fc.constantFrom(...Object.getOwnPropertyNames(Object.prototype)),
  fc.string({ unit: "binary" }),
);
const object = fc
  .array(
    fc.tuple(
      text.filter((key) => key !== "__proto__"),
      text,
    ),
    { maxLength: 4 },
  )
  .map((entries) => Object.fromEntries(entries));

it("an owner query carries any key, and objects with arbitrary keys", async () => {
  await using network = createTestNetwork();
  const [router, owner] = await network.startCluster(["router", "owner"]);
  const options = { where: ({ name }: { name: string }) => name === "owner" };
  const echo = followShards(router, options).query<object, object>("echo");
  void followShards(owner, options)
    .query<object, object>("echo")
    .answer((key, question) => ({ key, question }));
  await network.advance(3_000);

  await fc.assert(
    fc.asyncProperty(text, object, async (key, question) => {
      deepStrictEqual(await network.until(echo.ask(key, question)), { key, question });
    }),
  );
});
