/** Injects the same faults into the Redis recipe and plain Sentinel, and compares lost writes. */
import { afterAll, beforeAll, expect, it } from "vitest";
import type { PodProcess } from "../../../src/pod-network.ts";
import { RedisGroup, type RedisMachine, slowly } from "../../../src/redis-group.ts";
import { type Fault, WRITES_OF_ONE_CHECK } from "./faults.ts";

/**
 * Declares a test for each fault.
 *
 * @param recipe - returns the Redis group that runs the recipe, once it is fully configured.
 */
export function compareWithSentinel(recipe: () => RedisGroup, faults: readonly Fault[]): void {
  let plain: RedisGroup;
  let writers: PodProcess[];
  let markCount = 0;
  const counted = new Set<string>();
  const table: Record<string, unknown> = {};

  const acknowledged = (): string[] =>
    writers.flatMap((writer) => writer.output().split("\n").slice(0, -1));

  async function allClientsWrite(): Promise<void> {
    const before = new Set(acknowledged());
    await slowly("all six clients write", async () => {
      const fresh = acknowledged().filter((value) => !before.has(value));
      return new Set(fresh.map((value) => value.replace(/:\d+$/, ""))).size === 6;
    });
  }

  /**
   * Injects the fault, and returns the writes that were lost even though a replica had confirmed
   * them.
   */
  async function lostMarks(group: RedisGroup, fault: Fault, prefix: string): Promise<string[]> {
    const marks: string[] = [];
    const mark = (client: RedisMachine): Promise<void> => {
      marks.push(`${prefix}-${marks.length}`);
      return group.mark(client, marks.at(-1) as string);
    };
    const primary = await group.healthyPrimary();
    await mark(primary);
    await fault.happen(group, primary, mark);
    const kept = (await (await group.healthyPrimary()).ask("smembers marks")).split("\n");
    return marks.filter((each) => !kept.includes(each));
  }

  /**
   * Counts the unconfirmed writes (those sent without Redis's `WAIT`) that the group running the
   * recipe has lost since the last call.
   */
  async function lostWrites(): Promise<{ dns: number; sentinel: number; of: number }> {
    await allClientsWrite();
    const written = acknowledged().filter((value) => !counted.has(value));
    const primary = await recipe().healthyPrimary();
    const kept = new Set((await primary.ask("smembers written")).split("\n"));
    for (const value of written) counted.add(value);
    const lost = (client: string): number =>
      written.filter((value) => value.startsWith(client) && !kept.has(value)).length;
    return { dns: lost("dns"), sentinel: lost("sentinel"), of: written.length };
  }

  beforeAll(async () => {
    await recipe().healthyPrimary();
    plain = await RedisGroup.plainLike(recipe());
    writers = recipe().machines.map((machine) => machine.startWriter());
    await allClientsWrite();
  }, 200_000);

  afterAll(async () => {
    console.table(table);
    await plain[Symbol.asyncDispose]();
  });

  it.each(faults.map((fault) => [fault.name, fault] as const))(
    "loses no write that plain Sentinel preserves: %s",
    async (name, fault) => {
      const prefix = `mark-${(markCount += 1)}`;

      const [lostByUs, lostByPlain] = await Promise.all([
        lostMarks(recipe(), fault, prefix),
        lostMarks(plain, fault, prefix),
      ]);
      const lost = await lostWrites();

      table[name] = { "with WAIT": lostByUs.length, plain: lostByPlain.length, ...lost };
      expect(lostByUs.filter((mark) => !lostByPlain.includes(mark))).toEqual([]);
      if (fault.mayLoseConfirmedWrites !== true) expect(lostByUs).toEqual([]);
      expect(lost.dns).toBeLessThanOrEqual(fault.lossLimit ?? lost.sentinel + WRITES_OF_ONE_CHECK);
    },
  );
}
