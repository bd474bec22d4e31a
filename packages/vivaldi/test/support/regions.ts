/** Simulates typical deployments: servers in a few regions, and clients that pick a server. */
import { SeededRandom } from "@x/simulator";
import type { VivaldiOptions } from "@x/vivaldi";
import { CoordinateClient } from "@x/vivaldi";

interface Shape {
  readonly title: string;
  readonly regionCount: number;
  /** The number of servers in each region. Every server measures every other server. */
  readonly serversPerRegion: number;
  /**
   * The number of clients, which measure only servers. Each client adds its own last-mile latency
   * to every RTT. If there are clients, accuracy is computed from their estimates alone.
   */
  readonly clientCount?: number;
  /** Whether clients relocate after a warm-up, and then measure only two servers. */
  readonly hasMoves?: boolean;
}

export const shapes: readonly Shape[] = [
  { title: "one data centre of 30", regionCount: 1, serversPerRegion: 30 },
  { title: "3 regions of 2", regionCount: 3, serversPerRegion: 2 },
  { title: "3 regions of 10", regionCount: 3, serversPerRegion: 10 },
  { title: "8 regions of 6", regionCount: 8, serversPerRegion: 6 },
  { title: "clients of 3 servers", regionCount: 3, serversPerRegion: 1, clientCount: 20 },
  { title: "clients of 8 servers", regionCount: 8, serversPerRegion: 1, clientCount: 20 },
  {
    title: "clients move, and then measure 2 of 5",
    regionCount: 5,
    serversPerRegion: 1,
    clientCount: 20,
    hasMoves: true,
  },
];

interface Result {
  /** The median relative error of the estimated RTTs. */
  readonly error: number;
  /**
   * The mean latency that a host loses by choosing the server with the lowest estimated RTT,
   * compared with the server that really is nearest.
   */
  readonly lostMs: number;
}

interface Trial {
  readonly options: VivaldiOptions;
  /** The number of RTT samples that each host takes. */
  readonly samples: number;
  readonly prefersMeasured?: boolean;
}

interface Place {
  readonly x: number;
  readonly y: number;
}

interface Host {
  readonly name: string;
  readonly client: CoordinateClient;
  readonly accessMs: number;
  place: Place;
  /** The hosts that this host measures, in round-robin order. */
  peers: readonly Host[];
}

const SEED_COUNT = 20;
const ROUNDS_BEFORE_MOVES = 200;
/** Regions are placed at random in a square. This is the RTT along one side of that square. */
const WORLD_MS = 200;

/**
 * Runs the trial on twenty random networks of the given shape, and averages the results. Every
 * trial uses the same seeds, so that trials are comparable.
 */
export function resultOf(shape: Shape, trial: Trial): Result {
  const results = Array.from({ length: SEED_COUNT }, (_, seed) => runOnce(shape, trial, seed + 1));
  return {
    error: mean(results.map(({ error }) => error)),
    lostMs: mean(results.map(({ lostMs }) => lostMs)),
  };
}

function runOnce(shape: Shape, trial: Trial, seed: number): Result {
  const random = new SeededRandom(seed);
  const directions = random.fork("directions").toFunction();
  const regions = Array.from({ length: shape.regionCount }, () => ({
    x: random.between(0, WORLD_MS),
    y: random.between(0, WORLD_MS),
  }));
  const hostAt = (name: string, place: Place, accessMs: number): Host => {
    const client = new CoordinateClient(trial.options, directions);
    return { name, client, place, accessMs, peers: [] };
  };
  const nearRegion = (): Place => {
    const { x, y } = random.pick(regions);
    return { x: x + random.between(-15, 15), y: y + random.between(-15, 15) };
  };
  const servers = regions
    .flatMap((place) => Array.from({ length: shape.serversPerRegion }, () => place))
    .map((place, index) => hostAt(`server-${index}`, place, random.between(0.05, 0.4)));
  const clients = Array.from({ length: shape.clientCount ?? 0 }, (_, index) =>
    hostAt(`client-${index}`, nearRegion(), random.between(1, 15)),
  );
  const hosts = [...servers, ...clients];
  const serversOf = (host: Host): Host[] =>
    shuffled(
      servers.filter((other) => other !== host),
      random,
    );
  for (const host of hosts) host.peers = serversOf(host);

  if (shape.hasMoves === true) {
    measure(hosts, ROUNDS_BEFORE_MOVES, random);
    for (const host of clients) {
      host.place = nearRegion();
      host.peers = serversOf(host).slice(0, 2);
    }
  }
  measure(hosts, trial.samples, random);

  const judged = (clients.length > 0 ? clients : servers).map((host) =>
    serversOf(host).map(({ name, client, ...server }) => {
      const measured = trial.prefersMeasured ? host.client.measuredRttSeconds(name) : undefined;
      const seconds = measured ?? host.client.distanceTo(client.coordinate);
      return { trueMs: rttMs(host, server), estimatedMs: seconds * 1_000 };
    }),
  );
  const errors = judged.flat().map(({ trueMs, estimatedMs }) => Math.abs(estimatedMs / trueMs - 1));
  const losses = judged.map((choices) => {
    const chosen = choices.reduce((a, b) => (b.estimatedMs < a.estimatedMs ? b : a));
    return chosen.trueMs - Math.min(...choices.map(({ trueMs }) => trueMs));
  });
  return {
    error: Float64Array.from(errors).sort()[errors.length >> 1] as number,
    lostMs: mean(losses),
  };
}

/** Runs measurement rounds. Samples have 3 % noise, and one in fifty is delayed by up to 30 ms. */
function measure(hosts: readonly Host[], rounds: number, random: SeededRandom): void {
  for (let round = 0; round < rounds; round++) {
    for (const host of shuffled(hosts, random)) {
      const peer = host.peers[round % host.peers.length] as Host;
      const lateMs = random.chance(0.02) ? random.between(0, 30) : 0;
      const sampleMs = rttMs(host, peer) * Math.exp(0.03 * random.normal()) + lateMs;
      host.client.observe(peer.name, peer.client.coordinate, sampleMs / 1_000);
    }
  }
}

function rttMs(a: Pick<Host, "place" | "accessMs">, b: Pick<Host, "place" | "accessMs">): number {
  return Math.hypot(a.place.x - b.place.x, a.place.y - b.place.y) + a.accessMs + b.accessMs;
}

function shuffled(hosts: readonly Host[], random: SeededRandom): Host[] {
  return hosts
    .map((host) => ({ host, order: random.between(0, 1) }))
    .sort((a, b) => a.order - b.order)
    .map(({ host }) => host);
}

function mean(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / values.length;
}
