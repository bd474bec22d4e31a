/**
 * Simulates four days of churn in which every machine is replaced, including the seeds. A second
 * cluster reuses the address of each expired or removed member. Neither cluster has a gossip label,
 * so the two would merge if the fleet kept contacting such an address. Every day runs the same
 * operations in a random order.
 */
import { type RunningSerf, startSerf } from "@x/serf/node";
import * as fc from "fast-check";
import { assert, expect, it } from "vitest";
import { Fleet, type Machine, SLOW_PROBES } from "./fleet.ts";

const MINUTE_MS = 60_000;
const DAY_MS = 86_400_000;
const DAY_COUNT = 4;
const ROUNDS_PER_DAY = 8;
const SEED = Number(process.env["HISTORY_SEED"] ?? 1);
/** Long enough to detect a failure and reap a member, even with the intervals in `SLOW_PROBES`. */
const SETTLE_MS = 10 * MINUTE_MS;

function takeOldest(group: Machine[]): Machine {
  const oldest = group.shift();
  assert(oldest !== undefined);
  return oldest;
}

class Churn {
  readonly fleet = new Fleet(SEED);
  readonly strangers: RunningSerf[] = [];
  readonly takenCounts = { expired: 0, removed: 0 };
  /** The running machines that are not seeds, oldest first. */
  readonly #workers: Machine[] = [];
  readonly #seeds: Machine[] = [];
  /**
   * The hosts of replaced machines. `atMs` is the time by which the fleet must have stopped
   * contacting the host, after which the second cluster may reuse it.
   */
  readonly #released = new Map<string, { atMs: number; why: "expired" | "removed" }>();
  #nameCount = 1_000;

