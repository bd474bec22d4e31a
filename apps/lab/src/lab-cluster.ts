/**
 * The simulated cluster of the lab: real Serf cores in virtual time. It reports what one of them
 * sees, and carries out the user's actions.
 *
 * It does not depend on the page or the worker. Read next: `simulation-worker.ts`.
 */
import { Serf, type Member, type SerfEvent } from "@x/serf";
import { Cluster, type CoreEvent, type SwimKnobs } from "@x/scenarios/cluster";
import { introduce } from "@x/scenarios/formed-at-once";
import { toyCipher } from "@x/scenarios/toy-cipher";
import type { Outage } from "@x/simulator";
import { Keyring } from "@x/swim";
import type { Aead } from "@x/swim/wire";
import type { Coordinate } from "@x/vivaldi";
import type { Happening, SourceMember } from "@x/dashboard/source";
import { knownTo, knowsAll } from "./partial-membership.ts";
import { plannedMember, roundTrips } from "./network-topology.ts";
import type { LabSetup } from "./worker-messages.ts";

/** At first all datagrams are lost: members would announce themselves to others that know them already. */
const SILENCE_MS = 1_500;
const SETTLE_MS = 3_000;
const KEY_BYTES = 32;

export class LabCluster {
  readonly #cluster: Cluster;
  readonly #names: readonly string[];
  readonly #startMs: number;
  readonly #told: (happening: Happening) => void;
  readonly #encryption: { readonly aead: Aead; readonly keyring: Keyring };
  readonly #paused = new Map<string, Outage>();
  readonly #suspects = new Set<string>();
  #cutOff: readonly string[] = [];
  #partition: Outage | undefined;

