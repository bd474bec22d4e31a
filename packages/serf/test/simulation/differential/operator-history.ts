/** Draws a random history of what operators and the network do to a quiet, long-lived cluster. */
import { SeededRandom } from "@x/simulator";
import type { StartFlags } from "../../support/quiet-cluster.ts";

export type Step =
  | { readonly kind: "form"; readonly names: readonly string[] }
  | { readonly kind: "add" | "restart"; readonly name: string; readonly flags: StartFlags }
  | { readonly kind: "stop" | "leave" | "isolate"; readonly name: string }
  /** A new member starts on the isolated member's side of the partition. */
  | { readonly kind: "add-isolated"; readonly name: string; readonly flags: StartFlags }
  | { readonly kind: "heal" }
  /** Waits until the cluster is quiet. No event is sent afterwards. */
  | { readonly kind: "settle" }
  /** The member runs this build from its next start. Until then, it runs the history's release. */
  | { readonly kind: "upgrade"; readonly name: string }
  /** The member runs this build from its next start. Until then, it imitates HashiCorp Serf. */
  | { readonly kind: "migrate"; readonly name: string }
  | { readonly kind: "merge" | "rejoin"; readonly name: string; readonly seed: string }
  | { readonly kind: "idle"; readonly minutes: number }
  | {
      readonly kind: "deploy";
      readonly name: string;
      readonly coalesce: boolean;
      readonly isLarge: boolean;
    };

export interface History {
  /** The release on which the members start. Default: this build. */
  readonly release?: string;
  /** A member that runs without eager gossip, and so relays events without their IDs. */
  readonly standardMember?: string;
  /** The time between a member's start and the next step. Default: long enough to settle. */
  readonly secondsAfterStart?: number;
  readonly datagramLossRatio: number;
  /** A small buffer stands for an absence in which the cluster sends more than 512 events. */
  readonly eventBufferSlots: number;
  readonly steps: readonly Step[];
}

const EPISODE_COUNT = 5;
/** These durations lie on both sides of the times at which a sender session ends and retires. */
const IDLE_MINUTES = [3, 25, 53, 58, 70, 240];

/** Draws a history in which all members run this build. */
export function drawHistory(seed: number): History {
  const random = new SeededRandom(seed);
  const operator = new Operator(random);
  for (let episode = 0; episode < EPISODE_COUNT; episode += 1) operator.episode();
  const datagramLossRatio = random.pick([0, 0, 0.05, 0.15]);
  if (random.chance(0.3)) operator.restart(() => operator.weekend());
  if (random.chance(0.5)) operator.rejoin();
  const eventBufferSlots = random.pick([512, 512, 512, 18, 4]);
  return { datagramLossRatio, eventBufferSlots, steps: operator.steps };
}

/** Draws a history that starts on one of these releases, and upgrades each member at some time. */
export function drawUpgradeHistory(seed: number, releases: readonly string[]): History {
  const random = new SeededRandom(seed);
  const operator = new Operator(random);
  const episode = (): void => (random.chance(0.4) ? operator.longAbsence() : operator.episode());
  episode();
  episode();
  // The upgrade guide asks for an event after the last merge, and for no merge during the upgrade.
  operator.deploy();
  operator.mayMerge = false;
  operator.upgradeChance = 0.5;
  episode();
  operator.upgradeRest();
  operator.mayMerge = true;
  operator.deploy();
  episode();
  return {
    datagramLossRatio: random.pick([0, 0, 0.05]),
    eventBufferSlots: random.pick([512, 512, 512, 18]),
    steps: operator.steps,
    // Drawn last, so that a new release does not change the steps of a seed.
    release: random.pick(releases),
  };
}

/**
 * Draws a rolling migration from HashiCorp Serf, with early restarts. It has no partitions or
 * merges, for which `docs/reference/delivery-exceptions.md` lists exceptions.
 */
export function drawMigrationHistory(seed: number): History {
  const random = new SeededRandom(seed);
  const operator = new Operator(random);
  operator.migrateAll();
  operator.deploy();
  return {
    secondsAfterStart: random.pick([5, 10, 20, 40]),
    datagramLossRatio: 0,
    eventBufferSlots: 512,
    steps: operator.steps,
  };
}

/**
 * Draws a history that settles, and continues with restarts and partitions but without events.
 *
 * @param releases - if given, the history starts on one of them, and is upgraded after it settles.
 */
