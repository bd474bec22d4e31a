/** Measures how well a client chooses among ten servers, on the RTTs between PlanetLab hosts. */
import { SeededRandom } from "@x/simulator";
import { CoordinateClient } from "@x/vivaldi";
import { type LatencyMatrix, planetLabMatrix, planetLabSlices } from "./latency-matrices.ts";

interface PingPlan {
  /** How many random servers a client pings to get a coordinate. */
  readonly firstCount: number;
  /** How many of the other servers it then pings, choosing those with the lowest estimates. */
  readonly candidateCount: number;
}

interface Choices {
  /** The share of clients whose server is over 20 ms further away than the nearest. */
  readonly tooFarShare: number;
  /** The mean extra latency of the chosen server. */
  readonly lostMs: number;
}

interface Host {
  readonly index: number;
  readonly name: string;
  readonly client: CoordinateClient;
}

const SERVER_COUNT = 10;
const SERVER_ROUNDS = 50;
const PINGS_PER_SERVER = 3;
const TOO_FAR_MS = 20;

const truth = planetLabMatrix();
const slices = planetLabSlices();

/** For each seed, ten random hosts are the servers and the other 480 are their clients. */
export function choicesOf(plan: PingPlan, seedCount: number): Choices {
  const losses = Array.from({ length: seedCount }, (_, seed) => lossesMs(plan, seed + 1)).flat();
  return {
    tooFarShare: losses.filter((ms) => ms > TOO_FAR_MS).length / losses.length,
    lostMs: losses.reduce((sum, ms) => sum + ms, 0) / losses.length,
  };
}

function lossesMs(plan: PingPlan, seed: number): number[] {
  const random = new SeededRandom(seed);
  const directions = random.fork("directions").toFunction();
  const shuffled = (hosts: readonly Host[]): Host[] => sortedBy(hosts, () => random.between(0, 1));
  const ping = (host: Host, targets: readonly Host[], rounds: number): void => {
    for (let round = 0; round < rounds; round++) {
      for (const target of targets) {
        const sample = rttSeconds(random.pick(slices), host, target);
        host.client.observe(target.name, target.client.coordinate, sample);
      }
    }
  };
  const clients = shuffled(
    Array.from({ length: truth.size }, (_, index) => ({
      index,
      name: `host-${index}`,
      client: new CoordinateClient({}, directions),
    })),
  );
  const servers = clients.splice(0, SERVER_COUNT);
  for (let round = 0; round < SERVER_ROUNDS; round++) {
    for (const [place, server] of servers.entries()) ping(server, servers.toSpliced(place, 1), 1);
  }

  return clients.map((host) => {
    const seconds = ({ name, client }: Host): number =>
      host.client.measuredRttSeconds(name) ?? host.client.distanceTo(client.coordinate);
    const others = shuffled(servers);
    const first = others.splice(0, plan.firstCount);
    ping(host, first, PINGS_PER_SERVER);
    const candidates = sortedBy(others, seconds).slice(0, plan.candidateCount);
    ping(host, candidates, PINGS_PER_SERVER);
    const chosen = sortedBy(servers, seconds)[0] as Host;
    const nearest = Math.min(...servers.map((server) => rttSeconds(truth, host, server)));
    return (rttSeconds(truth, host, chosen) - nearest) * 1_000;
  });
}

function rttSeconds(matrix: LatencyMatrix, from: Host, to: Host): number {
  return matrix.rttSeconds[from.index * matrix.size + to.index] as number;
}

function sortedBy(hosts: readonly Host[], valueOf: (host: Host) => number): Host[] {
  return hosts
    .map((host) => ({ host, value: valueOf(host) }))
    .sort((a, b) => a.value - b.value)
    .map(({ host }) => host);
}
