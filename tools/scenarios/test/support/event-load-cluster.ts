import { Serf } from "@x/serf";
import { Cluster, type SwimKnobs } from "../../src/cluster.ts";

/** A converged cluster that generates user events and records their arrival times. */
export class EventLoadCluster {
  readonly cluster: Cluster;
  readonly names: readonly string[];
  readonly #events = new Map<string, { sentMs: number; heardMs: Map<string, number> }>();

  /** @param swimOf - returns a member's SWIM options. */
  constructor(memberCount: number, seed: number, swimOf = (_name: string): SwimKnobs => ({})) {
    this.cluster = new Cluster({
      seed,
      layer: "serf",
      digest: false,
      keepEvents: 8,
      swimOf,
      onEvent: (name, event, nowMs) => {
        if (event.kind === "user") this.#events.get(event.name)?.heardMs.set(name, nowMs);
      },
    });
    this.names = Array.from({ length: memberCount }, (_, index) => `m${index}`);
    this.cluster.addMany(memberCount);
    for (const name of this.names.slice(1)) this.cluster.join(name, "m0");
    this.cluster.simulation.runFor(10_000);
  }

  /** Sends events from rotating senders, and returns the datagrams sent per member per minute. */
  sendEvents(perSecond: number, seconds: number, senders: readonly string[] = this.names): number {
    const { simulation } = this.cluster;
    const before = simulation.traffic().datagramsSent;
    for (let count = 0; count < perSecond * seconds; count += 1) {
      const index = this.#events.size;
      const name = `event${index}`;
      this.#events.set(name, { sentMs: this.cluster.nowMs, heardMs: new Map() });
      simulation.call(senders[(index * 7) % senders.length] ?? "", (core, nowMs) => {
        if (core instanceof Serf)
          core.userEvent(name, new Uint8Array(20), { coalesce: false }, nowMs);
      });
      simulation.runFor(1_000 / perSecond);
    }
    return ((simulation.traffic().datagramsSent - before) / this.names.length / seconds) * 60;
  }

  /**
   * Returns the time that each event took to reach all `receivers`, in ascending order. The time is
   * `Infinity` if any receiver missed the event.
   */
  timesToAll(receivers: readonly string[] = this.names): number[] {
    return [...this.#events.values()]
      .map(
        ({ heardMs, sentMs }) =>
          Math.max(...receivers.map((name) => heardMs.get(name) ?? Infinity)) - sentMs,
      )
      .toSorted((a, b) => a - b);
  }

  get longestEventQueue(): number {
    let longest = 0;
    for (const name of this.names) {
      this.cluster.simulation.call(name, (core) => {
        if (core instanceof Serf)
          longest = Math.max(longest, Number(core.statistics()["event_queue"]));
      });
    }
    return longest;
  }
}
