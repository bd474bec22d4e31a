/**
 * A simulated cluster whose members run the production SWIM or Serf state machines (cores).
 *
 * This module also runs in a browser. Read next: `membership-views.ts`, `scenario.ts`.
 */
import {
  resolveSerfOptions,
  Serf,
  type SerfEvent,
  type SerfOptionsInput,
  type SerfReport,
} from "@x/serf";
import { Simulation, type Checker, type Endpoint, type NetworkOptions } from "@x/simulator";
import {
  resolveSwimOptions,
  Swim,
  type SwimEvent,
  type SwimOptionsInput,
  type SwimReport,
} from "@x/swim";
import { MemberRecordPool } from "@x/swim/internal";
import type { Aead, AliveMessage } from "@x/swim/wire";
import { MemorySnapshot, type DiskError } from "./in-memory-snapshot.ts";
import { MembershipViews } from "./membership-views.ts";

export type Layer = "swim" | "serf";
export type Core = Swim | Serf;
export type CoreEvent = SwimEvent | SerfEvent;
export type CoreReport = SwimReport | SerfReport;
export type ClusterSimulation = Simulation<Core, CoreEvent, CoreReport>;
/** All options of SWIM except name and address. */
export type SwimKnobs = Partial<Omit<SwimOptionsInput, "name" | "advertiseEndpoint">>;
export type SerfKnobs = Partial<Omit<SerfOptionsInput, "name" | "swim">>;

export interface ClusterSetup {
  readonly seed: number;
  readonly layer: Layer;
  readonly swim?: SwimKnobs;
  readonly serf?: SerfKnobs;
  /** Returns per-member overrides for the `swim` options. */
  readonly swimOf?: (name: string) => SwimKnobs;
  readonly network?: NetworkOptions;
  /**
   * Whether all members share one pool of member records. Sharing lets a cluster of 10,000 members
   * fit in memory. Default true.
   */
  readonly sharesRecords?: boolean;
  /** The expected cluster size, used to preallocate memory. Default 0 (unknown). */
  readonly expectedMembers?: number;
  /** The cipher, which is required if encryption is enabled. */
  readonly aead?: Aead;
  readonly checkers?: readonly Checker<Core>[];
  /** The number of timeline entries to retain for error messages. Default 256. */
  readonly keepEvents?: number;
  readonly digest?: boolean;
  /** Whether Serf members write snapshots. Default true. */
  readonly keepsSnapshots?: boolean;
  readonly onEvent?: (name: string, event: CoreEvent, nowMs: number) => void;
  readonly onReport?: (name: string, report: CoreReport, nowMs: number) => void;
  readonly replayHint?: () => string;
}

/**
 * How long a restarted member may try to rejoin through the peers in its snapshot. If it is still
 * alone after that, it joins through a seed.
 */
const REJOIN_TIMEOUT_MS = 15_000;

/** Returns a member's SWIM core, whether the member runs Serf or only SWIM. */
export function swimOf(core: Core): Swim {
  return core instanceof Serf ? core.swim : core;
}

export class Cluster {
  readonly simulation: ClusterSimulation;
  readonly views = new MembershipViews();
  readonly #setup: ClusterSetup;
  readonly #records: MemberRecordPool;
  readonly #startCounts = new Map<string, number>();
  readonly #endpoints = new Map<string, Endpoint>();
  readonly #snapshots = new Map<string, MemorySnapshot>();
  #nextAddress = 0;

  constructor(setup: ClusterSetup) {
    this.#setup = setup;
    this.#records = new MemberRecordPool({ expectedMembers: setup.expectedMembers ?? 0 });
    this.simulation = new Simulation<Core, CoreEvent, CoreReport>({
      seed: setup.seed,
      timeline: { keep: setup.keepEvents ?? 256, digest: setup.digest ?? true },
      describeEvent: describeEvent,
      onEvent: (name, event, nowMs) => {
        this.#observe(name, event);
        setup.onEvent?.(name, event, nowMs);
      },
      ...(setup.network && { network: setup.network }),
      ...(setup.checkers && { checkers: setup.checkers }),
      onReport: (name, report, nowMs) => {
        if (report.kind === "shut-down") this.#stopConflictLoser(name);
        setup.onReport?.(name, report, nowMs);
      },
      ...(setup.replayHint && { replayHint: setup.replayHint }),
    });
  }

