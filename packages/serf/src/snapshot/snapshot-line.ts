/**
 * The format of a snapshot file. Each line describes one change.
 *
 * HashiCorp Serf reads `alive:`, `not-alive:`, `clock:`, `event-clock:`, `query-clock:` and
 * `leave`. It ignores lines that start with `#`. It also ignores `coordinate:` lines, although it
 * wrote them until 2017. This implementation stores its additional information in those ignored
 * lines (right column), so that each implementation can read the other's file:
 *
 *     alive: NAME IP:PORT            # failed: NAME IP:PORT
 *     not-alive: NAME                # forget: NAME
 *     clock: N                       coordinate: {"Vec":[…],"Error":…,"Adjustment":…,"Height":…}
 *     event-clock: N                 # cluster: ID TIME
 *     query-clock: N                 # run: ID NEXT TIME
 *     leave                          # home: RUN CLUSTER
 *                                    # arrival: TIME
 *                                    # call: RUN NUMBER
 *                                    # copy: HASH
 *                                    # absent: UNIX_MILLISECONDS NAME
 *
 * Names are raw bytes and may contain spaces. Addresses contain none, so a line is split at its
 * last space. A name with a line break is not written, since the text after the break would be read
 * as a separate line.
 *
 * Read next: `snapshot-state.ts`, which applies the lines.
 *
 * Source: Serf specification §14.
 */
import type { Coordinate } from "@x/vivaldi";
import { MAX_LAMPORT_TIME } from "../core/lamport-clock.ts";
import type { CallPosition, RunPosition } from "../serf-context.ts";
import type { LamportTime } from "../serf-event.ts";
import { ID_SPAN, SEQUENCE_SPAN } from "../wire/session-codec.ts";

/** One decoded line. */
export type SnapshotLine =
  | { readonly kind: "alive"; readonly name: string; readonly address: string }
  | { readonly kind: "not-alive"; readonly name: string }
  /** Our extension: a failed member to reconnect to after a restart. */
  | { readonly kind: "failed"; readonly name: string; readonly address: string }
  /**
   * Our extension: removes a member that a `failed` line added, so that it is not reconnected to.
   */
  | { readonly kind: "forget"; readonly name: string }
  /**
   * Our extension: the Unix time at which a member failed or went missing. It applies to a member
   * that an earlier `alive` or `failed` line added.
   */
  | { readonly kind: "absent"; readonly name: string; readonly dateMs: number }
  | { readonly kind: keyof typeof CLOCK_TITLES; readonly lamportTime: LamportTime }
  | { readonly kind: "leave" }
  /** Our extension: how far this member has delivered the events of one sender session. */
  | ({ readonly kind: "run" } & RunPosition)
  /** Our extension: the ID of the cluster in which the sender session with the ID `run` began. */
  | { readonly kind: "home"; readonly run: number; readonly cluster: number }
  /** Our extension: the user events up to this Lamport time were sent before this member joined. */
  | { readonly kind: "arrival"; readonly lamportTime: LamportTime }
  /**
   * Our extension: the highest sequence number of the direct queries that this member has handled
   * from one sender session. It prevents a retransmitted query from running again after a restart.
   */
  | ({ readonly kind: "call" } & CallPosition)
  /**
   * Our extension: the hash of an event that was delivered without its event ID. After a restart,
   * the hash prevents a second delivery if the event arrives again with its ID.
   */
  | { readonly kind: "copy"; readonly hash: number }
  /**
   * Our extension: the ID of this member's cluster, or 0 if none is recorded. `lastTime` is a
   * checkpoint: the saved delivery offsets (`run` lines) account for all user events that this
   * member has delivered up to that Lamport time.
   */
  | { readonly kind: "cluster"; readonly id: number; readonly lastTime: LamportTime }
  /** The local network coordinate. HashiCorp Serf has ignored this line since 2017. */
  | { readonly kind: "coordinate"; readonly coordinate: Coordinate };

/** The result of parsing a line. */
export type ParsedLine =
  | SnapshotLine
  /** A line to skip silently: an unrecognised comment or an invalid coordinate. */
  | { readonly kind: "nothing" }
  /** A malformed line, with HashiCorp Serf's error message. */
  | { readonly kind: "unreadable"; readonly problem: string };

