/**
 * Randomised fault injection for event delivery. Members start, join, send events and queries,
 * leave, crash and restart, while the network is partitioned at random. One such random run is
 * called a history.
 *
 * Some members join through a peer that is still joining, form a separate cluster that merges
 * later, or join through a standard-gossip peer. Some stay down for over an hour, or receive
 * replayed datagrams. Half of the histories also have a permanent fault from `poor-networks.ts`.
 * `checkers/delivery-guarantees.ts` checks the result.
 */
import { SeededRandom, type Outage } from "@x/simulator";
import { Cluster } from "../support/cluster.ts";
import { MemorySnapshot } from "../support/memory-snapshot.ts";
import {
  EQUAL,
  DeliveryGuaranteeChecker,
  type Island,
  type Life,
} from "./checkers/delivery-guarantees.ts";
import { MemberListFromEvents } from "./checkers/member-list-from-events.ts";
import { POOR_NETWORKS, type PoorNetwork } from "./poor-networks.ts";
import { DatagramReplayer } from "./datagram-replayer.ts";

const STANDARD_PEER = "plain";
/**
 * The members that a `PoorNetwork` fault affects. `OTHER` matters only for a fault between two
 * members.
 */
const [ODD, OTHER] = ["ip-10-0-1-1", "ip-10-0-1-2"];
const ACTION_COUNT = 12;
const MAX_MEMBERS = 6;
/**
 * How long the cluster runs after the last event is sent. In this time, members must reconnect,
 * fetch the events that they missed, and skip those that no member still has.
 */
const SETTLE_MS = 150_000;

/**
 * Runs one random sequence of actions and faults, and returns how often each kind of action and
 * check occurred.
 *
 * @throws {Error} if a delivery guarantee is violated.
 */
export function runRandomHistory(seed: number): ReadonlyMap<string, number> {
  const history = new History(seed);
  history.playRandomActions();
  return check(history);
}

/** The actions of a scripted history. */
export interface HistoryActions {
  /** Starts a member. Unless it is the first, it joins through `via` or a random member. */
  readonly start: (via?: string) => Life;
  /** Starts a standard-gossip peer, and returns its name. */
  readonly startStandardPeer: () => string;
  /** Starts a separate cluster of two, whose first member joins through `via` after `delayMs`. */
  readonly startIsland: (kind: IslandKind, join: IslandJoin) => readonly [Life, Life];
  /** Makes two members that have joined earlier exchange their state. */
  readonly introduce: (life: Life, other: Life) => void;
  readonly send: (life: Life) => void;
  readonly crash: (life: Life) => void;
  /** Cuts the named members off from all others, which replaces any earlier partition. */
  readonly partition: (side: readonly string[], forMs: number) => void;
  readonly wait: (ms: number) => void;
  readonly waitForJoin: (life: Life) => void;
}

/**
 * Runs a fixed sequence of actions on a network without loss. This reaches a situation that only
 * one in hundreds of random histories does. The seed still determines the latencies.
 *
 * @throws {Error} if a delivery guarantee is violated.
 */
export function runScriptedHistory(script: (actions: HistoryActions) => void, seed: number): void {
  const history = new History(seed, { isScripted: true });
  history.playScript(script);
  check(history);
}

type IslandKind = "chain" | "merger";

interface IslandJoin {
  readonly delayMs: number;
  readonly via: string;
}

function check(history: History): ReadonlyMap<string, number> {
  const problems = history.settle();
  if (problems.length === 0) return history.checker.counts;
  throw new Error([...problems.slice(0, 5), "history:", ...history.lines].join("\n"));
}

class History {
  readonly checker = new DeliveryGuaranteeChecker();
  readonly lines: string[] = [];
  readonly #lists = new MemberListFromEvents();
  readonly #random: SeededRandom;
  readonly #cluster: Cluster;
  readonly #lives = new Map<string, Life>();
  readonly #snapshots = new Map<string, MemorySnapshot>();
  #partition: { readonly side: readonly string[]; readonly outage: Outage } | undefined;
  readonly #recorder: DatagramReplayer;
  readonly #poorNetwork: PoorNetwork | undefined;
  #mayBeAbsent = false;
  #isSending = true;
  #quietUntilMs = 0;

