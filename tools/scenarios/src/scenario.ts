/**
 * The scenario schema: cluster, network, faults, workload and expectations. A scenario is plain
 * data, so it can be loaded from a file, printed and shrunk.
 *
 * Read next: `scenario-flags.ts` (reads it), `run-scenario.ts` (runs it).
 */
import { resolveSerfOptions } from "@x/serf";
import { resolveSwimOptions } from "@x/swim";
import * as z from "zod";
import type { SerfKnobs, SwimKnobs } from "./cluster.ts";

const ratio = z.number().min(0).max(1);
const ms = z.number().min(0);
const size = z.int().min(0);
const name = z.string().min(1);
const listOf = <Item extends z.ZodType>(item: Item) => z.array(item).readonly();
const selection = z.union([z.literal("all"), listOf(name)]);
const optionsOf = <Options>() =>
  z.custom<Options>((value) => typeof value === "object" && value !== null, "must be an object");

const atMs = ms;
const forMs = ms;
const member = name;

const impairment = {
  lossRatio: ratio.exactOptional(),
  datagramLossRatio: ratio.exactOptional(),
  extraLatencyMs: ms.exactOptional(),
  duplicateRatio: ratio.exactOptional(),
  corruptRatio: ratio.exactOptional(),
  replayRatio: ratio.exactOptional(),
};

const latency = z.discriminatedUnion("kind", [
  z.strictObject({ kind: z.literal("constant"), ms }),
  z.strictObject({ kind: z.literal("uniform"), minMs: ms, maxMs: ms }),
  z.strictObject({
    kind: z.literal("log-normal"),
    medianMs: ms,
    sigma: ms,
    maxMs: ms.exactOptional(),
  }),
  z.strictObject({ kind: z.literal("rtt-matrix"), rttMs: listOf(listOf(ms)) }),
  /** Uses the RTTs measured between 490 real hosts in the PlanetLab data set. */
  z.strictObject({ kind: z.literal("planetlab") }),
]);

/** The options of the simulated network. */
const network = z.strictObject({
  ...impairment,
  latency: latency.exactOptional(),
  /** Whether to drop all UDP datagrams. TCP is not affected. */
  udpBlocked: z.boolean().exactOptional(),
  jitterMs: ms.exactOptional(),
  reorderRatio: ratio.exactOptional(),
  reorderDelayMs: ms.exactOptional(),
  replayDelayMs: ms.exactOptional(),
  mtuBytes: z.int().min(64).max(65_535).exactOptional(),
  bandwidthBytesPerSecond: z.number().min(1).exactOptional(),
  linkQueueBytes: size.exactOptional(),
  socketBufferBytes: size.exactOptional(),
  inputMs: ms.exactOptional(),
});

/** A fault to inject. Times are relative to the moment when the cluster has formed. */
const fault = z.discriminatedUnion("kind", [
  z.strictObject({
    kind: z.literal("crash"),
    atMs,
    member,
    /**
     * Whether only the process or the whole machine crashes. After a process crash, the kernel
     * refuses connections. A crashed machine does not respond at all.
     */
    scope: z.enum(["process", "machine"]).exactOptional(),
    restartAfterMs: ms.exactOptional(),
    /** The state of the Serf snapshot at restart: intact, missing or truncated. Default `lost`. */
    snapshot: z.enum(["kept", "lost", "torn"]).exactOptional(),
  }),
  /** Snapshot writes fail for `forMs` while the member keeps running. Requires Serf. */
  z.strictObject({
    kind: z.literal("disk"),
    atMs,
    forMs,
    member,
    error: z.enum(["full", "unwritable", "rename"]),
  }),
  /** The member leaves, and comes back at another address. */
  z.strictObject({ kind: z.literal("move"), atMs, member }),
  /** The member crashes, and comes back at the same address with another name. */
  z.strictObject({ kind: z.literal("rename"), atMs, member, to: name }),
  z.strictObject({ kind: z.literal("pause"), atMs, forMs, member }),
  z.strictObject({ kind: z.literal("slow"), atMs, forMs, member, serviceMs: ms }),
  z.strictObject({
    kind: z.literal("drift"),
    atMs,
    forMs,
    member,
    rate: z.number().min(0.01).max(100),
  }),
  z.strictObject({ kind: z.literal("partition"), atMs, forMs, groups: listOf(listOf(member)) }),
  z.strictObject({
    kind: z.literal("impair"),
    atMs,
    forMs,
    rule: z.strictObject({ from: selection, to: selection, ...impairment }),
  }),
  z.strictObject({
    kind: z.literal("flap"),
    atMs,
    forMs,
    from: selection,
    to: selection,
    isOneWay: z.boolean(),
    downMs: z.number().min(1),
    upMs: ms,
  }),
]);

/** A workload item. Events and queries require Serf. */
const work = z.discriminatedUnion("kind", [
  z.strictObject({ kind: z.literal("join"), atMs, count: z.int().min(1).max(10_000) }),
  z.strictObject({ kind: z.literal("leave"), atMs, member }),
  z.strictObject({
    kind: z.literal("tags"),
    atMs,
    member,
    tags: z.record(z.string(), z.string()),
  }),
  z.strictObject({
    kind: z.literal("event"),
    atMs,
    member,
    count: z.int().min(1).exactOptional(),
    everyMs: ms.exactOptional(),
    bytes: size.max(500).exactOptional(),
  }),
  /** A query to which every member responds. */
  z.strictObject({ kind: z.literal("query"), atMs, member }),
]);

