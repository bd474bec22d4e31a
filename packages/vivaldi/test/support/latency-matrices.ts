/** Test networks: synthetic topologies (coordinates specification §7) and PlanetLab data. */
import { readFileSync } from "node:fs";
import { gunzipSync } from "node:zlib";
import { SeededRandom } from "@x/simulator";

/** A symmetric, row-major matrix of RTTs in seconds, with zeros on the diagonal. */
export interface LatencyMatrix {
  readonly size: number;
  readonly rttSeconds: Float64Array;
}

function matrixOf(size: number, rtt: (i: number, j: number) => number): LatencyMatrix {
  const rttSeconds = new Float64Array(size * size);
  for (let i = 0; i < size; i++) {
    for (let j = i + 1; j < size; j++) {
      const value = rtt(i, j);
      rttSeconds[i * size + j] = value;
      rttSeconds[j * size + i] = value;
    }
  }
  return { size, rttSeconds };
}

/** Places members on a line, with an RTT of `spacing` seconds between neighbours. */
export function lineMatrix(size = 10, spacing = 0.01): LatencyMatrix {
  return matrixOf(size, (i, j) => Math.abs(i - j) * spacing);
}

/** Places members on a square grid, with Euclidean distances as RTTs. */
export function gridMatrix(size = 25, spacing = 0.01): LatencyMatrix {
  const columns = Math.sqrt(size);
  return matrixOf(size, (i, j) =>
    Math.hypot(
      ((i % columns) - (j % columns)) * spacing,
      (Math.floor(i / columns) - Math.floor(j / columns)) * spacing,
    ),
  );
}

/**
 * Splits the members into two sites. The RTT is `near` seconds within a site, and `near + far`
 * seconds between sites.
 */
export function splitMatrix(size = 25, near = 0.001, far = 0.01): LatencyMatrix {
  const half = Math.floor(size / 2);
  return matrixOf(size, (i, j) => (i <= half === j <= half ? near : near + far));
}

/** Places all members on a circle, except member 0, which is equally far from all of them. */
export function heightMatrix(size = 25, radius = 0.1): LatencyMatrix {
  return matrixOf(size, (i, j) => {
    if (i === 0) return 2 * radius;
    return 2 * radius * Math.abs(Math.sin((Math.PI * (i - j)) / size));
  });
}

/** Draws each pair's RTT independently from a normal distribution. */
export function randomMatrix(size = 25, mean = 0.1, deviation = 0.01, seed = 1): LatencyMatrix {
  const random = new SeededRandom(seed);
  return matrixOf(size, () => mean + deviation * random.normal());
}

/** Creates noisy copies of a matrix, adding a random delay of about `share` times each RTT. */
export function delayedSlices(
  truth: LatencyMatrix,
  share: number,
  sliceCount = 16,
): readonly LatencyMatrix[] {
  const random = new SeededRandom(1);
  return Array.from({ length: sliceCount }, () => ({
    size: truth.size,
    rttSeconds: truth.rttSeconds.map((rtt) => rtt * (1 + share * Math.abs(random.normal()))),
  }));
}

/**
 * The number of hosts in the PlanetLab data set. `test/data/README.md` describes its source and
 * format.
 */
const PLANETLAB_SIZE = 490;
const PLANETLAB_PAIRS = (PLANETLAB_SIZE * (PLANETLAB_SIZE - 1)) / 2;

function readData(file: string): ArrayBuffer {
  const packed = readFileSync(new URL(`../data/${file}`, import.meta.url));
  return Uint8Array.from(gunzipSync(packed)).buffer;
}

/** Loads the median RTTs between 490 PlanetLab hosts, which serve as the ground truth. */
export function planetLabMatrix(): LatencyMatrix {
  const upper = new Float32Array(readData("planetlab-490-median.upper.f32le.gz"));
  let pair = 0;
  return matrixOf(PLANETLAB_SIZE, () => (upper[pair++] as number) / 1000);
}

/**
 * Loads the RTTs measured between the PlanetLab hosts at four different times. Tests use them as
 * noisy samples.
 */
export function planetLabSlices(): readonly LatencyMatrix[] {
  const slices = new Uint16Array(readData("planetlab-490-slices.upper.u16le.gz"));
  return [0, 1, 2, 3].map((slice) => {
    let pair = slice * PLANETLAB_PAIRS;
    return matrixOf(PLANETLAB_SIZE, () => ((slices[pair++] as number) * 0.125) / 1000);
  });
}

/**
 * Models poor residential connections. Hosts lie on a plane and vary widely in access latency, and
 * one pair in ten has a much slower route. The median RTT is 170 ms, and the 99th percentile is
 * about 2 s.
 */
export function homeMatrix(size = 99, seed = 1): LatencyMatrix {
  const random = new SeededRandom(seed);
  const homes = Array.from({ length: size }, () => ({
    x: random.between(0, 0.12),
    y: random.between(0, 0.12),
    access: 0.02 * Math.exp(0.8 * random.normal()),
  }));
  return matrixOf(size, (i, j) => {
    const [a, b] = [homes[i], homes[j]];
    if (a === undefined || b === undefined) throw new RangeError("there is no such home");
    const direct = Math.hypot(a.x - b.x, a.y - b.y) + a.access + b.access;
    const detour = random.between(0, 1) < 0.1 ? random.between(2, 15) : 1;
    return 1.4 * direct * detour * Math.exp(0.3 * random.normal());
  });
}

/**
 * Creates very noisy copies of a matrix. On top of the noise, one RTT in ten is multiplied by a
 * factor between 2 and 10.
 */
export function erraticSlices(
  truth: LatencyMatrix,
  count = 40,
  seed = 1,
): readonly LatencyMatrix[] {
  const random = new SeededRandom(seed);
  return Array.from({ length: count }, () =>
    matrixOf(truth.size, (i, j) => {
      const delay = random.between(0, 1) < 0.1 ? random.between(2, 10) : 1;
      const usual = truth.rttSeconds[i * truth.size + j] as number;
      return usual * delay * Math.exp(0.5 * random.normal());
    }),
  );
}
