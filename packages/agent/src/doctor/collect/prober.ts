/**
 * Sends probes from the agent's gossip socket, with retries. The messages are defined in
 * `path-probe.ts` of `@x/serf`.
 */
import type { QueryOptions, RunningSerf } from "@x/serf/node";
import { DIAL_PARALLELISM } from "./connection-test.ts";
import { PING_QUERY } from "./reachability-query.ts";

/**
 * The options of a connectivity probe: the kind of test (`path`), packet size, relays and timeouts.
 */
export interface Probe extends Omit<NonNullable<QueryOptions["probe"]>, "names"> {
  readonly relayFactor?: number;
  /** The timeout of each attempt. */
  readonly timeoutsMs?: readonly number[];
}

/**
 * The result of probing a member that responded, either with an ack or by rejecting the handshake.
 */
export interface ProbeResult {
  readonly delayMs: number;
  /** Why the handshake failed, as `code: message`. */
  readonly failure: string | undefined;
}

/** Probes the named members. The result omits members that did not respond. */
export type Prober = (
  names: readonly string[],
  probe: Probe,
) => Promise<ReadonlyMap<string, ProbeResult>>;

/**
 * The default timeout of each attempt. Retrying with longer timeouts tolerates occasional packet
 * loss, and busy or distant machines.
 */
const PROBE_TIMEOUTS_MS: readonly number[] = [500, 700, 2_000];

/**
 * Creates a function that probes members. That function returns a rejected promise if the local
 * member has shut down or cannot send queries.
 */
export function createProber(serf: Pick<RunningSerf, "query">): Prober {
  return async (names, { relayFactor = 0, timeoutsMs = PROBE_TIMEOUTS_MS, ...probeOptions }) => {
    const results = new Map<string, ProbeResult>();
    // An `outward` probe is a single datagram, whereas every other kind opens a TCP connection.
    // More `outward` probes can therefore run at once.
    const batchSize = probeOptions.path === "outward" ? 2 * DIAL_PARALLELISM : DIAL_PARALLELISM;
    for (const timeoutMs of timeoutsMs) {
      const silent = names.filter((name) => !results.has(name));
      for (let start = 0; start < silent.length; start += batchSize) {
        const probe = { ...probeOptions, names: silent.slice(start, start + batchSize) };
        const startMs = performance.now();
        const options = { ack: true, timeoutMs, relayFactor, probe };
        for await (const reply of serf.query(PING_QUERY, undefined, options)) {
          if (results.has(reply.from) || !probe.names.includes(reply.from)) continue;
          const failure = reply.kind === "ack" ? undefined : Buffer.from(reply.payload).toString();
          results.set(reply.from, { delayMs: performance.now() - startMs, failure });
        }
      }
    }
    return results;
  };
}