/** The expected results. If one is not met, the run fails. */
const expectations = z.strictObject({
  /** The maximum time for the cluster to form. */
  formedWithinMs: ms.exactOptional(),
  /** The maximum time to converge after the last fault ends. */
  agreeWithinMs: ms.exactOptional(),
  /** The maximum time for every member to detect a crash. */
  detectedWithinMs: ms.exactOptional(),
  /** How many times a running member without a fault may be declared dead. */
  falseDeathsAtMost: size.exactOptional(),
  /** The minimum fraction of members that each user event must reach. */
  eventReachAtLeast: ratio.exactOptional(),
});

const scenarioShape = z.strictObject({
  seed: z.int().min(0).default(1),
  members: z.int().min(1).max(20_000).default(50),
  layer: z.enum(["swim", "serf"]).default("swim"),
  profile: z.enum(["lan", "wan", "local"]).default("lan"),
  options: optionsOf<SwimKnobs>().default({}),
  serfOptions: optionsOf<SerfKnobs>().default({}),
  /** How long to run after the cluster has formed, in virtual ms. */
  durationMs: ms.default(60_000),
  joinsPerSecond: z.number().min(0.001).default(100),
  /**
   * How long to wait for the cluster to form, in addition to the time needed to start all members.
   * After that, faults and workload begin even if the cluster has not formed.
   */
  settleWithinMs: ms.default(60_000),
  sampleEveryMs: z.number().min(1).default(500),
  network: network.default({}),
  /** Members that speak protocol version 1 of SWIM. */
  oldVersionMembers: listOf(member).default([]),
  faults: listOf(fault).default([]),
  workload: listOf(work).default([]),
  expect: expectations.default({}),
  /**
   * The member to follow in the HTML report, which lists this member's events and other members'
   * events about it.
   */
  watch: member.default("m0"),
});
export type Scenario = z.infer<typeof scenarioShape>;
export type ScenarioFault = z.infer<typeof fault>;
export type Work = z.infer<typeof work>;

/** The example scenario that `pnpm sim` runs when it is given no scenario file or flags. */
export const firstRun: z.input<typeof scenarioShape> = {
  layer: "serf",
  durationMs: 30_000,
  network: { latency: { kind: "uniform", minMs: 2, maxMs: 20 } },
  faults: [{ kind: "crash", atMs: 5_000, member: "m7", scope: "machine" }],
  workload: [
    { kind: "event", atMs: 2_000, member: "m3" },
    { kind: "query", atMs: 3_000, member: "m0" },
  ],
};

/** Thrown for an invalid command line or scenario. */
export class UsageError extends Error {
  override readonly name = "UsageError";
}

/**
 * Validates a scenario and fills in the default values.
 *
 * @param source - the name of the scenario file, or `flags`. It is the prefix of every error line.
 * @throws {UsageError} with one line per problem, giving the source, the key, its value and what
 *   was expected.
 */
export function checkScenario(given: unknown, source: string): Scenario {
  const { data, error } = scenarioShape.safeParse(given);
  const problems =
    data !== undefined
      ? crossFieldProblems(data)
      : error.issues.map(({ message, path }) => {
          if (path.length === 0) return message;
          const value = path.reduce<unknown>((part, key) => Object(part)[key] as unknown, given);
          return `${path.join(".")}: ${JSON.stringify(value) ?? "nothing"}: ${message}`;
        });
  if (data === undefined || problems.length > 0) {
    throw new UsageError(problems.map((problem) => `${source}: ${problem}`).join("\n"));
  }
  // Return the caller's objects instead of Zod's copies, whose keys may be in a different order.
  // The key order of a fault affects the timeline digest.
  return { ...data, ...(given as Partial<Scenario>) };
}

/** Performs cross-field validation, and returns the problems found. */
function crossFieldProblems(scenario: Scenario): readonly string[] {
  const { faults, layer, members, options, profile, serfOptions, workload } = scenario;
  const problems: string[] = [];
  const swim = { ...options, profile, advertiseEndpoint: { address: "10.0.0.1", port: 7_946 } };
  try {
    if (layer === "swim") resolveSwimOptions({ ...swim, name: "m0" });
    else resolveSerfOptions({ ...serfOptions, name: "m0", swim });
  } catch (error) {
    problems.push(`options: ${String(error)}`);
  }
  const joined = workload.reduce((sum, it) => sum + (it.kind === "join" ? it.count : 0), 0);
  const known = new Set(Array.from({ length: members + joined }, (_, index) => `m${index}`));
  for (const it of faults) if (it.kind === "rename") known.add(it.to);
  const named = [scenario.watch, ...scenario.oldVersionMembers, ...faults.flatMap(membersOf)];
  for (const it of workload) if ("member" in it) named.push(it.member);
  for (const it of named) {
    if (!known.has(it))
      problems.push(`${it} is no member: there are m0 to m${members + joined - 1}`);
  }
  for (const { kind } of layer === "swim" ? [...faults, ...workload] : []) {
    if (["disk", "event", "query"].includes(kind)) problems.push(`${kind} needs "layer": "serf"`);
  }
  return problems;
}

/** Returns the members that a fault lists by name. The selector `all` is not expanded. */
function membersOf(fault: ScenarioFault): readonly string[] {
  if ("member" in fault) return [fault.member];
  if (fault.kind === "partition") return fault.groups.flat();
  const { from, to } = fault.kind === "impair" ? fault.rule : fault;
  return [from, to].flat().filter((side) => side !== "all");
}