const FAILED_PREFIX = "# failed: ";
const FORGET_PREFIX = "# forget: ";

const POSITION = /^# (?:run: (\d{1,15}) (\d{1,10})|cluster: (\d{1,15})) (\d{1,19})$/;

const ABSENT = /^# absent: (\d{1,15}) (.*)$/s;
const HOME = /^# home: (\d{1,15}) (\d{1,15})$/;
const ARRIVAL = /^# arrival: (\d{1,19})$/;
const CALL = /^# call: (\d{1,15}) (\d{1,10})$/;
const COPY = /^# copy: (\d{1,10})$/;

const CLOCK_TITLES = {
  clock: "clock time",
  "event-clock": "event clock time",
  "query-clock": "query clock time",
} as const;

/** The maximum number of dimensions in a saved network coordinate. Serf members normally use 8. */
const DIMENSION_LIMIT = 64;

/**
 * Formats a line, including its line break. Returns `undefined` if a name or address contains a
 * line break.
 *
 * Deviation: HashiCorp Serf writes any name, so a peer with a line break in its name can inject
 * lines into the snapshot. Source: Serf specification §20 item 23.
 */
export function formatSnapshotLine(line: SnapshotLine): string | undefined {
  switch (line.kind) {
    case "alive":
      return formatMember("alive: ", line.name, line.address);
    case "failed":
      return formatMember(FAILED_PREFIX, line.name, line.address);
    case "not-alive":
      return formatName("not-alive: ", line.name);
    case "forget":
      return formatName(FORGET_PREFIX, line.name);
    case "absent":
      return formatName(`# absent: ${line.dateMs} `, line.name);
    case "run":
      return `# run: ${line.id} ${line.next} ${line.lastTime}\n`;
    case "home":
      return `# home: ${line.run} ${line.cluster}\n`;
    case "arrival":
      return `# arrival: ${line.lamportTime}\n`;
    case "call":
      return `# call: ${line.run} ${line.number}\n`;
    case "copy":
      return `# copy: ${line.hash}\n`;
    case "cluster":
      return `# cluster: ${line.id} ${line.lastTime}\n`;
    case "leave":
      return "leave\n";
    case "coordinate":
      return formatCoordinate(line.coordinate);
    case "clock":
    case "event-clock":
    case "query-clock":
      return `${line.kind}: ${line.lamportTime}\n`;
  }
}

/**
 * Parses a line without its line break. Leading zero bytes, which a power failure may leave, are
 * ignored. Source: Serf specification §20 item 26.
 */
export function parseSnapshotLine(text: string): ParsedLine {
  const line = text.startsWith("\0") ? withoutLeadingZeros(text) : text;
  if (line === "leave") return { kind: "leave" };
  if (line.startsWith("#")) return parseComment(line);
  const colon = line.indexOf(": ");
  const rest = line.slice(colon + 2);
  switch (colon === -1 ? "" : line.slice(0, colon)) {
    case "alive":
      return parseMember("alive", rest) ?? unreadable(`Failed to parse address: ${line}`);
    case "not-alive":
      return { kind: "not-alive", name: rest };
    case "clock":
      return parseClock("clock", rest);
    case "event-clock":
      return parseClock("event-clock", rest);
    case "query-clock":
      return parseClock("query-clock", rest);
    case "coordinate":
      return parseCoordinate(rest);
    default:
      return unreadable(`Unrecognized snapshot line: ${line}`);
  }
}

function formatMember(prefix: string, name: string, address: string): string | undefined {
  if (name.includes("\n") || /[ \n]/.test(address)) return undefined;
  return `${prefix}${name} ${address}\n`;
}

function formatName(prefix: string, name: string): string | undefined {
  return name.includes("\n") ? undefined : `${prefix}${name}\n`;
}

function formatCoordinate(coordinate: Coordinate): string | undefined {
  const { vector, error, adjustment, height } = coordinate;
  if (![...vector, error, adjustment, height].every(Number.isFinite)) return undefined;
  const record = { Vec: vector, Error: error, Adjustment: adjustment, Height: height };
  return `coordinate: ${JSON.stringify(record)}\n`;
}