  readonly operations: readonly (() => Promise<void>)[] = [
    () => this.replace(this.#workers, "leave"),
    () => this.replace(this.#workers, "crash"),
    () => this.replace(this.#workers, "force-leave"),
    () => this.replace(this.#workers, "prune"),
    () => this.replace(this.#seeds, "crash"),
    () => this.#rebuildSeeds(),
    () => this.restartOldest(this.#workers),
    () => this.#partition(),
  ];

  async begin(): Promise<void> {
    for (let count = 0; count < 6; count += 1)
      await this.add(count < 2 ? this.#seeds : this.#workers);
    // Rebuilding the seeds causes a cluster merge, and each push/pull carries a history of the last
    // 64 merges. Fill that history first, so that its growth does not affect the traffic
    // measurements.
    for (let count = 0; count < 64; count += 1) {
      await this.fleet.converge(SETTLE_MS);
      await this.#rebuildSeeds();
    }
  }

  async add(group: Machine[], reusedHost?: string): Promise<Machine> {
    const name = `ip-${(this.#nameCount += 1)}.eu-west-1.compute.internal`;
    const machine = await this.fleet.start(name, reusedHost ?? name);
    group.push(machine);
    if (reusedHost === undefined) this.fleet.seeds = this.#seeds.map(({ host }) => host);
    return machine;
  }

  async replace(group: Machine[], how: "leave" | "crash" | "force-leave" | "prune"): Promise<void> {
    const { fleet } = this;
    const old = takeOldest(group);
    await fleet.stop(old, how === "leave" ? "leave" : "crash");
    const added = await this.add(group);
    await fleet.converge(SETTLE_MS);
    if (how === "force-leave" || how === "prune") {
      await fleet.network.until(added.serf.forceLeave(old.name, { prune: how === "prune" }));
    }
    // The extra minute covers the 30 s for which SWIM keeps gossiping to a dead member, and Serf's
    // 15 s reap interval. A crashed member is also contacted for a day, until it expires.
    const atMs = fleet.network.clock.nowMs() + MINUTE_MS + (how === "crash" ? DAY_MS : 0);
    this.#released.set(old.host, { atMs, why: how === "crash" ? "expired" : "removed" });
  }

  /**
   * Starts a member of the second cluster on each host that the fleet should have stopped
   * contacting. Only the newest three of these members keep running.
   */
  async takeReleasedHosts(): Promise<void> {
    const { network } = this.fleet;
    for (const [host, { atMs, why }] of this.#released) {
      if (atMs > network.clock.nowMs()) continue;
      this.#released.delete(host);
      this.takenCounts[why] += 1;
      const join = this.strangers.map(({ localMember }) => localMember.endpoint.address);
      const transport = network.transport(host);
      this.strangers.push(
        await network.until(
          startSerf({ name: `other-${host}`, transport, join, swim: SLOW_PROBES }),
        ),
      );
      for (const old of this.strangers.splice(0, this.strangers.length - 3)) {
        await network.until(old.leave());
        await old.close();
      }
    }
  }

  /** Makes all seeds leave, then starts new machines without snapshots at the same addresses. */
  async #rebuildSeeds(): Promise<void> {
    const old = this.#seeds.splice(0);
    for (const seed of old) await this.fleet.stop(seed, "leave");
    await this.fleet.network.advance(2 * MINUTE_MS);
    for (const { host } of old) await this.add(this.#seeds, host);
  }

  async restartOldest(group: Machine[]): Promise<void> {
    const machine = takeOldest(group);
    await this.fleet.stop(machine, "crash");
    group.unshift(await this.fleet.start(machine.name, machine.host));
  }

  async #partition(): Promise<void> {
    const { network } = this.fleet;
    network.partition(this.#workers.slice(0, 2).map(({ host }) => host));
    await network.advance(SETTLE_MS);
    network.heal();
  }
}

it("a fleet in constant churn heals, never merges with another cluster, and has a steady cost", async () => {
  const churn = new Churn();
  await using fleet = churn.fleet;
  const { network } = fleet;
  const { operations } = churn;
  // Two machines are replaced only at the end. One never restarts and accumulates state in memory.
  // The other restarts regularly and accumulates state in its snapshot.
  const elders: Machine[] = [];
  await churn.begin();
  for (let count = 0; count < 2; count += 1) await churn.add(elders);
  const orders = await fc.sample(
    fc.shuffledSubarray([...operations], { minLength: operations.length }),
    {
      seed: SEED,
      numRuns: DAY_COUNT * ROUNDS_PER_DAY,
    },
  );
  const stepMs = DAY_MS / ROUNDS_PER_DAY / operations.length;
  const days: Record<string, number>[] = [];
  await fleet.converge(SETTLE_MS);

  for (let day = 0; day < DAY_COUNT; day += 1) {
    const tables = { members: 0, missingMembers: 0 };
    Object.assign(fleet.cost, { sentBytes: 0, snapshotBytes: 0, catalogueBytes: 0 });
    for (const order of orders.splice(0, ROUNDS_PER_DAY)) {
      for (const operation of order) {
        const endMs = network.clock.nowMs() + stepMs;
        await operation();
        await fleet.converge(5 * MINUTE_MS);
        await network.advance(2 * MINUTE_MS);
        await churn.takeReleasedHosts();
        await network.advance(endMs - network.clock.nowMs());
        const foreign = churn.strangers.flatMap(({ members }) => members.map(({ name }) => name));
        expect(foreign.filter((name) => !name.startsWith("other-"))).toEqual([]);
        for (const { serf } of fleet.machines) {
          tables.members += serf.members.length;
          tables.missingMembers += serf.missingMembers?.length ?? 0;
        }
        fleet.countSnapshotWrites();
      }
      await churn.restartOldest(elders);
      await fleet.converge(MINUTE_MS);
    }
    days.push({ ...tables, ...fleet.cost });
  }
  await churn.replace(elders, "crash");
  await churn.replace(elders, "leave");
  await Promise.all(churn.strangers.map((each) => each.close()));

  console.table(days);
  expect(Math.min(...Object.values(churn.takenCounts))).toBeGreaterThan(40);
  const [before = {}, last = {}] = days.slice(-2);
  const isSteady = (name: string) => Math.abs(Number(last[name]) / Number(before[name]) - 1) <= 0.1;
  expect(Object.keys(last).filter((name) => !isSteady(name))).toEqual([]);
}, 3_600_000);
