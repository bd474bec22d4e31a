/** Fault injection tests of the Redis recipe that are too slow for `recipe-redis.long.test.ts`. */
import { afterAll, beforeAll, describe } from "vitest";
import {
  canRunRedis,
  FAILOVER_MS,
  RedisGroup,
  type RedisMachine,
  slowly,
} from "../../src/redis-group.ts";
import { compareWithSentinel } from "./redis/comparison.ts";
import { partition, hang, lostDisk, ORDERS, powerOutage } from "./redis/faults.ts";

describe.skipIf(!(await canRunRedis()))("the Redis recipe", { timeout: 3 * FAILOVER_MS }, () => {
  let group: RedisGroup;

  beforeAll(async () => {
    group = await RedisGroup.withRecipe();
    const first = group.machines[0] as RedisMachine;
    await first.setUp("first");
    for (const machine of group.othersThan(first)) {
      await slowly("it is known", async () => (await machine.resolve("redis-sentinel")).length > 0);
      await machine.setUp("other");
    }
  }, FAILOVER_MS);

  afterAll(() => group[Symbol.asyncDispose]());

  describe("compared with plain Sentinel", () => {
    compareWithSentinel(() => group, [hang, partition, lostDisk, ...ORDERS.map(powerOutage)]);
  });
});
