/** Finds the paths on which large datagrams are lost, and the largest size that passes. */
import { defaultAgentConfig } from "../../config/config-keys.ts";
import type { MemberProgram } from "./member-versions.ts";
import type { Prober } from "./prober.ts";

/** What the test needs. */
export interface SizeTest {
  readonly probe: Prober;
  /** The agent's `packet_size`. */
  readonly ownBytes: number;
  /** Members with which small datagrams pass in each direction. */
  readonly outward: readonly string[];
  readonly inward: readonly string[];
  /** Asks all members for their program and packet size. That may start scripts, so it is a last resort. */
  readonly programs: () => Promise<ReadonlyMap<string, MemberProgram>>;
}

type Direction = "outward" | "inward";

/** Also the fixed size of HashiCorp's agent. */
const DEFAULT_PACKET_BYTES = defaultAgentConfig.packetSizeBytes;
/** Members refuse queries of more than 9,216 bytes. */
const MAX_PROBE_BYTES = 9_000;
/** A member answers over TCP if the datagram would come closer than this to its packet size. */
const INBOUND_RESERVE_BYTES = 5;
/**
 * The sizes that a remedy may name, largest first. 1,252 and 1,232 bytes fill the least MTU of IPv6,
 * with the headers of IPv4 and of IPv6.
 */
const CANDIDATE_SIZES = [
  8_000, 4_000, 1_400, 1_350, 1_300, 1_252, 1_232, 1_200, 1_150, 1_100, 1_050, 1_000, 900, 800, 700,
  600, 512,
];
/** A size must fail in so many more rounds, in each of which a smaller one has passed. */
const ROUNDS = 3;
const ROUND_TIMEOUT_MS = 700;
/** After a round in which nothing has passed, the time is doubled, at most so often. */
const MAX_TIMEOUT_DOUBLINGS = 3;
/** The size is measured for so many members. Further ones probably share the cause. */
const MEASURED_LIMIT = 8;
/**
 * A member opens so many connections to one receiver at once. If further messages wait, a lost one
 * holds its connection for ten seconds, and blocks the next rounds. See `reliable-queue.ts` of `@x/swim`.
 */
const MAX_CONCURRENT_REQUESTS = 8;

/** What the test has found. */
export interface PassingSizes {
  /** For each member whose largest packets are lost, in either direction, a size that passes. */
  readonly passing: ReadonlyMap<string, number>;
  /** Members for which a direction could not be tested. */
  readonly undecided: readonly string[];
  /** Whether long TCP messages are lost on one of the paths too. */
  readonly areStreamsLost: boolean;
}

/** @throws if the member has shut down. */
export async function findPassingSizes(test: SizeTest): Promise<PassingSizes> {
  const ownBytes = Math.min(test.ownBytes, MAX_PROBE_BYTES);
  // With the usual size here, the others are assumed to have it too.
  const programs = ownBytes === DEFAULT_PACKET_BYTES ? undefined : await test.programs();
  const bySize = new Map<number, string[]>();
  for (const name of test.inward) {
    const theirs = programs?.get(name)?.packetSizeBytes ?? DEFAULT_PACKET_BYTES;
    const bytes = Math.min(theirs, MAX_PROBE_BYTES);
    bySize.set(bytes, [...(bySize.get(bytes) ?? []), name]);
  }
  const losses = await Promise.all([
    findLosses(test.probe, "outward", test.outward, ownBytes),
    ...[...bySize]
      .slice(0, MEASURED_LIMIT)
      .map(([bytes, names]) => findLosses(test.probe, "inward", names, bytes)),
  ]);
  const passing = new Map<string, number>();
  const undecided = new Set([...bySize.values()].slice(MEASURED_LIMIT).flat());
  const results = losses.flatMap((each) => [...each]);
  for (const [name, bytes] of results) {
    if (typeof bytes !== "number") undecided.add(name);
    else passing.set(name, Math.min(bytes, passing.get(name) ?? bytes));
  }
  return {
    passing,
    undecided: [...undecided].filter((name) => !passing.has(name)),
    areStreamsLost: results.some(
      ([name, result]) => result === "request-lost" && passing.has(name),
    ),
  };
}

