/** Sends probes from the agent's own socket, and repeats them. `path-probe.ts` of `@x/serf` has the messages. */
import type { QueryOptions, RunningSerf } from "@x/serf/node";
import { DIAL_PARALLELISM } from "./connection-test.ts";
import { PING_QUERY } from "./reachability-query.ts";

/** What to test, and how patiently. */
export interface Probe extends Omit<NonNullable<QueryOptions["probe"]>, "names"> {
  readonly relayFactor?: number;
  /** One for each attempt. */
  readonly timeoutsMs?: readonly number[];
}

/** A member has passed a probe, or has refused a handshake. */
export interface ProbeResult {
  readonly delayMs: number;
  /** Why a handshake has failed: a code, a colon, and a message. */
  readonly failure: string | undefined;
}

/** Probes members. @returns no entry for a member from which nothing came. */
export type Prober = (
  names: readonly string[],
  probe: Probe,
) => Promise<ReadonlyMap<string, ProbeResult>>;

/** Single packets may be lost, and a machine may be busy or far away. */
const PROBE_TIMEOUTS_MS: readonly number[] = [500, 700, 2_000];

/** Its functions reject if the member has shut down, or cannot send queries. */
export function createProber(serf: Pick<RunningSerf, "query">): Prober {
  return async (names, { relayFactor = 0, timeoutsMs = PROBE_TIMEOUTS_MS, ...what }) => {
    const results = new Map<string, ProbeResult>();
    // The other probes open a connection to each member.
    const batchSize = what.path === "outward" ? 2 * DIAL_PARALLELISM : DIAL_PARALLELISM;
    for (const timeoutMs of timeoutsMs) {
      const silent = names.filter((name) => !results.has(name));
      for (let start = 0; start < silent.length; start += batchSize) {
        const probe = { ...what, names: silent.slice(start, start + batchSize) };
        const startMs = performance.now();
        const options = { ack: true, timeoutMs, relayFactor, probe };
        for await (const answer of serf.query(PING_QUERY, undefined, options)) {
          if (results.has(answer.from) || !probe.names.includes(answer.from)) continue;
          const failure =
            answer.kind === "ack" ? undefined : Buffer.from(answer.payload).toString();
          results.set(answer.from, { delayMs: performance.now() - startMs, failure });
        }
      }
    }
    return results;
  };
}
