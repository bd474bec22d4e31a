/**
 * Randomised fault injection for membership. Members start, change tags, leave, crash, restart,
 * change address, and are force-left or pruned. Meanwhile, other members are paused, suspended or
 * partitioned, or have UDP blocked. One such random run is called a history. In a third of the
 * histories, some members are models of HashiCorp Serf. `membership-guarantees.ts` checks the
 * result.
 */
import { resolveSerfOptions, Serf, type SerfEvent, type SerfReport } from "@x/serf";
import { SeededRandom, Simulation } from "@x/simulator";
import type { Endpoint, SwimReport } from "@x/swim";
import { MemorySnapshot } from "../../support/memory-snapshot.ts";
import {
  Life,
  MembershipGuaranteeChecker,
  recordOf,
  RECOVERY_MS,
} from "./membership-guarantees.ts";
import { HashiCorpMemberModel } from "./hashicorp-member-model.ts";

type Core = Serf | HashiCorpMemberModel;

const ACTIONS = ["stop", "stop", "force", "away", "away", "away", "tags", "start"];
const ACTION_COUNT = 8;
const MAX_HOSTS = 9;
/** A history stops a member only if at least this many members keep running. */
const MIN_RUNNING = 4;
/** Time allowed for every member to learn of a join. */
const JOIN_MS = 5_000;
/**
 * The time allowed for every member to learn of a join, if the member recently crashed or has just
 * changed address. It is longer than `JOIN_MS`, because the peers may first have to detect that the
 * earlier process has stopped.
 */
const SUCCESSION_MS = 100_000;

/** A member name, and the two machines that the member can move between. */
interface Host {
  readonly name: string;
  readonly isOurs: boolean;
  readonly machines: readonly [string, string];
  machine: string;
  snapshot: MemorySnapshot;
  life?: Life;
  isPaused: boolean;
}

/**
 * Runs one random sequence of actions and faults, and returns how often each kind of action and
 * check occurred.
 *
 * @throws {Error} if a membership guarantee is violated.
 */
export function runMemberHistory(seed: number): ReadonlyMap<string, number> {
  const history = new MemberHistory(seed);
  history.run();
  const { counts, problems } = history.checker;
  if (problems.length === 0) return counts;
  throw new Error([...problems.slice(0, 5), "history:", ...history.lines].join("\n"));
}

class MemberHistory {
  readonly checker: MembershipGuaranteeChecker;
  readonly lines: string[] = [];
  readonly #random: SeededRandom;
  readonly #simulation: Simulation<Core, SerfEvent, SerfReport | SwimReport>;
  readonly #hosts: Host[] = [];
  readonly #endpoints = new Map<string, Endpoint>();
  #lifeCount = 0;
  /** The time of the latest action so far, including actions that are scheduled for the future. */
  #busyUntilMs = 0;