function parseComment(line: string): ParsedLine {
  if (line.startsWith(FAILED_PREFIX)) {
    return parseMember("failed", line.slice(FAILED_PREFIX.length)) ?? { kind: "nothing" };
  }
  if (line.startsWith(FORGET_PREFIX)) {
    return { kind: "forget", name: line.slice(FORGET_PREFIX.length) };
  }
  const [, date, name] = ABSENT.exec(line) ?? [];
  if (name !== undefined) return { kind: "absent", name, dateMs: Number(date) };
  const home = HOME.exec(line);
  if (home !== null && Number(home[2]) < ID_SPAN)
    return { kind: "home", run: Number(home[1]), cluster: Number(home[2]) };
  const [, arrival] = ARRIVAL.exec(line) ?? [];
  if (arrival !== undefined) return { kind: "arrival", lamportTime: BigInt(arrival) };
  const call = CALL.exec(line);
  if (call !== null) return { kind: "call", run: Number(call[1]), number: Number(call[2]) };
  const [, copy] = COPY.exec(line) ?? [];
  if (copy !== undefined) return { kind: "copy", hash: Number(copy) };
  const [, run, next, cluster, time] = POSITION.exec(line) ?? [];
  const id = Number(run ?? cluster);
  if (time === undefined || id >= ID_SPAN || Number(next) > SEQUENCE_SPAN)
    return { kind: "nothing" };
  const lastTime = BigInt(time);
  if (next === undefined) return { kind: "cluster", id, lastTime };
  return { kind: "run", id, next: Number(next), lastTime };
}

function parseMember(kind: "alive" | "failed", text: string): SnapshotLine | undefined {
  const space = text.lastIndexOf(" ");
  if (space === -1) return undefined;
  return { kind, name: text.slice(0, space), address: text.slice(space + 1) };
}

function parseClock(kind: keyof typeof CLOCK_TITLES, digits: string): ParsedLine {
  const parseError = (why: string): ParsedLine =>
    unreadable(
      `Failed to convert ${CLOCK_TITLES[kind]}: ` +
        `strconv.ParseUint: parsing ${JSON.stringify(digits)}: ${why}`,
    );
  if (!/^[0-9]+$/.test(digits)) return parseError("invalid syntax");
  // Any number of leading zeros is allowed, as in HashiCorp Serf. A number with more than 20
  // significant digits cannot fit in 64 bits, so it is rejected without being converted.
  const significant = digits.replace(/^0+(?=.)/, "");
  const lamportTime = significant.length > 20 ? MAX_LAMPORT_TIME + 1n : BigInt(significant);
  return lamportTime > MAX_LAMPORT_TIME ? parseError("value out of range") : { kind, lamportTime };
}

function parseCoordinate(text: string): ParsedLine {
  try {
    const coordinate = coordinateOf(JSON.parse(text));
    return coordinate ? { kind: "coordinate", coordinate } : { kind: "nothing" };
  } catch (error) {
    // Skip invalid JSON silently. This matches HashiCorp Serf, which never reports an error for a
    // coordinate line.
    if (error instanceof SyntaxError) return { kind: "nothing" };
    throw error;
  }
}

function coordinateOf(value: unknown): Coordinate | undefined {
  if (typeof value !== "object" || value === null) return undefined;
  const record = value as Readonly<Record<string, unknown>>;
  const { Vec: vector, Error: error, Adjustment: adjustment, Height: height } = record;
  if (!Array.isArray(vector) || vector.length > DIMENSION_LIMIT) return undefined;
  if (!vector.every(isFiniteNumber) || !isFiniteNumber(error)) return undefined;
  if (!isFiniteNumber(adjustment) || !isFiniteNumber(height)) return undefined;
  return { vector, error, adjustment, height };
}

function isFiniteNumber(value: unknown): value is number {
  return typeof value === "number" && Number.isFinite(value);
}

function withoutLeadingZeros(text: string): string {
  let start = 0;
  while (text.charCodeAt(start) === 0) start++;
  return text.slice(start);
}

function unreadable(problem: string): ParsedLine {
  return { kind: "unreadable", problem };
}
