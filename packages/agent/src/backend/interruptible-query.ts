import type { RunningQuery, RunningSerf } from "@x/serf/node";
import { AgentError } from "../agent-error.ts";

/**
 * Makes the iteration of a query throw if the member has shut down. A shutdown ends all queries
 * early, and clients must not take the partial result for a complete one.
 */
export function interruptibleQuery(query: RunningQuery, serf: RunningSerf): RunningQuery {
  return {
    get id() {
      return query.id;
    },
    get lamportTime() {
      return query.lamportTime;
    },
    get deadlineMs() {
      return query.deadlineMs;
    },
    get expected() {
      return query.expected;
    },
    missing: () => query.missing(),
    close: () => query.close(),
    [Symbol.dispose]: () => query.close(),
    async *[Symbol.asyncIterator]() {
      yield* query;
      if (serf.state === "shutdown") throw new AgentError("refused", "the agent has shut down");
    },
  };
}
