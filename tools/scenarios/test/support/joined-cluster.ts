import { Cluster, type ClusterSetup } from "../../src/cluster.ts";

interface Sighting {
  readonly observer: string;
  readonly kind: string;
  readonly subject: string;
  readonly atMs: number;
}

/** A Serf cluster of a chosen age that formed through real joins, and its member events. */
export class JoinedCluster {
  readonly cluster: Cluster;
  readonly #sightings: Sighting[] = [];

  constructor(memberCount: number, ageMs: number, setup: Partial<ClusterSetup> = {}) {
    this.cluster = new Cluster({
      seed: 1,
      layer: "serf",
      digest: false,
      keepsSnapshots: false,
      onEvent: (observer, event, atMs) => {
        if (!("members" in event)) return;
        for (const { name } of event.members)
          this.#sightings.push({ observer, kind: event.kind, subject: name, atMs });
      },
      ...setup,
    });
    this.cluster.add("m0");
    this.cluster.start(1, memberCount, 20);
    this.cluster.simulation.runFor(50 * memberCount + ageMs);
  }

  /** The members that any peer has ever reported as failed. */
  get failed(): string[] {
    const failures = this.#sightings.filter(({ kind }) => kind === "member-failed");
    return [...new Set(failures.map(({ subject }) => subject))];
  }

  /**
   * Makes a member leave, and runs the simulation for `forMs`. Returns how long the member took to
   * stop, and how long each peer took to report the leave.
   */
  leave(name: string, forMs: number): { stoppedMs: number; reportedMs: Map<string, number> } {
    const { cluster } = this;
    const startMs = cluster.nowMs;
    const firstIndex = this.#sightings.length;
    let stoppedMs = Infinity;
    cluster.leave(name, () => (stoppedMs = cluster.nowMs - startMs));
    cluster.simulation.runFor(forMs);
    const reportedMs = new Map<string, number>();
    for (const { observer, kind, subject, atMs } of this.#sightings.slice(firstIndex)) {
      if (kind === "member-leave" && subject === name && observer !== name)
        reportedMs.set(observer, atMs - startMs);
    }
    return { stoppedMs, reportedMs };
  }
}