  get nowMs(): number {
    return this.simulation.nowMs;
  }

  /** Adds a running member that has not joined the cluster yet. */
  add(name: string): void {
    this.#addAt(name, this.#newEndpoint());
  }

  addMany(count: number, first: number = 0): void {
    for (let index = first; index < first + count; index += 1) this.add(`m${index}`);
  }

  /**
   * Adds members that already know each other, as if they had joined long ago. `formAtOnce` uses
   * this method to build a cluster without simulating the joins.
   *
   * @param describe - builds the alive message for a newly started member.
   */
  addAcquainted(names: readonly string[], describe: (core: Core) => AliveMessage): void {
    for (const name of names) {
      this.#endpoints.set(name, this.#newEndpoint());
      this.views.begin(name);
    }
    const knownMembers = names.map((name) => describe(this.#start(name)));
    for (const name of names) {
      const core = this.#start(name, knownMembers);
      // Discard the initial join events and reports. A large cluster would record millions.
      core.takeDirectives();
      for (const other of names) this.views.set(name, other, "alive");
      this.simulation.addMember(name, core, { endpoint: this.endpoint(name) });
    }
  }

  /** Starts the members numbered `first` to `end - 1` at a fixed rate. All join through `m0`. */
  start(first: number, end: number, joinsPerSecond: number): void {
    if (first >= end) return;
    this.add(`m${first}`);
    this.join(`m${first}`, "m0");
    const pauseMs = 1_000 / joinsPerSecond;
    this.simulation.after(pauseMs, () => this.start(first + 1, end, joinsPerSecond));
  }

  endpoint(name: string): Endpoint {
    const endpoint = this.#endpoints.get(name);
    if (endpoint === undefined) throw new RangeError(`there is no member ${name}`);
    return endpoint;
  }

  core(name: string): Core {
    return this.simulation.core(name);
  }

  /**
   * Makes member `name` join the cluster through member `via`. A failed join is retried after one
   * second, for up to `attempts` attempts in total.
   */
  join(name: string, via: string, attempts: number = 30): void {
    const target = { endpoint: this.endpoint(via), text: via };
    if (!this.simulation.isRunning(name)) return;
    this.simulation.call(name, (core, nowMs) => {
      const settled = ({ joinedCount }: { readonly joinedCount: number }): void => {
        if (joinedCount > 0 || attempts <= 1) return;
        this.simulation.after(1_000, () => this.join(name, via, attempts - 1));
      };
      if (core instanceof Serf) core.join([target], { ignoreOldEvents: true }, nowMs, settled);
      else core.join([target], nowMs, settled);
    });
  }

  /** Returns a Serf member's in-memory snapshot file, which survives restarts of the member. */
  snapshot(name: string): MemorySnapshot {
    const snapshot = this.#snapshots.get(name) ?? new MemorySnapshot(() => this.nowMs);
    this.#snapshots.set(name, snapshot);
    return snapshot;
  }

  /**
   * Makes a member's snapshot writes fail for `forMs`. This has no effect on a SWIM-only member,
   * which writes no snapshot.
   */
  breakDisk(name: string, error: DiskError, forMs: number): void {
    const snapshot = this.snapshot(name);
    snapshot.error = error;
    this.simulation.after(forMs, () => {
      if (snapshot.error === error) snapshot.error = undefined;
    });
  }

  crash(name: string, scope: "process" | "machine" = "process"): void {
    if (!this.simulation.isRunning(name)) return;
    this.simulation.crash(name, scope);
    this.views.setUp(name, false);
  }

  /**
   * Restarts a crashed member with its snapshot kept, lost or torn (truncated, as by a power
   * failure). A Serf member that has a snapshot, even a torn one, rejoins automatically. If there
   * is no snapshot or the rejoin times out, the member joins through member `via`.
   */
  restart(
    name: string,
    options: { readonly snapshot: "kept" | "lost" | "torn"; readonly via: string },
  ): void {
    if (this.simulation.isRunning(name)) return;
    if (options.snapshot === "lost") this.#snapshots.delete(name);
    if (options.snapshot === "torn") this.#snapshots.get(name)?.tear();
    this.views.begin(name);
    const recovers = this.#snapshots.has(name);
    this.simulation.restart(name, this.#start(name));
    const startCount = this.#startCounts.get(name);
    const joinIfAlone = (): void => {
      const isSame = this.#startCounts.get(name) === startCount && this.simulation.isRunning(name);
      if (isSame && swimOf(this.core(name)).memberCount === 1) this.join(name, options.via);
    };
    if (recovers) this.simulation.after(REJOIN_TIMEOUT_MS, joinIfAlone);
    else this.join(name, options.via);
  }

  /**
   * Moves a member to a new address. The member leaves first, because it would otherwise conflict
   * with its own old record and lose the name conflict vote.
   *
   * A member that joined through it while it was isolated may know no other peer, and no peer knows
   * that member. Gossip cannot repair this, so that member joins again at the new address.
   *
   * @param chooseSeed - returns the member to join through. Called once the leave has finished.
   */
  move(name: string, chooseSeed: () => string): void {
    this.leave(name, () => {
      const via = chooseSeed();
      this.simulation.removeMember(name);
      this.#snapshots.delete(name);
      this.add(name);
      this.join(name, via);
      for (const other of this.simulation.names)
        if (other !== via && this.#knowsOnly(other, name)) this.join(other, name);
    });
  }

  /**
   * Crashes member `name`, and starts a new member called `to` at the same address. The new member
   * joins through member `via`. The old name keeps its address, so a pending join through it
   * reaches the new member.
   */
  rename(name: string, to: string, via: string): void {
    if (!this.simulation.isRunning(name)) return;
    const endpoint = this.endpoint(name);
    this.simulation.removeMember(name);
    this.views.setUp(name, false);
    this.#addAt(to, endpoint);
    this.join(to, via);
  }

  /**
   * Makes a member leave gracefully, and stops its process once the leave has had time to
   * propagate. Then calls `onStopped`.
   */
  leave(name: string, onStopped: () => void = () => {}): void {
    if (!this.simulation.isRunning(name)) return;
    this.views.setUp(name, false);
    const stop = (): void => {
      if (!this.simulation.isRunning(name)) return;
      this.simulation.crash(name, "process");
      onStopped();
    };
    this.simulation.call(name, (core, nowMs) => {
      if (core instanceof Serf) core.leave(nowMs, () => this.simulation.after(0, stop));
      else core.leave({ timeoutMs: 10_000 }, nowMs, () => this.simulation.after(1_000, stop));
    });
  }

  /** Removes a stopped member and its snapshot. */
  forget(name: string): void {
    this.simulation.removeMember(name);
    this.views.setUp(name, false);
    for (const known of [this.#startCounts, this.#endpoints, this.#snapshots]) known.delete(name);
  }

  /** Sets a member's tags. A SWIM-only member stores them as JSON in its metadata. */
  setTags(name: string, tags: Readonly<Record<string, string>>): void {
    if (!this.simulation.isRunning(name)) return;
    this.simulation.call(name, (core, nowMs) => {
      if (core instanceof Serf) return core.setTags(tags, nowMs, () => {});
      const meta = Uint8Array.from(JSON.stringify(tags), (letter) => letter.charCodeAt(0) & 255);
      core.updateMeta(meta, { timeoutMs: 0 }, nowMs, () => {});
    });
  }

  /** Returns the sorted names of the members that member `name` considers to be live. */
  believedBy(name: string): readonly string[] {
    return swimOf(this.core(name))
      .members()
      .map((member) => member.name)
      .toSorted();
  }

  /** Whether `peer` is the only other member that a running Serf member lists, in any status. */
  #knowsOnly(name: string, peer: string): boolean {
    const core = this.simulation.isRunning(name) && this.core(name);
    if (!(core instanceof Serf)) return false;
    const peers = core.members().filter((member) => member.name !== name);
    return peers.length === 1 && peers[0]?.name === peer;
  }

  /** Stops a member that lost a name conflict vote, as a real agent would. */
  #stopConflictLoser(name: string): void {
    this.views.setUp(name, false);
    const core = this.core(name);
    this.simulation.after(0, () => {
      const isSame = this.simulation.isRunning(name) && this.core(name) === core;
      if (isSame) this.simulation.crash(name, "process");
    });
  }

  #addAt(name: string, endpoint: Endpoint): void {
    this.#endpoints.set(name, endpoint);
    this.views.begin(name);
    this.simulation.addMember(name, this.#start(name), { endpoint });
  }

  #start(name: string, knownMembers: readonly AliveMessage[] = []): Core {
    const startCount = (this.#startCounts.get(name) ?? 0) + 1;
    this.#startCounts.set(name, startCount);
    const { layer, serf, swim, swimOf: own } = this.#setup;
    const random = this.simulation.randomFor(`${name} life ${startCount}`);
    const swimOptions = { ...swim, ...own?.(name), advertiseEndpoint: this.endpoint(name) };
    const environment = {
      random: random.toFunction(),
      fillRandom: (bytes: Uint8Array): void => random.fill(bytes),
      knownMembers,
      ...(this.#setup.sharesRecords !== false && { records: this.#records }),
      ...(this.#setup.aead && { aead: this.#setup.aead }),
    };
    const { nowMs } = this.simulation;
    if (layer === "swim") {
      const core = new Swim(resolveSwimOptions({ ...swimOptions, name }), environment);
      core.start(nowMs);
      return core;
    }
    const kept = this.#snapshots.get(name);
    const core = new Serf(resolveSerfOptions({ ...serf, name, swim: swimOptions }), {
      ...environment,
      ...(this.#setup.keepsSnapshots !== false && { snapshot: this.snapshot(name).open() }),
      // Members act as if they had a keyring file. `swimOf` supplies the keys at a restart.
      saveKeyring: (_keys, settled) => settled(),
      enter: (action) => this.simulation.call(name, (_core, atMs) => action(atMs)),
      ...(kept && { recovered: kept.recover() }),
    });
    core.start(nowMs);
    return core;
  }

  #newEndpoint(): Endpoint {
    const number = (this.#nextAddress += 1);
    const address = `10.${(number >> 16) & 255}.${(number >> 8) & 255}.${number & 255}`;
    return { address, port: 7_946 };
  }

  #observe(observer: string, event: CoreEvent): void {
    const { views } = this;
    switch (event.kind) {
      case "member-joined":
      case "suspicion-refuted":
        return views.set(observer, event.member.name, "alive");
      case "member-suspected":
        return views.set(observer, event.member.name, "suspect");
      case "member-left":
        return views.set(
          observer,
          event.member.name,
          event.member.state === "left" ? "left" : "dead",
        );
      case "member-join":
        for (const { name } of event.members) views.set(observer, name, "alive");
        return;
      case "member-failed":
        for (const { name } of event.members) views.set(observer, name, "dead");
        return;
      case "member-leave":
        for (const { name } of event.members) views.set(observer, name, "left");
        return;
      case "member-reap":
        for (const { name } of event.members) views.set(observer, name, "unknown");
        return;
    }
  }
}

/** Formats an event as a short timeline entry. */
export function describeEvent(event: CoreEvent): string {
  if ("member" in event) return `${event.kind} ${event.member.name} ${event.member.incarnation}`;
  if ("members" in event) return `${event.kind} ${event.members.map(({ name }) => name).join()}`;
  if (event.kind === "user-message") return `${event.kind} ${event.payload.length}`;
  return `${event.kind} ${event.name} ${event.lamportTime}`;
}