export function drawSettledHistory(seed: number, releases?: readonly string[]): History {
  const random = new SeededRandom(seed);
  const operator = new Operator(random);
  for (let episode = 0; episode < 2; episode += 1) {
    if (random.chance(0.4)) operator.episode();
    else operator.joinStaleSeed(random.pick(["partition", "downtime"] as const));
  }
  // A last event hides most faults, because it advances every saved event clock. The upgrade guide
  // asks for one.
  if (releases !== undefined || random.chance(0.2)) operator.deploy();
  operator.steps.push({ kind: "settle" });
  if (releases !== undefined) operator.upgradeChance = 0.5;
  for (let action = 0; action < 3; action += 1) operator.maintain();
  if (releases !== undefined) operator.upgradeRest();
  operator.restartAll();
  return {
    datagramLossRatio: random.pick([0, 0.05, 0.15]),
    eventBufferSlots: 512,
    steps: operator.steps,
    ...(random.chance(0.3) && { standardMember: "m0" }),
    ...(releases !== undefined && { release: random.pick(releases) }),
  };
}

/** Lists the steps of a history, for a failure message. */
export function stepsText({ steps }: History): string {
  return steps.map((step, index) => `${index} ${JSON.stringify(step)}`).join("\n");
}

/** Appends random steps to a history. */
class Operator {
  readonly steps: Step[] = [];
  mayMerge = true;
  /** The probability that a member is upgraded when it starts. */
  upgradeChance = 0;
  readonly #random: SeededRandom;
  /** The running members that can reach each other. */
  readonly #connected = new Set(["m0", "m1", "m2"]);
  readonly #upgraded = new Set<string>();
  readonly #coalescedShare: number;
  #memberCount = this.#connected.size;

