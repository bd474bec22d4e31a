/** Reads the command line of `pnpm sim`, and creates the command that repeats a run. */
import { readFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { checkScenario, firstRun, UsageError, type Scenario } from "./scenario.ts";

/** A parsed `pnpm sim` command line. */
export interface SimRequest {
  readonly scenario: Scenario;
  /** The directory for the CSV, JSON and HTML output. Default `sim-report`. */
  readonly outFolder: string;
  readonly shrinks: boolean;
  /** The command to repeat the run. */
  readonly command: string;
}

/** A partial scenario that has not been validated yet. */
type Draft = Readonly<Record<string, unknown>>;

/** Maps each flag to a function that turns its value into a partial scenario. */
const FLAGS: Readonly<Record<string, (value: string) => Draft>> = {
  seed: set("seed"),
  members: set("members"),
  layer: set("layer"),
  profile: set("profile"),
  duration: set("durationMs"),
  "joins-per-second": set("joinsPerSecond"),
  "sample-every": set("sampleEveryMs"),
  watch: set("watch"),
  latency: (value) => ({ network: { latency: latencyOf(value) } }),
  jitter: set("jitterMs", "network"),
  loss: set("lossRatio", "network"),
  "udp-loss": set("datagramLossRatio", "network"),
  duplicate: set("duplicateRatio", "network"),
  reorder: set("reorderRatio", "network"),
  corrupt: set("corruptRatio", "network"),
  replay: set("replayRatio", "network"),
  mtu: set("mtuBytes", "network"),
  bandwidth: set("bandwidthBytesPerSecond", "network"),
  crash: (value) => ({
    faults: [{ kind: "crash", ...parseMemberAndTimes(value, "restartAfterMs") }],
  }),
  pause: (value) => ({ faults: [{ kind: "pause", ...parseMemberAndTimes(value) }] }),
  partition: (value) => {
    const { member, ...times } = parseMemberAndTimes(value);
    return { faults: [{ kind: "partition", ...times, groups: [String(member).split(",")] }] };
  },
  leave: (value) => ({ workload: [{ kind: "leave", ...parseMemberAndTimes(value) }] }),
  event: (value) => ({ workload: [{ kind: "event", ...parseMemberAndTimes(value) }] }),
  fault: (value) => ({ faults: [parsed(value, "--fault")] }),
  work: (value) => ({ workload: [parsed(value, "--work")] }),
  "expect-formed": set("formedWithinMs", "expect"),
  "expect-agree": set("agreeWithinMs", "expect"),
  "expect-detected": set("detectedWithinMs", "expect"),
  "expect-false-deaths": set("falseDeathsAtMost", "expect"),
};

/**
 * Parses the command line into a validated scenario and its output options.
 *
 * @throws {UsageError} listing every problem in the scenario.
 */
export function readRequest(args: readonly string[]): SimRequest {
  const options = {
    ...Object.fromEntries(Object.keys(FLAGS).map((name) => [name, { type: "string" }] as const)),
    out: { type: "string" },
    "no-shrink": { type: "boolean" },
  } as const;
  const { positionals, tokens, values } = parseArgs({
    args: [...args],
    options,
    allowPositionals: true,
    tokens: true,
  });
  const [file] = positionals;
  let draft: Draft = {};
  let command = "pnpm sim";
  if (file !== undefined) {
    draft = parsed(readFileSync(file, "utf8"), file);
    command += ` ${file}`;
  }
  for (const token of tokens) {
    const change = token.kind === "option" ? FLAGS[token.name] : undefined;
    if (token.kind !== "option" || change === undefined) continue;
    const value = token.value ?? "";
    draft = merged(draft, change(value));
    command += ` --${token.name}=${quoted(value)}`;
  }
  if (file === undefined && Object.keys(draft).every((key) => key === "seed")) {
    draft = { ...firstRun, ...draft };
  }
  return {
    scenario: checkScenario(draft, file ?? "flags"),
    outFolder: values.out ?? "sim-report",
    shrinks: values["no-shrink"] !== true,
    command,
  };
}

/**
 * Merges two partial scenarios. Arrays are concatenated, objects are merged shallowly, and any
 * other value in `change` replaces the value in `draft`.
 */
function merged(draft: Draft, change: Draft): Draft {
  const result: Record<string, unknown> = { ...draft };
  for (const [key, value] of Object.entries(change)) {
    const old = draft[key];
    if (Array.isArray(value)) result[key] = [...(Array.isArray(old) ? old : []), ...value];
    else result[key] = typeof value === "object" ? { ...Object(old), ...value } : value;
  }
  return result;
}

function set(key: string, within?: string): (value: string) => Draft {
  return (text) => {
    const value = text === "" || Number.isNaN(Number(text)) ? text : Number(text);
    return within === undefined ? { [key]: value } : { [within]: { [key]: value } };
  };
}

/**
 * Parses the value of `--latency`: a constant such as `5`, a uniform range such as `5-20` (both in
 * milliseconds), or `planetlab`.
 */
function latencyOf(value: string): Draft {
  if (value === "planetlab") return { kind: "planetlab" };
  const [minMs, maxMs] = value.split("-").map(Number);
  if (maxMs === undefined) return { kind: "constant", ms: minMs };
  return { kind: "uniform", minMs, maxMs };
}

/**
 * Parses a flag value of the form `MEMBER@START` or `MEMBER@START+DURATION`, such as
 * `m3@1000+5000`. Times are in milliseconds. The duration is stored under the key `durationKey`.
 */
function parseMemberAndTimes(value: string, durationKey: string = "forMs"): Draft {
  const [member, times = ""] = value.split("@");
  const [atMs, forMs] = times.split("+").map(Number);
  return { member, atMs, ...(forMs !== undefined && { [durationKey]: forMs }) };
}

function parsed(json: string, source: string): Draft {
  try {
    return JSON.parse(json) as Draft;
  } catch (error) {
    throw new UsageError(`${source}: must be JSON (${String(error)})`);
  }
}

function quoted(value: string): string {
  return /^[\w.,@+-]*$/.test(value) ? value : `'${value.replaceAll("'", `'\\''`)}'`;
}