/** For each member with which the full size has not passed: a size that does, if that is certain. */
type Losses = Map<string, number | "request-lost" | "unclear">;

async function findLosses(
  probe: Prober,
  path: Direction,
  names: readonly string[],
  packetSizeBytes: number,
): Promise<Losses> {
  const fullBytes = packetSizeBytes - (path === "inward" ? INBOUND_RESERVE_BYTES : 0);
  const timeoutsMs = [ROUND_TIMEOUT_MS, ROUND_TIMEOUT_MS];
  const passed = await probe(names, { path, packetBytes: fullBytes, timeoutsMs });
  const suspects = names.filter((name) => !passed.has(name));
  const sizes = [fullBytes, ...CANDIDATE_SIZES.filter((bytes) => bytes < fullBytes)];
  const losses = await measure(probe, path, suspects.slice(0, MEASURED_LIMIT), sizes);
  if (path === "inward") {
    // The request for a datagram is longer than that datagram, and may be what was lost.
    const controls = [...losses].map(async ([name, bytes]) => {
      if (typeof bytes !== "number") return;
      const packetBytes = sizes.findLast((size) => size > bytes) ?? fullBytes;
      const asked = await probe([name], { path: "stream", packetBytes });
      if (!asked.has(name)) losses.set(name, "request-lost");
    });
    await Promise.all(controls);
  }
  const certain = [...losses.values()].filter((bytes) => typeof bytes === "number");
  const sharedBytes = certain.length === MEASURED_LIMIT ? Math.min(...certain) : "unclear";
  for (const name of suspects.slice(MEASURED_LIMIT)) losses.set(name, sharedBytes);
  return losses;
}

/**
 * Sends large and small sizes side by side, so that a busy moment or random loss does not look like a limit.
 *
 * @param sizes - the full size, then smaller and smaller ones.
 */
async function measure(
  probe: Prober,
  path: Direction,
  names: readonly string[],
  sizes: readonly number[],
): Promise<Losses> {
  /** For each member, the largest size of each round in which one has passed. */
  const rounds = new Map(names.map((name): [string, number[]] => [name, []]));
  const batchCount = path === "inward" ? Math.ceil(sizes.length / MAX_CONCURRENT_REQUESTS) : 1;
  const batches = Array.from({ length: batchCount }, (_, batch) =>
    sizes.filter((_bytes, index) => index % batchCount === batch),
  );
  for (let doublings = 0; doublings <= MAX_TIMEOUT_DOUBLINGS;) {
    const open = [...rounds].filter(([, largest]) => largest.length < ROUNDS);
    if (open.length === 0) break;
    const timeoutsMs = [ROUND_TIMEOUT_MS * 2 ** doublings];
    const suspects = open.map(([name]) => name);
    const passed = new Map<number, ReadonlyMap<string, unknown>>();
    for (const batch of batches) {
      await Promise.all(
        batch.map(async (packetBytes) => {
          passed.set(packetBytes, await probe(suspects, { path, packetBytes, timeoutsMs }));
        }),
      );
    }
    const largestOf = (name: string): number | undefined =>
      sizes.find((bytes) => passed.get(bytes)?.has(name));
    for (const [name, largest] of open) {
      const bytes = largestOf(name);
      if (bytes === sizes[0]) rounds.delete(name);
      else if (bytes !== undefined) largest.push(bytes);
    }
    if (suspects.some((name) => largestOf(name) === undefined)) doublings += 1;
  }
  return new Map(
    [...rounds].map(([name, largest]) => [
      name,
      largest.length < ROUNDS ? "unclear" : Math.max(...largest),
    ]),
  );
}
