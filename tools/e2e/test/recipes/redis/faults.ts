/** Fault scenarios for a Redis group. Each scenario ends with all machines running. */
import { type RedisGroup, type RedisMachine, slowly } from "../../../src/redis-group.ts";

/** A fault scenario, and the data loss that the recipe allows for it. */
export interface Fault {
  readonly name: string;
  /**
   * Injects the fault and then repairs it. The `mark` callback writes a value from the given
   * machine, and waits until a replica has confirmed the write.
   */
  happen(
    group: RedisGroup,
    primary: RedisMachine,
    mark: (client: RedisMachine) => Promise<void>,
  ): Promise<void>;
  /**
   * Whether writes that a replica has confirmed may be lost in this scenario, as they may be with
   * plain Sentinel too.
   */
  readonly mayLoseConfirmedWrites?: boolean;
  /**
   * The maximum number of unconfirmed writes (those sent without Redis's `WAIT`) that may be lost
   * by clients that find the primary through DNS. The default is the number of writes lost by
   * clients that use Sentinel, plus `WRITES_OF_ONE_CHECK`.
   */
  readonly lossLimit?: number;
}

/**
 * The number of writes sent before the next health check completes: three clients, each at 20
 * writes per second, for 2 s.
 */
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

/**
 * Blocks only the primary's Redis and Sentinel traffic. Gossip still gets through, so the other
 * machines keep seeing the results of the old primary's health check.
 */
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

/** Every order in which the three machines can boot after a power outage. */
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
    mayLoseConfirmedWrites: order[2] === "primary",
    async happen(group, primary, mark) {
      const [replica, stale] = group.othersThan(primary);
      // Sentinel would promote a random one of the restarted replicas. Make it prefer the stale
      // replica, so that both the recipe and plain Sentinel face the worst case.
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