  constructor(seed: number) {
    const random = (this.#random = new SeededRandom(seed).fork("members"));
    const maxMs = random.pick([1, 1, 10, 80]);
    const lossRatio = random.pick([0, 0, 0.03]);
    const hashiCorpShare = random.pick([0, 0, 0.4]);
    this.lines.push(`latency up to ${maxMs} ms, loss ${lossRatio}`);
    this.checker = new MembershipGuaranteeChecker(hashiCorpShare > 0);
    this.#simulation = new Simulation<Core, SerfEvent, SerfReport | SwimReport>({
      seed,
      network: { latency: { kind: "uniform", minMs: maxMs / 2, maxMs }, lossRatio },
      onEvent: (machine, event, nowMs) => {
        const life = this.#hosts.find((host) => host.machine === machine)?.life;
        if (life !== undefined) this.checker.hear(life, event, nowMs);
      },
    });
    for (let index = 0; index < MAX_HOSTS; index += 1) {
      this.#addHost(`ip-10-0-1-${index}`, index < 2 || !random.chance(hashiCorpShare));
    }
  }

  get #nowMs(): number {
    return this.#simulation.nowMs;
  }

  run(): void {
    const random = this.#random;
    const simulation = this.#simulation;
    for (const host of this.#hosts.slice(0, 5 + random.below(3))) {
      this.#start(host);
      simulation.runUntil(() => host.life?.settledMs !== Infinity, { withinMs: 60_000 });
    }
    simulation.runFor(2 * JOIN_MS);
    this.#watch();
    for (let count = 0; count < ACTION_COUNT; count += 1) {
      simulation.runFor(random.between(0, random.pick([100, 3_000, 20_000, 60_000])));
      this.#act(random.pick(ACTIONS));
    }
    simulation.runUntil(() => this.#nowMs > this.#busyUntilMs + 2 * RECOVERY_MS, {
      withinMs: 3_600_000,
      everyMs: 1_000,
    });
    this.checker.finish(this.#nowMs);
  }

  /**
   * Adds a host, and creates both of its simulated machines in a stopped state. A partition covers
   * only the machines that exist when it begins, so a machine created later would escape it.
   */
  #addHost(name: string, isOurs: boolean): void {
    const machines = [`${name}a`, `${name}b`] as const;
    const snapshot = new MemorySnapshot({ rejoinAfterLeave: true });
    const host = { name, isOurs, machines, machine: machines[0], snapshot, isPaused: false };
    this.#hosts.push(host);
    for (const machine of machines) {
      const endpoint = { address: `10.0.1.${this.#endpoints.size + 1}`, port: 7_946 };
      this.#endpoints.set(machine, endpoint);
      this.#simulation.addMember(machine, this.#core({ ...host, machine }, {}), { endpoint });
      this.#simulation.crash(machine, "machine");
    }
  }

  #act(action: string): void {
    const random = this.#random;
    const usable = this.#running().filter(({ isPaused }) => !isPaused);
    if (usable.length === 0) return;
    const one = random.pick(usable);
    if (action === "away") this.#injectOutage(one);
    else if (action === "force") this.#force(one);
    else if (action === "tags") this.#setTags(one);
    else if (action === "stop" && this.#running().length > MIN_RUNNING) this.#stop(one);
    else {
      const idle = this.#hosts.filter(({ life }) => life?.stoppedMs !== Infinity);
      if (idle.length > 0) this.#start(random.pick(idle));
    }
  }

  #start(host: Host): void {
    const random = this.#random;
    const { checker } = this;
    const earlier = host.life;
    if (earlier?.stoppedMs === Infinity) return;
    // Only members that run our implementation change address. A HashiCorp Serf agent would lose
    // the name conflict vote against its old address and shut down.
    const moves = earlier !== undefined && host.isOurs && random.chance(0.3);
    if (moves) host.machine = host.machines[host.machine === host.machines[0] ? 1 : 0];
    if (random.chance(0.5)) host.snapshot = new MemorySnapshot({ rejoinAfterLeave: true });
    this.#lifeCount += 1;
    const life = (host.life = new Life(host.name, this.#lifeCount, host.isOurs, this.#nowMs));
    const core = this.#core(host, this.#newTags(host, life));
    checker.start(life);
    if (core instanceof Serf) {
      core.watchMembers((name, member) => checker.show(life, name, member, this.#nowMs));
    }
    this.#note(`${life.title} starts${moves ? " elsewhere" : ""}${host.isOurs ? "" : ", plain"}`);
    checker.count(moves ? "moves" : earlier === undefined ? "starts" : "restarts");
    if (!host.isOurs) checker.count("members like HashiCorp's");
    core.start(this.#nowMs);
    this.#simulation.restart(host.machine, core);
    const isRecent = earlier !== undefined && this.#nowMs - earlier.stoppedMs < SUCCESSION_MS;
    this.#join(
      host,
      life,
      isRecent && (moves || earlier.end === "crash") ? SUCCESSION_MS : JOIN_MS,
    );
  }

  #core({ isOurs, machine, name, snapshot }: Host, tags: Record<string, string>): Core {
    const chance = this.#simulation.randomFor(`${machine} life ${this.#lifeCount}`);
    const random = chance.toFunction();
    const environment = { random, fillRandom: (bytes: Uint8Array) => chance.fill(bytes) };
    const advertiseEndpoint = this.#endpoint(machine);
    if (!isOurs) return new HashiCorpMemberModel(name, advertiseEndpoint, tags, environment);
    const options = resolveSerfOptions({ name, tags, swim: { advertiseEndpoint } });
    const files = { recovered: snapshot.recover(), snapshot: snapshot.open() };
    return new Serf(options, { ...environment, ...files });
  }

  /** Joins through an established member, and retries on failure like `retryJoin`. */
  #join(host: Host, life: Life, settleMs: number): void {
    if (life.endMs < Infinity) return;
    const again = (): void => this.#later(2_000, () => this.#join(host, life, settleMs));
    const seeds = this.#running().filter((other) => other.life?.settledMs !== Infinity);
    if (this.#lifeCount === 1) life.settledMs = this.#nowMs;
    if (life.settledMs < Infinity) return;
    if (host.isPaused || seeds.length === 0) return again();
    const seed = this.#random.pick(seeds);
    const target = { endpoint: this.#endpoint(seed.machine), text: seed.name };
    this.#simulation.call(host.machine, (core, nowMs) =>
      core.join([target], { ignoreOldEvents: true }, nowMs, ({ joinedCount }) => {
        if (joinedCount === 0) return again();
        this.#note(`${life.title} has joined ${seed.name}`);
        // A seed that has missed updates gives the new member a stale member list. In that case,
        // allow more time before the checker expects the new member's list to be correct.
        const isSeedUpToDate =
          this.#nowMs > (seed.life?.settledMs ?? 0) &&
          !this.checker.isDisturbed(seed.name, this.#nowMs);
        life.settledMs = this.#nowMs + (isSeedUpToDate ? settleMs : Math.max(settleMs, 60_000));
        if (this.checker.isDisturbed(seed.name, this.#nowMs)) {
          this.checker.disturb([host.name], this.#busyUntilMs);
        }
      }),
    );
  }

  #stop(host: Host): void {
    const random = this.#random;
    const { life, machine } = host;
    if (life === undefined) return;
    life.end = random.pick(["leave", "crash"] as const);
    life.endMs = this.#nowMs;
    this.#note(`${life.title} ends by a ${life.end}`);
    const stop = (): void => {
      life.stoppedMs = this.#nowMs;
      this.#simulation.crash(machine, random.pick(["process", "machine"]));
      const downMs = random.between(0, random.pick([2_000, 20_000, 100_000]));
      if (random.chance(0.6)) this.#later(downMs, () => this.#start(host));
    };
    if (life.end === "crash") return stop();
    this.#simulation.call(machine, (core, nowMs) => core.leave(nowMs, () => this.#later(0, stop)));
  }

  /**
   * Force-leaves a member, usually one that is not listed as alive. The target may still be running
   * behind a partition.
   */
  #force({ life: by, machine }: Host): void {
    const random = this.#random;
    const core = this.#simulation.core(machine);
    const statusOf = (name: string): string =>
      (core instanceof Serf ? core.member(name)?.status : core.status(name)) ?? "absent";
    const listed = this.#hosts.filter(
      ({ life, name }) => life !== by && statusOf(name) !== "absent",
    );
    const gone = listed.filter(({ name }) => statusOf(name) !== "alive");
    if (by === undefined || listed.length === 0) return;
    const { name } = random.pick(gone.length > 0 && random.chance(0.9) ? gone : listed);
    const prune = random.chance(0.5);
    this.#note(`${by.title} forces ${name} (${statusOf(name)})${prune ? " with prune" : ""}`);
    this.checker.force(by, name, prune, statusOf(name), this.#nowMs);
    this.#simulation.call(machine, (_, nowMs) => core.forceLeave(name, { prune }, nowMs, () => {}));
  }

  #setTags(host: Host): void {
    if (host.life === undefined) return;
    const tags = this.#newTags(host, host.life);
    this.#note(`${host.life.title} changes its tags`);
    this.#simulation.call(host.machine, (core, nowMs) => core.setTags(tags, nowMs, () => {}));
  }

  #newTags({ machine }: Host, life: Life): Record<string, string> {
    const tags = { version: String(this.lines.length) };
    life.record = recordOf(this.#endpoint(machine).address, tags);
    return tags;
  }

  #injectOutage(host: Host): void {
    const random = this.#random;
    const simulation = this.#simulation;
    const kind = random.pick(["pause", "suspend", "cut", "cut", "one-way cut", "UDP block"]);
    const isGroup = kind.endsWith("cut") && random.chance(0.4);
    const side = isGroup ? [...new Set([host, random.pick(this.#hosts)])] : [host];
    const names = side.map(({ name }) => name);
    const inside = side.flatMap(({ machines }) => machines);
    const outside = simulation.names.filter((machine) => !inside.includes(machine));
    const forMs = random.between(3_000, random.pick([20_000, 90_000, 200_000]));
    this.#note(`${kind} of ${Math.round(forMs)} ms: ${names.join(" ")}`);
    this.checker.count(`${kind}s`);
    this.checker.disturb(names, this.#nowMs + forMs);
    const loss = kind === "UDP block" ? { datagramLossRatio: 1 } : { lossRatio: 1 };
    const ways = [
      { from: inside, to: outside },
      { from: outside, to: inside },
    ];
    const blocked = kind === "pause" ? [] : kind === "one-way cut" ? [random.pick(ways)] : ways;
    for (const way of blocked) simulation.impair({ ...way, ...loss }).forMs(forMs);
    const pause = /pause|suspend/.test(kind) ? simulation.pause(host.machine) : undefined;
    if (pause !== undefined) host.isPaused = true;
    // Schedule stops and force-leaves during the outage. The affected member then misses these
    // updates, which is the hardest case to recover from.
    for (const action of ["stop", "force"]) {
      if (random.chance(0.5)) this.#later(random.between(0, forMs / 2), () => this.#act(action));
    }
    this.#later(forMs, () => {
      if (pause !== undefined) host.isPaused = false;
      pause?.heal();
    });
  }

  #watch(): void {
    this.checker.tick(this.#nowMs);
    this.#simulation.after(1_000, () => this.#watch());
  }

  #later(delayMs: number, action: () => void): void {
    this.#busyUntilMs = Math.max(this.#busyUntilMs, this.#nowMs + delayMs);
    this.#simulation.after(delayMs, action);
  }

  /** Returns the hosts whose member is running and has not started to leave. */
  #running(): readonly Host[] {
    return this.#hosts.filter(({ life }) => life?.endMs === Infinity);
  }

  #endpoint(machine: string): Endpoint {
    const endpoint = this.#endpoints.get(machine);
    if (endpoint === undefined) throw new RangeError(`there is no machine ${machine}`);
    return endpoint;
  }

  #note(text: string): void {
    this.#busyUntilMs = Math.max(this.#busyUntilMs, this.#nowMs);
    this.lines.push(`${Math.round(this.#nowMs)} ms: ${text}`);
  }
}
