/** Simulates a replay attack by recording datagrams and delivering them again later. */
import type { SeededRandom } from "@x/simulator";
import type { Datagram } from "@x/swim";
import type { Cluster } from "../support/cluster.ts";

/** Datagrams shorter than this are not recorded, because they are mostly pings. */
const SHORTEST_BYTES = 90;
const KEPT_COUNT = 400;

export class DatagramReplayer {
  readonly #cluster: Cluster;
  readonly #random: SeededRandom;
  /** A uniform sample of the datagrams seen so far (reservoir sampling). */
  readonly #kept: Datagram[] = [];
  #seenCount = 0;

  constructor(cluster: Cluster, random: SeededRandom) {
    this.#cluster = cluster;
    this.#random = random;
  }

  /**
   * Starts recording the datagrams that a member receives. Recording stops when the member
   * restarts.
   */
  listenTo(name: string): void {
    const core = this.#cluster.core(name);
    const handle = core.handleDatagram.bind(core);
    core.handleDatagram = (datagram, nowMs) => {
      if (datagram.bytes.length >= SHORTEST_BYTES) this.#keep(datagram);
      handle(datagram, nowMs);
    };
  }

  /** Delivers the recorded datagrams to a member, and returns their count. */
  replayTo(name: string): number {
    const datagrams = [...this.#kept];
    for (const datagram of datagrams) {
      this.#cluster.call(name, (core, nowMs) => core.handleDatagram(copyOf(datagram), nowMs));
    }
    return datagrams.length;
  }

  #keep(datagram: Datagram): void {
    this.#seenCount += 1;
    const index =
      this.#kept.length < KEPT_COUNT ? this.#kept.length : this.#random.below(this.#seenCount);
    if (index < KEPT_COUNT) this.#kept[index] = copyOf(datagram);
  }
}

function copyOf(datagram: Datagram): Datagram {
  return { ...datagram, bytes: datagram.bytes.slice() };
}