  /**
   * @param startMs - the members' time at the start.
   * @param told - called with everything that the first member sees.
   */
  constructor(
    { memberCount, seed }: LabSetup,
    startMs: number,
    told: (happening: Happening) => void,
  ) {
    this.#startMs = startMs;
    this.#told = told;
    const members = Array.from({ length: memberCount }, (_, index) => plannedMember(index));
    this.#names = members.map(({ name }) => name);
    const key = Uint8Array.from({ length: KEY_BYTES }, (_, index) => (index * 37 + seed) & 255);
    this.#cluster = new Cluster({
      seed,
      layer: "serf",
      swim: { compress: false },
      swimOf: (name) => ({ keyring: Keyring.create([], key), ...this.#limitsOf(name) }),
      aead: toyCipher,
      keepsSnapshots: false,
      digest: false,
      keepEvents: 16,
      network: { latency: { kind: "rtt-matrix", rttMs: roundTrips() }, jitterMs: 1 },
      onEvent: (name, event) => this.#observe(name, event),
    });
    for (const { name, tags, coordinate } of members) {
      // As after a restart: otherwise a large cluster would need minutes to measure its distances.
      this.#cluster.snapshot(name).open().recordCoordinate(coordinate);
      this.#cluster.add(name);
      this.#cluster.setTags(name, tags);
    }
    this.#encryption = { aead: toyCipher, keyring: Keyring.create([], key) };
    for (const name of this.#names) this.#introduce(name);
    const { simulation } = this.#cluster;
    const silence = simulation.impair({ from: "all", to: "all", datagramLossRatio: 1 });
    simulation.after(SILENCE_MS, () => silence.heal());
  }

  /** The member whose view the page shows. */
  get watched(): string {
    return this.#names[0] ?? "";
  }

  /** The members' time, in milliseconds since 1970. */
  get nowMs(): number {
    return this.#startMs + this.#cluster.nowMs;
  }

  /** Whether members are still starting. */
  get isStarting(): boolean {
    return this.#cluster.nowMs < SETTLE_MS;
  }

  get isWatching(): boolean {
    return this.#isRunning(this.watched) && !this.#paused.has(this.watched);
  }

  get killed(): readonly string[] {
    const { names } = this.#cluster.simulation;
    return names.filter((name) => !this.#isRunning(name));
  }

  get paused(): readonly string[] {
    return [...this.#paused.keys()];
  }

  get cutOff(): readonly string[] {
    return this.#cutOff;
  }

  /** The coordinate of each member. For members that were killed, their last one. */
  coordinates(): ReadonlyMap<string, Coordinate> {
    const { simulation } = this.#cluster;
    const known = simulation.names.flatMap((name) => {
      const core = simulation.core(name);
      const coordinate = core instanceof Serf ? core.coordinate() : undefined;
      return coordinate === undefined ? [] : [[name, coordinate] as const];
    });
    return new Map(known);
  }

  /** The core of the member whose view the page shows. If it was killed, its last state. */
  get core(): Serf | undefined {
    const core = this.#cluster.core(this.watched);
    return core instanceof Serf ? core : undefined;
  }

  advance(ms: number): void {
    this.#cluster.simulation.runFor(ms);
  }

  /** Calls the core of this member, as its own program would. */
  call<Result>(action: (core: Serf, nowMs: number) => Result): Result {
    if (!this.isWatching) throw new Error(`${this.watched} is not running: restart it first.`);
    return this.#cluster.simulation.call(this.watched, (core, nowMs) => {
      if (!(core instanceof Serf)) throw new TypeError("the lab runs Serf");
      return action(core, nowMs);
    });
  }

  kill(names: readonly string[]): void {
    for (const name of names) {
      if (!this.#isRunning(name)) continue;
      this.#resume(name);
      this.#cluster.crash(name, "machine");
    }
  }

  /** They find their group again, as from a snapshot, and hear from it that they are thought dead. */
  revive(names: readonly string[]): void {
    const gone = names.filter((name) => !this.#isRunning(name));
    for (const name of gone) {
      this.#cluster.restart(name, { snapshot: "kept", via: name });
      const { tags } = plannedMember(this.#names.indexOf(name));
      this.#cluster.setTags(name, tags);
    }
    for (const name of gone) this.#introduce(name);
  }

  pause(names: readonly string[]): void {
    for (const name of names) {
      if (!this.#isRunning(name) || this.#paused.has(name)) continue;
      this.#paused.set(name, this.#cluster.simulation.pause(name));
    }
  }

  resume(names: readonly string[]): void {
    for (const name of names) this.#resume(name);
  }

  /** Disconnects these members from all others. An empty list reconnects all. */
  cut(names: readonly string[]): void {
    this.#partition?.heal();
    this.#partition = names.length === 0 ? undefined : this.#cluster.simulation.partition([names]);
    this.#cutOff = names;
  }

  /** Reports new suspicions, and those that are over. */
  checkSuspicions(): void {
    if (!this.isWatching) return;
    const now = new Set<string>();
    for (const { name, state } of this.core?.swim.members() ?? []) {
      if (state === "suspect") now.add(name);
    }
    const added = [...now].filter((name) => !this.#suspects.has(name));
    const cleared = [...this.#suspects].filter((name) => !now.has(name));
    for (const name of added) this.#suspects.add(name);
    for (const name of cleared) this.#suspects.delete(name);
    const atMs = this.nowMs;
    if (added.length > 0) this.#told({ kind: "member-suspected", atMs, names: added });
    if (cleared.length > 0) this.#told({ kind: "suspicion-refuted", atMs, names: cleared });
  }

  /** Tells a member whom it knows, without a join that all would hear of. */
  #introduce(name: string): void {
    const known = this.#knownTo(name).filter((other) => this.#isRunning(other));
    introduce(this.#cluster, name, known, this.#encryption);
  }

  #knownTo(name: string): readonly string[] {
    const known = knownTo(this.#names.indexOf(name), this.#names.length);
    return known.map((index) => this.#names[index] ?? "");
  }

  /** A member of a group must not learn of everybody, and has no use for regular exchanges of state. */
  #limitsOf(name: string): SwimKnobs {
    if (knowsAll(this.#names.indexOf(name), this.#names.length)) return {};
    return { memberLimit: this.#knownTo(name).length, pushPullIntervalMs: 0 };
  }

  #resume(name: string): void {
    this.#paused.get(name)?.heal();
    this.#paused.delete(name);
  }

  #isRunning(name: string): boolean {
    return this.#cluster.simulation.isRunning(name);
  }

  #observe(name: string, event: CoreEvent): void {
    if (event.kind === "query") this.#answer(name, event);
    if (name !== this.watched) return;
    // Its own tags, which it gets as it starts.
    if (event.kind === "member-update" && this.#cluster.nowMs === 0) return;
    const atMs = this.nowMs;
    if ("members" in event) {
      const members = event.members.map(recordOf);
      const names = members.map((member) => member.name);
      this.#told({ kind: event.kind, atMs, names, members });
    } else if (event.kind === "user" || event.kind === "query") {
      this.#told({ kind: event.kind, atMs, name: event.name, payload: textOf(event.payload) });
    }
  }

  /** Answers the queries `uptime` and `load`, as agents with handlers for them would. */
  #answer(name: string, event: Extract<SerfEvent, { kind: "query" }>): void {
    const index = this.#names.indexOf(name);
    const answers: Readonly<Record<string, string>> = {
      uptime: `up ${Math.floor(this.#cluster.nowMs / 60_000)} minutes`,
      load: `load ${(((index * 13) % 7) / 10 + 0.2).toFixed(1)}`,
    };
    const text = Object.hasOwn(answers, event.name) ? answers[event.name] : undefined;
    if (text !== undefined) event.respond(new TextEncoder().encode(text));
  }
}

/** A member, as an agent would list it. */
export function recordOf(member: Member): SourceMember {
  const { endpoint, name, status, tags, versions } = member;
  return {
    name,
    address: `${endpoint.address}:${endpoint.port}`,
    status,
    tags,
    protocol: {
      min: versions.delegateMin,
      max: versions.delegateMax,
      version: versions.delegateCurrent,
    },
  };
}

export function textOf(payload: Uint8Array): string {
  return new TextDecoder().decode(payload);
}
