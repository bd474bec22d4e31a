/** Runs one cluster on a test network, and collects user-visible metrics. */
import {
  resolveSerfOptions,
  Serf,
  type SerfEvent,
  type SerfOptionsInput,
  type SerfReport,
} from "@x/serf";
import { Simulation, type LatencyModel, type LinkRule, type SeededRandom } from "@x/simulator";
import type { SwimReport } from "@x/swim";
import type { Share, Tally } from "./trial-metrics.ts";
import type { Load, Network, Stage } from "./network-definition.ts";

/** Option overrides for a member. */
export type Switches = Partial<Omit<SerfOptionsInput, "swim">> & {
  readonly swim?: Partial<SerfOptionsInput["swim"]>;
};

/**
 * The baseline configuration, which approximates HashiCorp Serf by disabling our protocol
 * extensions. It performs slightly better than HashiCorp Serf, because some of our improvements
 * cannot be disabled.
 */
export const STANDARD_GOSSIP: Switches = {
  flapFailureLimit: 0,
  partitionShare: 0,
  reaskMemberLimit: 0,
  swim: {
    acceptNewAddress: false,
    believeRefusals: false,
    deathMemoryMs: 0,
    eagerGossip: false,
    lostMemberLimit: 0,
    repeatedPingCount: 0,
    userBroadcastShare: 0,
  },
};

const DEFAULT_LOAD: Load = {
  lastsMs: 40_000,
  settlesMs: 35_000,
  eventsPerSecond: 1,
  eventBytes: 100,
  queries: "answered",
};
const LOCAL_MS = 0.5;
const QUERY_INTERVAL_MS = 3_000;
const POLL_INTERVAL_MS = 250;

interface SentEvent {
  readonly atMs: number;
  /** The arrival time at each receiver. */
  readonly arrivals: Map<string, number>;
}

interface SentQuery {
  /** The target member, or `undefined` for a cluster-wide query. */
  readonly target: string | undefined;
  readonly ran: Set<string>;
  readonly answered: Set<string>;
}

/** Runs one trial and adds its results to `tally`. */
export function runTrial(network: Network, switches: Switches, seed: number, tally: Tally): void {
  new Trial(network, switches, seed, tally).run();
}

class Trial implements Stage {
  readonly names: readonly string[];
  readonly random: SeededRandom;
  readonly #network: Network;
  readonly #load: Load;
  readonly #switches: Switches;
  readonly #tally: Tally;
  readonly #simulation: Simulation<Serf, SerfEvent, SerfReport | SwimReport>;
  readonly #events: SentEvent[] = [];
  readonly #queries: SentQuery[] = [];
  /**
   * Members that have crashed or left at any time during the trial. The metrics ignore what these
   * members observe or receive, even after a restart.
   */
  readonly #departed = new Map<
    string,
    { readonly how: "crashed" | "left"; readonly atMs: number }
  >();
  readonly #paused = new Set<string>();
  readonly #sleepers = new Set<string>();
  #startMs = Infinity;

