/** The parameters of a query, and their checks. Source: Serf specification §10.1. */
import { argumentKinds, checkOptions, type ArgumentKind } from "../core/arguments.ts";
import type { Tags } from "../member.ts";
import type { PathProbe } from "./path-probe.ts";

/** Queries whose names have this prefix do not reach the application. */
export const INTERNAL_QUERY_PREFIX = "_serf_";

/** Whether members answer this query themselves, without a handler from the user. */
export function isBuiltInQuery(name: string): boolean {
  return name.startsWith(INTERNAL_QUERY_PREFIX) || name.startsWith("serf.");
}

/** The parameters of a query. */
export interface QueryParameters {
  readonly filterNodes?: readonly string[];
  /** Tag name → RE2 expression. */
  readonly filterTags?: Tags;
  /**
   * The query timeout in milliseconds. 0 selects the default. Default: scales with the cluster
   * size.
   */
  readonly timeoutMs?: number;
  readonly relayFactor?: number;
  readonly ack?: boolean;
  /** Default true. */
  readonly endEarly?: boolean;
  /** @internal Sends this in place of the query. For the doctor of the agent. */
  readonly probe?: PathProbe;
  /** @internal A typed handler's failure counts as its response. For typed queries, which can read it. */
  readonly wantsFailures?: boolean;
  /** @internal A `relayFactor` does not make it a gossiped query. For documents, which every member may ask for. */
  readonly staysDirect?: boolean;
  /** @internal Runs again on a member that restarts before it responds. For `askMember`. */
  readonly rerunsAfterRestart?: boolean;
}

const { flag, number, texts, unchecked } = argumentKinds;

const PARAMETER_KINDS: Readonly<Record<keyof QueryParameters, ArgumentKind>> = {
  filterNodes: texts,
  filterTags: unchecked,
  timeoutMs: number,
  relayFactor: number,
  ack: flag,
  endEarly: flag,
  probe: unchecked,
  wantsFailures: flag,
  staysDirect: flag,
  rerunsAfterRestart: flag,
};

/** The field is a signed 64-bit number. Source: Serf specification §3.5. */
const MAX_TIMEOUT_NS = 2n ** 63n - 1n;

/** @throws {RangeError | TypeError} naming the parameter, its value and the allowed range. */
export function checkParameters(parameters: QueryParameters): void {
  checkOptions("query", parameters, PARAMETER_KINDS);
  const { relayFactor = 0, timeoutMs = 0 } = parameters;
  if (!(timeoutMs >= 0 && timeoutMs <= Number.MAX_SAFE_INTEGER)) {
    throw new RangeError(`timeoutMs must be a positive number of milliseconds, got ${timeoutMs}`);
  }
  checkRelayFactor(relayFactor);
}

/** In nanoseconds, exact to a microsecond, and at most what the field can hold: 292 years. */
export function nanoseconds(timeoutMs: number): bigint {
  const wanted = BigInt(Math.round(timeoutMs * 1_000)) * 1_000n;
  return wanted < MAX_TIMEOUT_NS ? wanted : MAX_TIMEOUT_NS;
}

/** The timeout of a query as it is on the wire, in milliseconds. */
export function timeoutMsOf({ timeoutNs }: { readonly timeoutNs: bigint }): number {
  return Number(timeoutNs) / 1_000_000;
}

/** @throws {RangeError} if it does not fit into one byte. */
export function checkRelayFactor(relayFactor: number): void {
  if (Number.isInteger(relayFactor) && relayFactor >= 0 && relayFactor <= 255) return;
  throw new RangeError(`relayFactor must be an integer from 0 to 255, got ${relayFactor}`);
}