  constructor(seed: number, { isScripted } = { isScripted: false }) {
    const random = new SeededRandom(seed).fork("history");
    const maxMs = isScripted ? 150 : random.pick([1, 1, 10, 40, 150]);
    const lossRatio = isScripted ? 0 : random.pick([0, 0, 0.03]);
    this.#random = random;
    this.lines.push(`latency up to ${maxMs} ms, loss ${lossRatio}`);
    this.#cluster = new Cluster({
      seed,
      memberCount: 0,
      network: { latency: { kind: "uniform", minMs: maxMs / 2, maxMs }, lossRatio },
      options: { userEventSizeLimit: 9_216 },
      onEvent: (name, event, nowMs) => {
        const life = this.#lives.get(name);
        if (life !== undefined) this.checker.hear(life, event, nowMs);
        else if (event.kind === "user") this.checker.eventsAtStandardPeer.add(event.name);
        this.#lists.hear(name, event);
      },
    });
    this.#recorder = new DatagramReplayer(this.#cluster, random.fork("recorder"));
    if (isScripted) return;
    this.#mayBeAbsent = random.chance(0.15);
    this.checker.hasStandardPeer = random.chance(0.2);
    const networks = random.fork("network");
    this.#poorNetwork = networks.chance(0.5) ? networks.pick(POOR_NETWORKS) : undefined;
    if (this.#poorNetwork === undefined) return;
    this.lines.push(this.#poorNetwork.title);
    this.checker.count("poor networks");
    this.checker.exchangeMs = this.#poorNetwork.exchangeMs;
    this.#poorNetwork.begin(this.#cluster.simulation, ODD, OTHER);
  }

  get #nowMs(): number {
    return this.#cluster.simulation.nowMs;
  }

  playRandomActions(): void {
    const random = this.#random;
    const { simulation } = this.#cluster;
    for (let count = 2 + random.below(3); count > 0; count -= 1) this.#startNew();
    if (this.checker.hasStandardPeer) this.#startStandardPeer();
    this.#generateTraffic(random.pick([200, 1_000, 10_000]));
    this.#watch();
    for (let count = 0; count < ACTION_COUNT; count += 1) {
      simulation.runFor(random.between(0, random.pick([50, 2_000, 10_000, 60_000])));
      this.#act();
    }
  }

  playScript(script: (actions: HistoryActions) => void): void {
    const { simulation } = this.#cluster;
    this.#watch();
    script({
      start: (via) => this.#start(this.#newName(), undefined, via),
      startStandardPeer: () => {
        this.checker.hasStandardPeer = true;
        this.#startStandardPeer();
        return STANDARD_PEER;
      },
      startIsland: (kind, join) => this.#startIsland(kind, join),
      introduce: (life, other) => this.#cluster.join(life.name, other.name),
      send: (life) => this.#send(life),
      crash: (life) => this.#stop(life, "crashes"),
      partition: (side, forMs) => this.#cut(side, forMs),
      wait: (ms) => simulation.runFor(ms),
      waitForJoin: (life) =>
        simulation.runUntil(() => life.joinedMs < Infinity, { withinMs: 100_000 }),
    });
  }

  /** Lets the cluster recover, and returns all violations. */
  settle(): readonly string[] {
    const random = this.#random;
    const { simulation } = this.#cluster;
    simulation.runUntil(() => this.#partition?.outage.isOver !== false, { withinMs: 400_000 });
    simulation.runFor(random.between(0, 5_000));
    this.#isSending = false;
    simulation.runFor(SETTLE_MS);
    this.#readReports();
    const living = this.#living();
    const lists = living.flatMap(({ name }) => this.#lists.differences(this.#cluster.core(name)));
    return [...this.checker.problems(), ...lists];
  }

  #act(): void {
    const random = this.#random;
    const living = this.#living();
    const one = random.pick(living);
    // At least one joined member must stay, to act as the seed for later joins.
    const hasOtherSeed = living.some((other) => other !== one && other.joinedMs < Infinity);
    const mayGo = hasOtherSeed && one.island?.mergedMs !== Infinity;
    const action = random.pick([
      "start",
      "job",
      "burst",
      "cut",
      "cut",
      "restart",
      "crash",
      "leave",
      "island",
      "replay",
    ]);
    if (action === "cut") return this.#split();
    if (action === "burst") return this.#burst(one);
    if (action === "replay") return this.#replay(random.pick([one, living.at(-1) ?? one]));
    if (action === "island") {
      if (living.length < MAX_MEMBERS) this.#startIsland(random.pick(["chain", "merger"]));
    } else if (action === "restart" && mayGo && this.#mayBeAbsent && one.joinedMs < Infinity) {
      this.#crashForAnHour(one);
    } else if (action === "start" || action === "job") {
      if (living.length >= MAX_MEMBERS) return;
      const life = this.#startNew();
      if (action === "start") return;
      this.#burst(life);
      if (hasOtherSeed || one.joinedMs < Infinity) this.#leave(life);
    } else if (action === "leave" && mayGo) {
      this.#burst(random.pick([one, random.pick(living)]));
      this.#leave(one);
      if (random.chance(0.5)) this.#restartLater(one, 6_000);
    } else if (mayGo) {
      this.#stop(one, "crashes");
      if (action === "restart") this.#restartLater(one, 0);
    }
  }

  /**
   * Replays recorded datagrams to a member. Members of a separate cluster (an `Island`) are not
   * recorded, and receive no replays until they have merged. Replayed membership updates would
   * otherwise merge the clusters too early.
   */
  #replay(life: Life): void {
    if (life.island?.mergedMs === Infinity) return;
    this.#note(`${life.title} gets recorded datagrams`);
    this.checker.count("replayed datagrams", this.#recorder.replayTo(life.name));
  }

  /**
   * Crashes a member for over an hour. Its peers send more events and then go idle, so that their
   * sender sessions are no longer active when the member restarts.
   */
  #crashForAnHour(life: Life): void {
    const { simulation } = this.#cluster;
    this.#mayBeAbsent = false;
    this.#stop(life, "crashes for an hour");
    simulation.runFor(30_000);
    for (const other of this.#living()) this.#send(other);
    this.#quietUntilMs = this.#nowMs + 62 * 60_000;
    simulation.runFor(this.#quietUntilMs - this.#nowMs);
    this.#start(life.name, life);
    this.checker.count("long absences");
  }

  /**
   * Starts a peer that uses standard gossip and acts as the seed for some joins. It never sends
   * events and never stops.
   */
  #startStandardPeer(): void {
    const cluster = this.#cluster;
    const swim = { eagerGossip: false, advertiseEndpoint: { address: "10.0.0.1", port: 7_946 } };
    cluster.add(STANDARD_PEER, { options: { swim } });
    cluster.join(STANDARD_PEER, cluster.names[0] ?? "", { attempts: 9 });
    cluster.simulation.runUntil(() => cluster.core(STANDARD_PEER).memberCount > 1, {
      withinMs: 100_000,
    });
    this.checker.count("plain members");
  }

  /**
   * Starts two members that form a separate cluster and join the main cluster later. In a `chain`,
   * the first member has been trying to join the main cluster since it started. In a `merger`, the
   * join is only requested later.
   */
  #startIsland(kind: IslandKind, planned?: IslandJoin): readonly [Life, Life] {
    const { simulation } = this.#cluster;
    const island: Island = { mergedMs: Infinity };
    const first = this.#launch(this.#newName(), undefined);
    if (kind === "chain") {
      island.head = first;
      this.#cluster.call(first.name, (core, nowMs) => core.expectCluster(nowMs));
    }
    const second = this.#launch(this.#newName(), undefined);
    first.island = second.island = island;
    this.#burst(first);
    this.#cluster.join(second.name, first.name, { attempts: 99 });
    this.#note(`${first.title} and ${second.title} begin a ${kind}`);
    this.checker.count(`${kind}s`);
    const join = (): void => {
      if (Math.max(first.metMs, second.metMs) === Infinity) return simulation.after(1_000, join);
      this.#join(first, () => (island.mergedMs = second.joinedMs = this.#nowMs), planned?.via);
    };
    simulation.after(planned?.delayMs ?? this.#random.pick([500, 8_000, 20_000, 80_000]), join);
    return [first, second];
  }

  #restartLater(life: Life, leastMs: number): void {
    const random = this.#random;
    const downMs = leastMs + random.between(0, random.pick([100, 10_000, 100_000]));
    const hasSnapshot = life.joinedMs < Infinity && random.chance(0.7);
    this.#cluster.simulation.after(downMs, () =>
      this.#start(life.name, hasSnapshot ? life : undefined),
    );
  }

  #startNew(): Life {
    return this.#start(this.#newName(), undefined);
  }

  #newName(): string {
    return `ip-10-0-1-${this.#lives.size}`;
  }

  /**
   * Starts a process, and joins it to the cluster unless it is the first member.
   *
   * @param previous - the earlier process whose snapshot the new process restores.
   */
  #start(name: string, previous: Life | undefined, via?: string): Life {
    const isFirst = this.#lives.size === 0;
    const life = this.#launch(name, previous);
    this.#recorder.listenTo(name);
    if (isFirst) life.joinedMs = life.metMs = this.#nowMs;
    else {
      this.#cluster.call(name, (core, nowMs) => core.expectCluster(nowMs));
      this.#join(life, undefined, via);
    }
    if (this.#random.chance(0.5)) this.#send(life);
    return life;
  }

  #launch(name: string, previous: Life | undefined): Life {
    const cluster = this.#cluster;
    const isRestart = this.#lives.has(name);
    this.#readReports();
    const life = this.checker.start(name, previous, this.#nowMs);
    this.#note(`${life.title} starts${previous ? " from its snapshot" : ""}`);
    this.#lives.set(name, life);
    this.#lists.restarted(name);
    const snapshot =
      (previous && this.#snapshots.get(name)) ?? new MemorySnapshot({ rejoinAfterLeave: true });
    this.#snapshots.set(name, snapshot);
    const setup = { recovered: snapshot.recover(), environment: { snapshot: snapshot.open() } };
    if (setup.recovered.cluster === undefined) life.savedJoinTime = setup.recovered.arrivalTime;
    if (isRestart) cluster.restart(name, setup);
    else cluster.add(name, setup);
    if (!isRestart && this.#partition?.outage.isOver === false)
      this.#applyPartition(this.#partition.side);
    return life;
  }

  /** Joins through an established member, and retries on failure like `retryJoin`. */
  #join(life: Life, joined?: () => void, via?: string): void {
    const cluster = this.#cluster;
    if (life.endMs < Infinity || cluster.core(life.name).state !== "alive") return;
    const again = (): void => cluster.simulation.after(2_000, () => this.#join(life, joined, via));
    const seeds = this.#living().filter((other) => other !== life && other.joinedMs < Infinity);
    if (seeds.length === 0) return again();
    const prefersStandardPeer = cluster.names.includes(STANDARD_PEER) && this.#random.chance(0.5);
    const seed = via ?? (prefersStandardPeer ? STANDARD_PEER : this.#random.pick(seeds).name);
    const target = { endpoint: cluster.core(seed).localMember.endpoint, text: seed };
    cluster.call(life.name, (core, nowMs) =>
      core.join([target], { ignoreOldEvents: true }, nowMs, ({ joinedCount }) => {
        if (joinedCount === 0 || life.endMs < Infinity) return again();
        life.joinedMs = this.#nowMs;
        if (seed === STANDARD_PEER)
          life.cutOffFromSeed = cluster.names.filter(
            (one) => cluster.status(seed, one) !== "alive",
          );
        this.#note(`${life.title} has joined ${seed}`);
        joined?.();
      }),
    );
  }

  #leave(life: Life): void {
    this.#note(`${life.title} leaves`);
    life.leaveMs = this.#nowMs;
    const stop = (): void => this.#cluster.simulation.after(0, () => this.#stop(life, "has left"));
    this.#cluster.call(life.name, (core, nowMs) =>
      core.leave(nowMs, stop, (count) => (life.unsentCount = count)),
    );
  }

  #stop(life: Life, how: string): void {
    this.#note(`${life.title} ${how}, unsent ${life.unsentCount}`);
    this.checker.stop(life, this.#nowMs);
    this.#cluster.simulation.crash(life.name, this.#random.pick(["process", "machine"]));
  }

  #split(): void {
    if (this.#partition?.outage.isOver === false) return;
    const random = this.#random;
    const side = this.#cluster.names.filter(() => random.chance(0.4));
    const forMs = random.between(5_000, random.pick([20_000, 90_000, 300_000]));
    this.#cut(side, forMs);
    // Send events just before and just after the partition heals, which is the hardest case for
    // event delivery.
    for (const life of this.#living()) {
      const atMs = forMs + random.between(-5_000, 2_000);
      this.#cluster.simulation.after(atMs, () => this.#send(life));
    }
  }

  #cut(side: readonly string[], forMs: number): void {
    this.#note(`cut of ${Math.round(forMs)} ms: ${side.join(" ")}`);
    this.checker.disturb(this.#nowMs, this.#nowMs + forMs);
    this.#applyPartition(side);
    this.#cluster.simulation.after(forMs, () => this.#partition?.outage.heal());
  }

  #applyPartition(side: readonly string[]): void {
    this.#partition?.outage.heal();
    const others = this.#cluster.names.filter((name) => !side.includes(name));
    this.#partition = { side, outage: this.#cluster.simulation.partition([side, others]) };
  }

  #burst(life: Life): void {
    const count = this.#random.pick([1, 5, 30, 300]);
    this.#note(`${life.title} sends ${count}`);
    for (let index = 0; index < count; index += 1) this.#send(life);
  }

  #generateTraffic(meanPauseMs: number): void {
    if (!this.#isSending) return;
    const living = this.#living();
    if (living.length > 0 && this.#nowMs >= this.#quietUntilMs) {
      this.#send(this.#random.pick(living));
      if (this.#random.chance(0.2))
        this.#sendQuery(this.#random.pick(living), this.#random.pick(living));
    }
    const pauseMs = this.#random.between(0, 2 * meanPauseMs);
    this.#cluster.simulation.after(pauseMs, () => this.#generateTraffic(meanPauseMs));
  }

  /**
   * Sends a direct query. The target never responds, so the query is retransmitted until it
   * expires.
   */
  #sendQuery(requester: Life, { name }: Life): void {
    if (this.#cluster.status(requester.name, name) !== "alive") return;
    const query = this.checker.ask(requester);
    this.#cluster.call(requester.name, (core, nowMs) =>
      core.query(query, undefined, { filterNodes: [name] }, {}, nowMs),
    );
  }

  #send(life: Life): void {
    if (!this.#living().includes(life)) return;
    const random = this.#random;
    const name = this.checker.send(life, random.chance(0.1), this.#nowMs);
    const bytes = name === EQUAL ? 1 : random.chance(0.01) ? 4_000 : random.pick([0, 10, 400]);
    this.#cluster.call(life.name, (core, nowMs) =>
      core.userEvent(name, new Uint8Array(bytes), { coalesce: false }, nowMs),
    );
  }

  /** Reports to the checker, once per second, which pairs of members are connected. */
  #watch(): void {
    const cluster = this.#cluster;
    const side = this.#partition?.outage.isOver === false ? this.#partition.side : [];
    const sees = (a: Life, b: Life): boolean => cluster.status(a.name, b.name) === "alive";
    const isPartitioned = ({ name: a }: Life, { name: b }: Life): boolean =>
      side.includes(a) !== side.includes(b) ||
      (this.#poorNetwork?.cutsPair === true &&
        [a, b].every((name) => name === ODD || name === OTHER));
    this.checker.tick(this.#nowMs, (a, b) => !isPartitioned(a, b) && sees(a, b) && sees(b, a));
    cluster.simulation.after(1_000, () => this.#watch());
  }

  #readReports(): void {
    for (const { name, report } of this.#cluster.reports.splice(0)) {
      const life = this.#lives.get(name);
      if (life !== undefined) this.checker.report(life, report);
    }
  }

  /** Returns the running members that have not started to leave. */
  #living(): readonly Life[] {
    return [...this.#lives.values()].filter(
      (life) => Math.min(life.endMs, life.leaveMs) === Infinity,
    );
  }

  #note(text: string): void {
    this.lines.push(`${Math.round(this.#nowMs)} ms: ${text}`);
  }
}