  constructor(network: Network, switches: Switches, seed: number, tally: Tally) {
    const { memberCount = 12, sites } = network;
    this.#network = network;
    this.#load = { ...DEFAULT_LOAD, ...network.load };
    this.#switches = switches;
    this.#tally = tally;
    // Include the seed in the names, so that each seed gives a different hash ring order.
    this.names = Array.from({ length: memberCount }, (_, index) => `ip-10-${seed}-1-${index}`);
    this.#simulation = new Simulation({
      seed,
      timeline: { digest: false },
      network: { latency: latencyOf(sites), jitterMs: 0.2 * (sites?.oneWayMs ?? 0) },
      onEvent: (name, event) => this.#handleEvent(name, event),
    });
    this.random = this.#simulation.randomFor("stage");
  }

  get nowMs(): number {
    return this.#simulation.nowMs - this.#startMs;
  }

  run(): void {
    const simulation = this.#simulation;
    const { eventsPerSecond, lastsMs, queries, settlesMs } = this.#load;
    this.#form();
    this.#startMs = simulation.nowMs;
    const before = simulation.traffic();
    this.#network.faults?.(this);
    const random = simulation.randomFor("load");
    if (eventsPerSecond > 0) this.#sendEvents(random);
    if (queries !== "none") {
      this.every(QUERY_INTERVAL_MS + 100, () => this.#sendQuery("all", random));
      this.every(QUERY_INTERVAL_MS - 100, () => this.#sendQuery("named", random));
    }
    this.every(POLL_INTERVAL_MS, () => this.#pollMemberLists());
    simulation.runFor(lastsMs);
    const after = simulation.traffic();
    const seconds = (this.names.length * lastsMs) / 1_000;
    const bytes = after.datagramBytesSent + after.streamBytesSent;
    add(this.#tally.bytes, bytes - before.datagramBytesSent - before.streamBytesSent, seconds);
    add(this.#tally.datagrams, after.datagramsSent - before.datagramsSent, seconds);
    simulation.runFor(settlesMs);
    this.#count();
  }

  at(ms: number, action: () => void): void {
    this.#simulation.after(ms - this.nowMs, action);
  }

  every(ms: number, action: () => void, firstMs: number = ms): void {
    for (let atMs = firstMs; atMs < this.#load.lastsMs; atMs += ms) this.at(atMs, action);
  }

  impair(rule: LinkRule, forMs?: number): void {
    const outage = this.#simulation.impair(rule);
    if (forMs !== undefined) outage.forMs(forMs);
  }

  crash(member: number, scope: "process" | "machine"): void {
    const name = this.#name(member);
    this.#departed.set(name, { how: "crashed", atMs: this.nowMs });
    this.#simulation.crash(name, scope);
  }

  leave(member: number): void {
    const name = this.#name(member);
    this.#departed.set(name, { how: "left", atMs: this.nowMs });
    const stop = (): void => this.at(this.nowMs, () => this.#simulation.crash(name));
    this.#simulation.call(name, (core, nowMs) => core.leave(nowMs, stop));
  }

  restart(member: number): void {
    this.#simulation.restart(this.#name(member), this.#core(member));
    this.#join(member);
  }

  pause(member: number, forMs: number): void {
    const name = this.#name(member);
    this.#paused.add(name);
    this.#simulation.pause(name).forMs(forMs);
    this.at(this.nowMs + forMs, () => this.#paused.delete(name));
  }

  sleep(member: number, forMs: number): void {
    this.#sleepers.add(this.#name(member));
    this.#simulation.isolate(this.#name(member)).forMs(forMs);
    this.pause(member, forMs);
  }

  #form(): void {
    const simulation = this.#simulation;
    for (const [member, name] of this.names.entries()) {
      simulation.addMember(name, this.#core(member), { endpoint: endpointOf(member) });
      if (member > 0) this.#join(member);
      simulation.runFor(100);
    }
    const isFormed = (): boolean =>
      this.names.every((name) => simulation.core(name).swim.memberCount === this.names.length);
    simulation.runUntil(isFormed, { withinMs: 300_000 });
    // Wait for a full round of probes, from which members learn their peers' capabilities.
    const { probeIntervalMs } = simulation.core(this.#name(0)).options.swim;
    simulation.runFor(Math.max(15, Math.min(this.names.length, 30)) * probeIntervalMs);
  }

  #core(member: number): Serf {
    const simulation = this.#simulation;
    const name = this.#name(member);
    const { swim, ...switches } = this.#switchesOf(member);
    const random = simulation.randomFor(`${name} at ${simulation.nowMs}`);
    const options = resolveSerfOptions({
      ...switches,
      name,
      tags: { id: `<${member}>` },
      swim: {
        ...swim,
        profile: this.#network.profile ?? "lan",
        advertiseEndpoint: endpointOf(member),
      },
    });
    const core = new Serf(options, {
      random: random.toFunction(),
      fillRandom: (bytes) => random.fill(bytes),
      enter: (action) => simulation.call(name, (_core, nowMs) => action(nowMs)),
    });
    core.start(simulation.nowMs);
    return core;
  }

  #switchesOf(member: number): Switches {
    const { plainCount = 0 } = this.#network;
    return member >= this.names.length - plainCount ? STANDARD_GOSSIP : this.#switches;
  }

  #join(member: number): void {
    const seeds = [{ endpoint: endpointOf(0), text: this.#name(0) }];
    this.#simulation.call(this.#name(member), (core, nowMs) =>
      core.join(seeds, { ignoreOldEvents: true }, nowMs, () => {}),
    );
  }

  #sendEvents(random: SeededRandom): void {
    const { eventBytes, eventsPerSecond, lastsMs } = this.#load;
    const send = (): void => {
      const sender = this.#choose(this.#load.sender, random);
      if (sender === undefined) return;
      const name = String(this.#events.push({ atMs: this.nowMs, arrivals: new Map() }) - 1);
      const payload = new Uint8Array(eventBytes);
      random.fill(payload);
      this.#simulation.call(sender, (core, nowMs) =>
        core.userEvent(name, payload, { coalesce: false }, nowMs),
      );
    };
    for (let ms = 500; ms < lastsMs; ms += random.between(500, 1_500) / eventsPerSecond) {
      this.at(ms, send);
    }
  }

  #sendQuery(audience: "all" | "named", random: SeededRandom): void {
    const sender = this.#choose(this.#load.sender, random);
    const target = audience === "named" ? this.#choose(this.#load.asked, random) : undefined;
    if (sender === undefined || (audience === "named" && (target ?? sender) === sender)) return;
    const query = { target, ran: new Set<string>(), answered: new Set<string>() };
    const name = String(this.#queries.push(query) - 1);
    // HashiCorp Serf gossips a query that names its target, whereas we send it directly to the
    // target. To imitate HashiCorp Serf, the baseline selects the target by tag, because we gossip
    // queries that filter by tag.
    const filter =
      this.#switchesOf(this.names.indexOf(sender)) === STANDARD_GOSSIP
        ? { filterTags: { id: `<${this.names.indexOf(target ?? "")}>` } }
        : { filterNodes: [target ?? ""] };
    const parameters = { ...(audience === "named" && filter), ack: this.#load.queries === "acked" };
    const listener = { handleResponse: (from: string) => void query.answered.add(from) };
    this.#simulation.call(sender, (core, nowMs) =>
      core.query(name, "", parameters, listener, nowMs),
    );
  }

  /**
   * Returns the name of the given member, or `undefined` if it is stopped or paused. If no member
   * is given, picks a random healthy member.
   */
  #choose(member: number | undefined, random: SeededRandom): string | undefined {
    if (member === undefined) return random.pick(this.#healthy());
    return this.#isAwake(this.#name(member)) ? this.#name(member) : undefined;
  }

  #handleEvent(observer: string, event: SerfEvent): void {
    if (event.kind === "user") {
      this.#events[Number(event.name)]?.arrivals.set(observer, this.nowMs);
    } else if (event.kind === "query") {
      this.#queries[Number(event.name)]?.ran.add(observer);
      if (this.#load.queries !== "unhandled") event.respond("ok");
    } else if (event.kind === "member-failed" && !this.#departed.has(observer)) {
      for (const { name } of event.members) this.#countFailure(name);
    }
  }

  #countFailure(name: string): void {
    const { detectionsMs, failedLeaves, falseFailures } = this.#tally;
    const gone = this.#departed.get(name);
    if (gone?.how === "crashed") detectionsMs.push(this.nowMs - gone.atMs);
    else if (gone?.how === "left") failedLeaves.count += 1;
    else if (!this.#sleepers.has(name)) falseFailures.count += 1;
  }

  #pollMemberLists(): void {
    const healthy = this.#healthy();
    for (const observer of healthy) {
      const core = this.#simulation.core(observer);
      const failed = healthy.filter((name) => core.member(name)?.status === "failed");
      this.#tally.wronglyFailedS.count += (failed.length * POLL_INTERVAL_MS) / 1_000;
    }
  }

  #count(): void {
    const tally = this.#tally;
    const observers = this.names.filter((name) => !this.#departed.has(name));
    for (const share of [tally.falseFailures, tally.failedLeaves, tally.wronglyFailedS]) {
      share.of += observers.length;
    }
    for (const { arrivals, atMs } of this.#events) {
      for (const name of observers)
        tally.deliveriesMs.push((arrivals.get(name) ?? Infinity) - atMs);
    }
    for (const { answered, ran, target } of this.#queries) {
      const audience = target === undefined ? "all" : "named";
      for (const name of target === undefined ? observers : [target]) {
        add(tally.notRun[audience], Number(!ran.has(name)), 1);
        if (this.#load.queries === "unhandled") continue;
        add(tally.unanswered[audience], Number(!answered.has(name)), 1);
      }
    }
  }

  #healthy(): readonly string[] {
    return this.names.filter((name) => this.#isAwake(name) && !this.#departed.has(name));
  }

  #isAwake(name: string): boolean {
    return this.#simulation.isRunning(name) && !this.#paused.has(name);
  }

  #name(member: number): string {
    const name = this.names[member];
    if (name === undefined) throw new RangeError(`there is no member ${member}`);
    return name;
  }
}

function add(share: Share, count: number, of: number): void {
  share.count += count;
  share.of += of;
}

function endpointOf(member: number): { readonly address: string; readonly port: number } {
  return { address: `10.0.${member >> 7}.${1 + (member & 127)}`, port: 7_946 };
}

function latencyOf(sites: Network["sites"]): LatencyModel {
  if (sites === undefined) return { kind: "constant", ms: LOCAL_MS };
  const all = Array.from({ length: sites.count }, (_, site) => site);
  const rttMs = all.map((from) => all.map((to) => 2 * (from === to ? LOCAL_MS : sites.oneWayMs)));
  return { kind: "rtt-matrix", rttMs };
}
