/**
 * Parses and formats Go-style durations, such as `1m30s`, `500ms` and `-1.5h`. The syntax is that
 * of Go's `time.ParseDuration`.
 *
 * Source: agent specification §1 (Go's duration text).
 */

/** Thrown when a string is not a valid duration. `message` matches HashiCorp Serf. */
export class DurationError extends Error {
  override readonly name = "DurationError";
}

/** A duration, exact to the nanosecond. */
export interface Duration {
  readonly ns: bigint;
  /** The duration in milliseconds, which may be fractional. */
  readonly ms: number;
}

const UNIT_NS = new Map<string, bigint>([
  ["ns", 1n],
  ["us", 1_000n],
  ["µs", 1_000n],
  ["μs", 1_000n],
  ["ms", 1_000_000n],
  ["s", 1_000_000_000n],
  ["m", 60_000_000_000n],
  ["h", 3_600_000_000_000n],
]);
const OUTPUT_UNITS = [
  ["h", 3_600_000],
  ["m", 60_000],
  ["s", 1_000],
] as const;
const LARGEST_NS = 2n ** 63n - 1n;

/**
 * Parses a duration.
 *
 * @param text - an optional sign, then decimal numbers, each with its unit; `0` needs no unit.
 * @throws {DurationError} `time: invalid duration "foo"`, `time: missing unit in duration "5"`,
 *   `time: unknown unit "x" in duration "5x"`.
 *
 * @example
 * parseDuration("1m30s").ms; // => 90_000
 */
export function parseDuration(text: string): Duration {
  const isNegative = text.startsWith("-");
  let rest = text.replace(/^[+-]/, "");
  if (rest === "0") return { ns: 0n, ms: 0 };
  if (rest === "") throw invalid(text);
  let ns = 0n;
  while (rest !== "") {
    const number = /^(\d*)(?:\.(\d*))?/.exec(rest);
    const whole = number?.[1] ?? "";
    const fraction = number?.[2] ?? "";
    if (whole === "" && fraction === "") throw invalid(text);
    rest = rest.slice(number?.[0].length ?? 0);
    const unit = /^[^\d.]*/.exec(rest)?.[0] ?? "";
    if (unit === "") throw new DurationError(`time: missing unit in duration ${quote(text)}`);
    const scale = UNIT_NS.get(unit);
    if (scale === undefined) {
      throw new DurationError(`time: unknown unit ${quote(unit)} in duration ${quote(text)}`);
    }
    rest = rest.slice(unit.length);
    ns += BigInt(whole === "" ? 0 : whole) * scale;
    if (fraction !== "") ns += (BigInt(fraction) * scale) / 10n ** BigInt(fraction.length);
    if (ns > LARGEST_NS) throw invalid(text);
  }
  if (isNegative) ns = -ns;
  return { ns, ms: Number(ns) / 1e6 };
}

function invalid(text: string): DurationError {
  return new DurationError(`time: invalid duration ${quote(text)}`);
}

function quote(text: string): string {
  return JSON.stringify(text);
}

/** Formats a duration for a log line: `0s`, `1s`, `1m30s`, `500ms`. */
export function durationText(ms: number): string {
  if (ms === 0) return "0s";
  if (ms < 1_000) return `${Math.round(ms)}ms`;
  const totalSeconds = Math.round(ms / 100) / 10;
  const hours = Math.floor(totalSeconds / 3600);
  const minutes = Math.floor((totalSeconds % 3600) / 60);
  const seconds = `${Number((totalSeconds % 60).toFixed(1))}s`;
  if (hours > 0) return `${hours}h${minutes}m${seconds}`;
  return minutes > 0 ? `${minutes}m${seconds}` : seconds;
}

/**
 * Formats a duration without rounding, in the largest unit that divides it evenly.
 *
 * @example
 * exactDuration(90_000); // => "90s"
 */
export function exactDuration(ms: number): string {
  if (ms === 0) return "0s";
  const [unit, unitMs] = OUTPUT_UNITS.find(([, each]) => ms % each === 0) ?? ["ms", 1];
  return `${ms / unitMs}${unit}`;
}
