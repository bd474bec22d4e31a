/** A simulated cluster that an operator manages over days. Every member has a snapshot. */
import type { UserEvent } from "@x/serf";
import { type Build, thisBuild } from "./build.ts";
import { Cluster, type ClusterSetup } from "./cluster.ts";
import { MemorySnapshot } from "./memory-snapshot.ts";

/** The options of one process, which can change at every restart. */
export interface StartFlags {
  readonly seeds?: readonly string[];
  readonly replay?: boolean;
  readonly rejoinAfterLeave?: boolean;
  readonly coalesces?: boolean;
  /** Switches eager gossip off. */
  readonly isStandard?: boolean;
}

const AGENT_COALESCING = { coalescePeriodMs: 3_000, quiescentPeriodMs: 1_000 };

export class QuietCluster extends Cluster {
  readonly snapshots: Map<string, MemorySnapshot> = new Map();
  /** The code that each member runs from its next start. Default: this build. */
  readonly builds: Map<string, Build> = new Map();
  /** The members that imitate HashiCorp Serf's gossip and snapshots from their next start. */
  readonly unmigrated: Set<string> = new Set();

  constructor(setup: Partial<ClusterSetup> = {}) {
    super({
      seed: 1,
      memberCount: 0,
      ...setup,
      // Except for the size limit, these settings only save CPU time.
      network: { minChunkBytes: 1_024, ...setup.network },
      options: { disableCoordinates: true, userEventSizeLimit: 4_096, ...setup.options },
      swim: { compress: false, probeIntervalMs: 3_000, ...setup.swim },
    });
  }

  /** Starts these members as a cluster of their own. */
  startAll(...names: readonly string[]): this {
    for (const [index, name] of names.entries())
      this.start(name, { seeds: index === 0 ? [] : names.slice(0, 1) }).wait(1);
    return this.wait(35);
  }

  /** Starts a new member, or restarts a stopped member from its snapshot. */
  start(name: string, flags: StartFlags = {}): this {
    const { coalesces = false, rejoinAfterLeave = false, replay = false, seeds = [] } = flags;
    const snapshot = this.snapshots.get(name) ?? new MemorySnapshot();
    this.snapshots.set(name, snapshot);
    snapshot.rejoinAfterLeave = rejoinAfterLeave;
    const build = this.builds.get(name) ?? thisBuild;
    const isUnmigrated = this.unmigrated.has(name);
    const overrides = {
      options: {
        ...(coalesces && { userCoalesce: AGENT_COALESCING }),
        ...((flags.isStandard || isUnmigrated) && { swim: { eagerGossip: false } }),
      },
      recovered: snapshot.recover(build),
      environment: {
        expectsReplay: replay,
        snapshot: isUnmigrated ? snapshot.openAsHashiCorp() : snapshot.open(build),
      },
      build,
    };
    if (this.names.includes(name)) this.restart(name, overrides);
    else this.add(name, overrides);
    return seeds.length > 0 ? this.joinSeeds(name, seeds, replay) : this;
  }

  joinSeeds(name: string, seeds: readonly string[], replay = false): this {
    const targets = seeds.map((text) => ({ text, endpoint: this.core(text).localMember.endpoint }));
    this.call(name, (core, nowMs) =>
      core.join(targets, { ignoreOldEvents: !replay }, nowMs, () => {}),
    );
    return this;
  }

  copySnapshot(from: string, to: string): this {
    this.snapshots.set(to, this.snapshots.get(from)?.clone() ?? new MemorySnapshot());
    return this;
  }

  /** Stops a member without a leave. */
  stop(name: string): this {
    this.call(name, (core, nowMs) => core.shutdown(nowMs));
    this.simulation.crash(name);
    return this.wait(1);
  }

  leave(name: string): this {
    let hasLeft = false;
    this.call(name, (core, nowMs) => core.leave(nowMs, () => (hasLeft = true)));
    this.simulation.runUntil(() => hasLeft, { withinMs: 60_000 });
    return this.stop(name);
  }

  /** Sends an event, and gives it time to spread. A large event does not fit in a packet. */
  deploy(sender: string, version: string, { coalesce = false, isLarge = false } = {}): this {
    const payload = version.padEnd(isLarge ? 2_000 : 0);
    this.call(sender, (core, nowMs) => core.userEvent("deploy", payload, { coalesce }, nowMs));
    return this.wait(5);
  }

  wait(seconds: number): this {
    this.simulation.runFor(seconds * 1_000);
    return this;
  }

  /** Lets a long time pass without events. The members are paused meanwhile, to save CPU time. */
  idle(minutes: number): this {
    const pauses = this.running().map((name) => this.simulation.pause(name));
    this.wait(minutes * 60);
    for (const pause of pauses) pause.heal();
    return this.wait(5);
  }

  /** The user events that a member has delivered, across all its restarts. */
  deliveries(by: string): readonly (UserEvent & { readonly version: string })[] {
    return this.told.flatMap(({ event, name }) =>
      name === by && event.kind === "user"
        ? { ...event, version: Buffer.from(event.payload).toString().trim() }
        : [],
    );
  }

  /** How many events a member has reported as missed. */
  lostCount(by: string): number {
    let count = 0;
    for (const { name, report } of this.reports)
      if (name === by && report.kind === "events-lost" && report.cause === "missed")
        count += report.count;
    return count;
  }

  /** The delivered versions, followed by `lost` if the member has reported a loss. */
  ran(by: string): string {
    const versions = this.deliveries(by).map(({ version }) => version);
    return [...versions, ...(this.lostCount(by) > 0 ? ["lost"] : [])].join(" ");
  }
}
