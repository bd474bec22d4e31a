/** A converged Serf cluster with a keyring and with counters for traffic, drops and failures. */
import { Serf } from "@x/serf";
import { Keyring } from "@x/swim";
import { MemberRecordPool } from "@x/swim/internal";
import type { Cluster, ClusterSimulation, CoreEvent } from "../cluster.ts";
import { formAtOnce } from "../formed-at-once.ts";
import { toyCipher } from "../toy-cipher.ts";

/** Which cluster to simulate. */
export interface StormSetup {
  readonly memberCount: number;
  readonly gossip: "default" | "plain";
  readonly seed: number;
}

/** Cluster-wide counters over a measurement interval. */
export interface Load {
  /**
   * The number of datagrams dropped because a socket buffer was full. Drops at the collector (the
   * member that batches user events) are counted in `droppedAtCollector` instead.
   */
  readonly dropped: number;
  readonly droppedAtCollector: number;
  readonly datagrams: number;
  /** Bytes sent over UDP and TCP. */
  readonly bytes: number;
  /** The number of push/pulls, excluding joins and periodic push/pulls. */
  readonly extraExchanges: number;
  /** The number of member failures reported, summed over all observers. */
  readonly failuresShown: number;
}

const KEY = new Uint8Array(32).fill(7);

export class InstrumentedCluster {
  readonly cluster: Cluster;
  readonly simulation: ClusterSimulation;
  /**
   * The names of all members except the collector. The collector batches everyone's user events, so
   * its load is not typical and its drops are counted separately.
   */
  readonly names: readonly string[];
  readonly collector: string;
  /** Called with every event that any member emits. Each scenario installs its own listener. */
  listener: (name: string, event: CoreEvent, nowMs: number) => void = () => {};
  #extraExchanges = 0;
  #failuresShown = 0;

  constructor({ gossip, memberCount, seed }: StormSetup) {
    this.cluster = formAtOnce(memberCount, {
      seed,
      layer: "serf",
      swimOf: () => ({ eagerGossip: gossip === "default", keyring: Keyring.create([], KEY) }),
      aead: toyCipher,
      keepsSnapshots: false,
      digest: false,
      keepEvents: 0,
      onEvent: (name, event, nowMs) => {
        if (event.kind === "member-failed") this.#failuresShown += event.members.length;
        this.listener(name, event, nowMs);
      },
      onReport: (_, report) => {
        if (report.kind === "push-pull-started" && report.isExtra) this.#extraExchanges += 1;
      },
    });
    this.simulation = this.cluster.simulation;
    this.collector = firstOnRing(this.simulation.names);
    this.names = this.simulation.names.filter((name) => name !== this.collector);
  }

  get memberCount(): number {
    return this.simulation.names.length;
  }

  call<Result>(name: string, action: (serf: Serf, nowMs: number) => Result): Result {
    return this.simulation.call(name, (core, nowMs) => {
      if (!(core instanceof Serf)) throw new TypeError(`${name} is no member of Serf`);
      return action(core, nowMs);
    });
  }

  /** Starts a measurement, and returns a function that reports the load since the start. */
  watch(): () => Load {
    const before = this.#load();
    return () => {
      const load = { ...this.#load() };
      for (const key of Object.keys(load) as (keyof Load)[]) load[key] -= before[key];
      return load;
    };
  }

  #load(): Load {
    const all = this.simulation.traffic();
    const droppedAtCollector = this.simulation.traffic(this.collector).datagramsOverflowed;
    return {
      dropped: all.datagramsOverflowed - droppedAtCollector,
      droppedAtCollector,
      datagrams: all.datagramsSent,
      bytes: all.datagramBytesSent + all.streamBytesSent,
      extraExchanges: this.#extraExchanges,
      failuresShown: this.#failuresShown,
    };
  }
}

function firstOnRing(names: readonly string[]): string {
  const pool = new MemberRecordPool();
  return names.map((name) => pool.hold(name)).reduce((a, b) => (b.hash < a.hash ? b : a)).name;
}
