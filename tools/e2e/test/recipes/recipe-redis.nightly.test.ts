/** Fault injection tests of the Redis recipe that are too slow for `recipe-redis.long.test.ts`. */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { canRunRedis, FAILOVER_MS, RedisGroup, slowly } from "../../src/redis-group.ts";
import { compareWithSentinel } from "./redis/comparison.ts";
import { partition, hang, lostDisk, ORDERS, powerOutage } from "./redis/faults.ts";

describe.skipIf(!(await canRunRedis()))("the Redis recipe", { timeout: 3 * FAILOVER_MS }, () => {
  let group: RedisGroup;

  beforeAll(async () => {
    group = await RedisGroup.withRecipe();
    await group.setUp();
  }, FAILOVER_MS);

  afterAll(() => group[Symbol.asyncDispose]());

  describe("compared with plain Sentinel", () => {
    compareWithSentinel(() => group, [hang, partition, lostDisk, ...ORDERS.map(powerOutage)]);
  });

  it("has no primary in DNS, and does not fail over, once the primary's agent has left", async () => {
    const primary = await group.healthyPrimary();
    const [other] = group.othersThan(primary);

    await primary.shell("serf leave");

    await slowly(
      "the name has no address",
      async () => (await other.primaryAddresses()).length === 0,
    );
    expect(await other.ask("-p 26379 sentinel master redis")).toMatch(/^flags\nmaster$/m);
  });
});

it.skipIf(!(await canRunRedis()))(
  "has one primary when five machines are partitioned two against three",
  { timeout: 5 * FAILOVER_MS },
  async () => {
    await using group = await RedisGroup.withRecipe(5);
    await group.setUp();
    for (const machine of group.machines) await machine.requireTwoReplicas();
    const old = await group.healthyPrimary();
    const [replica, ...majority] = group.othersThan(old);
    const [client] = majority;

    const addresses = majority.map(({ address }) => address);
    for (const machine of [old, replica]) {
      await machine.shell(`nft 'table inet cut {
        chain in { type filter hook input priority 0; ip saddr { ${addresses.join()} } drop; }
        chain out { type filter hook output priority 0; ip daddr { ${addresses.join()} } drop; }; }'`);
    }

    await slowly("the majority has a primary", async () =>
      addresses.includes((await client.primaryAddresses()).join()),
    );
    await group.mark(client, "accepted");
    expect(await old.ask("info replication")).toContain("min_slaves_good_slaves:1");
    expect(await old.ask("set rejected 1")).toContain("NOREPLICAS");
    await slowly(
      "the minority has no primary in DNS",
      async () => !(await replica.primaryAddresses()).includes(old.address),
    );
  },
);
