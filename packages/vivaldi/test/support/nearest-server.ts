/** Measures how well a client chooses a server, on the RTTs between PlanetLab hosts. */
import { SeededRandom } from "@x/simulator";
import { CoordinateClient } from "@x/vivaldi";
import { type LatencyMatrix, planetLabMatrix, planetLabSlices } from "./latency-matrices.ts";

interface Experiment {
  readonly serverCount: number;
  /** The numbers of pings after which a client chooses, ascending. It pings no server twice. */
  readonly pingCounts: readonly number[];
  /** For each seed, random hosts are the servers and the other hosts are their clients. */
  readonly seedCount: number;
}

/** The mean extra latency of the chosen server, compared with the nearest server. */
interface Result {
  readonly pingCount: number;
  /** The client pings random servers, and chooses the lowest sample. */
  plainMs: number;
  /** The client follows the README's example. */
  vivaldiMs: number;
}

interface Host {
  readonly index: number;
  readonly name: string;
  readonly client: CoordinateClient;
}

/** How many samples each server takes of the other servers, at least. */
const SERVER_SAMPLES = 450;
/** How many random servers a client pings to get a coordinate. */
const FIRST_PINGS = 3;

const truth = planetLabMatrix();
const slices = planetLabSlices();

/** Returns one result for each of `pingCounts`. */
export function extraLatencies({ serverCount, pingCounts, seedCount }: Experiment): Result[] {
  const results = pingCounts.map((pingCount) => ({ pingCount, plainMs: 0, vivaldiMs: 0 }));
  const choiceCount = seedCount * (truth.size - serverCount);
  for (let seed = 1; seed <= seedCount; seed++) {
    const random = new SeededRandom(seed);
    const directions = random.fork("directions").toFunction();
    const sample = (from: Host, to: Host): number => rttSeconds(random.pick(slices), from, to);
    const ping = (from: Host, to: Host): void =>
      void from.client.observe(to.name, to.client.coordinate, sample(from, to));
    const clients = shuffled(
      Array.from({ length: truth.size }, (_, index) => ({
        index,
        name: `host-${index}`,
        client: new CoordinateClient({}, directions),
      })),
      random,
    );
    const servers = clients.splice(0, serverCount);
    for (let taken = 0; taken < SERVER_SAMPLES; taken += serverCount - 1) {
      for (const from of servers) for (const to of servers) if (to !== from) ping(from, to);
    }

    for (const host of clients) {
      const trueMs = (server: Host): number => rttSeconds(truth, host, server) * 1_000;
      const nearestMs = trueMs(lowest(servers, trueMs));
      const seconds = ({ name, client }: Host): number =>
        host.client.measuredRttSeconds(name) ?? host.client.distanceTo(client.coordinate);
      const order = shuffled(servers, random);
      const unmeasured = new Set(order);
      for (const result of results) {
        for (let sent = serverCount - unmeasured.size; sent < result.pingCount; sent++) {
          const next = sent < FIRST_PINGS ? (order[sent] as Host) : lowest(unmeasured, seconds);
          unmeasured.delete(next);
          ping(host, next);
        }
        const plain = lowest(order.slice(0, result.pingCount), (server) => sample(host, server));
        result.plainMs += (trueMs(plain) - nearestMs) / choiceCount;
        result.vivaldiMs += (trueMs(lowest(servers, seconds)) - nearestMs) / choiceCount;
      }
    }
  }
  return results;
}

function rttSeconds(matrix: LatencyMatrix, from: Host, to: Host): number {
  return matrix.rttSeconds[from.index * matrix.size + to.index] as number;
}

function lowest(hosts: Iterable<Host>, valueOf: (host: Host) => number): Host {
  const candidates = [...hosts];
  const values = candidates.map(valueOf);
  return candidates[values.indexOf(Math.min(...values))] as Host;
}

function shuffled(hosts: readonly Host[], random: SeededRandom): Host[] {
  return hosts
    .map((host) => ({ host, value: random.between(0, 1) }))
    .sort((a, b) => a.value - b.value)
    .map(({ host }) => host);
}
