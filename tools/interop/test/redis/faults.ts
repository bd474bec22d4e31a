/** Fault scenarios for a Redis group. Each scenario ends with all machines running. */
import { type RedisGroup, type RedisMachine, slowly } from "../../src/redis-group.ts";

/** A fault scenario, and the data loss that the recipe allows for it. */
export interface Fault {
  readonly name: string;
  /** Injects and repairs the fault. `mark` makes a replica-confirmed write from a machine. */
  happen(
    group: RedisGroup,
    primary: RedisMachine,
    mark: (client: RedisMachine) => Promise<void>,
  ): Promise<void>;
  /** Whether even plain Sentinel may lose confirmed writes in this scenario. */
  readonly mayLoseMarks?: boolean;
  /**
   * The maximum number of writes without `WAIT` that DNS clients may lose. Defaults to the loss of
   * the Sentinel clients plus `WRITES_OF_ONE_CHECK`.
   */
  readonly lossLimit?: number;
}

/** Three clients at 20 writes per second, for the 2 s until the next health check completes. */
export const WRITES_OF_ONE_CHECK: number = 3 * 20 * 2;

/** Builds a fault that keeps the primary down until a new primary has accepted a write. */
function primaryOutage(
  name: string,
  lossLimit: number,
  go: (primary: RedisMachine) => Promise<unknown>,
  comeBack: (primary: RedisMachine) => Promise<unknown>,
): Fault {
  return {
    name,
    lossLimit,
    async happen(group, primary, mark) {
      await go(primary);
      await group.hasMovedFrom(primary);
      await mark(group.othersThan(primary)[0]);
      await comeBack(primary);
    },
  };
}

export const plannedSwitch: Fault = primaryOutage(
  "a planned switch",
  0,
  (primary) => primary.shell("systemctl stop redis-server"),
  (primary) => primary.shell("systemctl start redis-server"),
);

export const crash: Fault = primaryOutage(
  "the crash of the primary's machine",
  9,
  (primary) => primary.crash(),
  (primary) => primary.boot(),
);

export const lostDisk: Fault = primaryOutage(
  "a primary that returns without its data, after the name has moved",
  9,
  (primary) => primary.crash(),
  (primary) => primary.shell("rm -r /var/lib/redis/*").then(() => primary.boot()),
);

export const hang: Fault = primaryOutage(
  "a primary that hangs and runs again",
  WRITES_OF_ONE_CHECK,
  (primary) => primary.shell("kill -STOP $(cat /run/redis-server.main-pid)"),
  (primary) => primary.shell("kill -CONT $(cat /run/redis-server.main-pid)"),
);

export const partition: Fault = primaryOutage(
  "a primary whose machine is cut off",
  20 * 5,
  (primary) => primary.link("down"),
  (primary) => primary.link("up"),
);

/** Gossip is not blocked, so the other machines still see the old primary's health check state. */
export const redisPartition: Fault = primaryOutage(
  "a primary that is cut off from the other Redis and Sentinels only",
  20 * 5,
  (primary) =>
    primary.shell(`nft 'table inet cut { chain in { type filter hook input priority 0
      iif eth0 tcp dport { 6379, 26379 } drop; iif eth0 tcp sport { 6379, 26379 } drop; }; }'`),
  (primary) => primary.shell("nft delete table inet cut"),
);

export const quickRestart: Fault = {
  name: "a primary that crashes and restarts at once",
  lossLimit: 9,
  async happen(_group, primary) {
    await primary.shell("systemctl kill redis-server; systemctl start redis-server");
  },
};

type Role = "primary" | "replica" | "stale replica";

/** Every order in which three machines can return. */
export const ORDERS: readonly (readonly [Role, Role, Role])[] = [
  ["primary", "stale replica", "replica"],
  ["primary", "replica", "stale replica"],
  ["replica", "primary", "stale replica"],
  ["stale replica", "primary", "replica"],
  ["replica", "stale replica", "primary"],
  ["stale replica", "replica", "primary"],
];

/**
 * Stops one replica so that it misses a write, then crashes the other two machines. The machines
 * boot in the given order, and Sentinel has time to react after each boot.
 */
export function powerOutage(order: readonly [Role, Role, Role]): Fault {
  return {
    name: `a power cut, and the return of ${order.join(", ")}`,
    mayLoseMarks: order[2] === "primary",
    async happen(group, primary, mark) {
      const [replica, stale] = group.othersThan(primary);
      // Sentinel picks randomly between restarted replicas. Force the worst case in both groups.
      await setPriority(stale, 1);
      await stale.crash();
      await mark(primary);
      await Promise.all([primary.crash(), replica.crash()]);

      const machines = { primary, replica, "stale replica": stale };
      const [first, second] = [machines[order[0]], machines[order[1]]];
      await first.boot();
      if (first !== primary) {
        await slowly("its Sentinel misses the primary", async () =>
          (await first.ask("-p 26379 sentinel master redis")).includes("s_down"),
        );
      }
      await second.boot();
      await mark(second);
      await machines[order[2]].boot();
      await setPriority(stale, 100);
    },
  };
}

async function setPriority(machine: RedisMachine, priority: number): Promise<void> {
  await slowly("the priority is set", async () => {
    const set = await machine.ask(`config set replica-priority ${priority}`);
    return set === "OK" && (await machine.ask("config rewrite")) === "OK";
  });
}