  constructor(random: SeededRandom) {
    this.#random = random;
    this.#coalescedShare = random.pick([0, 0, 0.5]);
    this.steps.push({ kind: "form", names: [...this.#connected] });
  }

  episode(): void {
    const routine = (): void => this.#routine();
    const downtime = (): void => this.restart(routine);
    const partition = (): void => this.#partition();
    const restart = (): void => this.restart();
    this.#random.pick([downtime, downtime, partition, routine, restart, () => this.#add()])();
  }

  deploy(senders = [...this.#connected]): void {
    const random = this.#random;
    for (let left = random.pick([1, 2, 4]); left > 0; left -= 1) {
      const coalesce = random.chance(this.#coalescedShare);
      const name = random.pick(senders);
      this.steps.push({ kind: "deploy", name, coalesce, isLarge: random.chance(0.1) });
    }
  }

  restart(meanwhile?: () => void, name = this.#anyone()): void {
    const kind = this.#random.pick(["stop", "leave"] as const);
    this.#connected.delete(name);
    this.steps.push({ kind, name });
    meanwhile?.();
    this.#install(name);
    // After a leave, a member that starts without `rejoinAfterLeave` would be a new member.
    const rejoin = kind === "leave" && { rejoinAfterLeave: true };
    this.steps.push({ kind: "restart", name, flags: { ...this.#flags(), ...rejoin } });
    this.#connected.add(name);
  }

  rejoin(): void {
    this.steps.push({ kind: "rejoin", name: this.#anyone(), seed: this.#anyone() });
  }

  /** Produces more retired sender sessions than the 16 that are never presumed to be idle. */
  weekend(): void {
    for (let hour = 0; hour < 19; hour += 1) {
      this.deploy();
      if (hour === 0 && this.#random.chance(0.5)) this.#merge();
      this.steps.push({ kind: "idle", minutes: 62 });
    }
  }

  /** A member is down for a weekend, and may return to peers that are new or have restarted. */
  longAbsence(): void {
    this.restart(() => {
      this.weekend();
      if (this.#random.chance(0.4)) this.restart();
      if (this.#random.chance(0.3)) this.#add();
    });
  }

  /** A new member joins through a seed that has missed events, and cannot reach its peers yet. */
  joinStaleSeed(cause: "partition" | "downtime"): void {
    const random = this.#random;
    const seed = this.#anyone();
    this.#connected.delete(seed);
    if (cause === "downtime") this.steps.push({ kind: "stop", name: seed });
    this.steps.push({ kind: "isolate", name: seed });
    this.#routine();
    if (random.chance(0.7)) this.#idle();
    if (cause === "downtime")
      this.steps.push({ kind: "restart", name: seed, flags: { ...this.#flags(), seeds: [] } });
    const name = this.#newMember();
    this.steps.push({ kind: "add-isolated", name, flags: { ...this.#flags(), seeds: [seed] } });
    if (random.chance(0.3)) this.deploy([seed, name]);
    this.steps.push({ kind: "heal" });
    this.#connected.add(seed).add(name);
  }

  /** Restarts a member, isolates one or lets time pass, without sending an event. */
  maintain(): void {
    const idle = (): void => this.#idle();
    const restart = (): void => this.restart();
    const downtime = (): void => this.restart(idle);
    const partition = (): void => {
      const name = this.#anyone();
      this.#connected.delete(name);
      this.steps.push({ kind: "isolate", name });
      this.#random.pick([idle, restart])();
      this.steps.push({ kind: "heal" });
      this.#connected.add(name);
    };
    this.#random.pick([idle, restart, downtime, partition])();
  }

  /** Restarts the members one at a time. */
  restartAll(): void {
    for (const name of Array.from(this.#connected)) this.restart(undefined, name);
  }

  /** Upgrades the remaining members in random order. Later members start on this build. */
  upgradeRest(): void {
    this.upgradeChance = 1;
    for (let rest; (rest = [...this.#connected].filter((one) => !this.#upgraded.has(one))).length;)
      this.restart(undefined, this.#random.pick(rest));
  }

  /** Grows a cluster of HashiCorp Serf members, and then migrates them in random order. */
  migrateAll(): void {
    const random = this.#random;
    this.deploy();
    for (let left = random.pick([1, 2, 4]); left > 0; left -= 1) this.#add();
    const rest = new Set(this.#connected);
    let hasEveryoneSavedEvent = false;
    while (rest.size > 0) {
      const name = random.pick([...rest]);
      rest.delete(name);
      this.#connected.delete(name);
      this.steps.push({ kind: "stop", name }, { kind: "migrate", name });
      // A snapshot without an event counts as a new join, which skips the events of the downtime.
      // They have one sender, because a slow catch-up can reorder the events of several.
      if (hasEveryoneSavedEvent && random.chance(0.2)) this.deploy([this.#anyone()]);
      this.steps.push({ kind: "restart", name, flags: this.#flags() });
      this.#connected.add(name);
      if (random.chance(0.7)) this.restart(undefined, name);
      if (random.chance(0.6)) {
        this.deploy([name]);
        hasEveryoneSavedEvent = true;
      }
      if (random.chance(0.6)) this.steps.push({ kind: "idle", minutes: 3 });
      if (random.chance(0.2)) {
        const added = this.#newMember();
        this.#add(added);
        this.restart(undefined, added);
      }
    }
  }

  #routine(): void {
    const deploy = (): void => this.deploy();
    const idle = (): void => this.#idle();
    const restart = (): void => this.restart();
    const add = (): void => this.#add();
    const merge = (): void => this.#merge();
    deploy();
    for (let left = this.#random.below(4); left > 0; left -= 1)
      this.#random.pick([deploy, deploy, idle, idle, idle, idle, restart, restart, add, merge])();
  }

  #idle(): void {
    this.steps.push({ kind: "idle", minutes: this.#random.pick(IDLE_MINUTES) });
  }

  #add(name = this.#newMember()): void {
    this.steps.push({ kind: "add", name, flags: this.#flags() });
    this.#connected.add(name);
  }

  #merge(): void {
    if (!this.mayMerge) return;
    const names = [this.#newMember(), this.#newMember()];
    this.steps.push({ kind: "form", names });
    this.deploy(names);
    if (this.#random.chance(0.5)) this.#idle();
    this.steps.push({ kind: "merge", name: this.#anyone(), seed: this.#random.pick(names) });
    for (const name of names) this.#connected.add(name);
  }

  #partition(): void {
    const name = this.#anyone();
    this.#connected.delete(name);
    this.steps.push({ kind: "isolate", name });
    this.#routine();
    if (this.#random.chance(0.3)) this.deploy([name]);
    this.steps.push({ kind: "heal" });
    this.#connected.add(name);
  }

  #newMember(): string {
    const name = `m${this.#memberCount++}`;
    this.#install(name);
    return name;
  }

  #install(name: string): void {
    if (this.upgradeChance === 0 || this.#upgraded.has(name)) return;
    if (!this.#random.chance(this.upgradeChance)) return;
    this.#upgraded.add(name);
    this.steps.push({ kind: "upgrade", name });
  }

  #anyone(): string {
    return this.#random.pick([...this.#connected]);
  }

  #flags(): StartFlags {
    const random = this.#random;
    return {
      seeds: random.chance(0.5) ? [...this.#connected] : [this.#anyone()],
      replay: random.chance(0.4),
      rejoinAfterLeave: random.chance(0.5),
      coalesces: random.chance(0.5),
    };
  }
}
