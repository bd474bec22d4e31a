/**
 * Converts the public constructor argument of `LocalAgent`, which is kept for backward
 * compatibility, to the dependencies of the internal class.
 */
import type { Agent, AgentLog, Metrics } from "@x/agent";
import { completeBackend, LocalCatalogue } from "@x/agent/internal";
import type { RunningSerf } from "@x/serf/node";
import type { ClusterAgent } from "../agent/cluster-agent.ts";
import type { LocalAgentDependencies } from "../agent/local-agent.ts";
import { completeServices } from "./gateway-agent.ts";

/** The parts of an agent that `LocalAgent` depends on. */
export interface LocalAgentParts {
  readonly agent: Pick<Agent, "backend" | "rpcAddress"> & { readonly serf: RunningSerf };
  readonly log: Pick<AgentLog, "ring"> & Partial<Pick<AgentLog, "log">>;
  readonly metrics: Pick<Metrics, "snapshot"> & Partial<Pick<Metrics, "count">>;
  /** Has no effect, since nothing goes through the agent's RPC port. */
  readonly authKey: string;
}

/**
 * Builds the internal `LocalAgent`'s dependencies from the public constructor argument.
 *
 * @param local - methods of the `LocalAgent` being constructed. If the backend cannot manage
 *   services, drains use these methods to change the member's tags instead.
 */
export function completeParts(
  { agent, log, metrics }: LocalAgentParts,
  local: Pick<ClusterAgent, "stats" | "updateTags">,
): LocalAgentDependencies {
  const { backend } = agent;
  const warn = (text: string): void => log.log?.("WARN", "agent", text);
  const reader = backend.catalogue?.read();
  return {
    ...(reader === undefined ? standIn(agent, warn) : { reader: () => reader, close: () => {} }),
    serf: agent.serf,
    log,
    metrics: () => metrics.snapshot(),
    backend: completeBackend(backend),
    services: completeServices({ ...local, services: backend.services }),
    missingMembers: () => Promise.resolve(backend.readiness()?.missingMembers ?? []),
    diagnose() {
      if (backend.operator === undefined) throw new Error("this agent does not support the doctor");
      return backend.operator.diagnose(agent.rpcAddress);
    },
    warn,
    count: (metric) => metrics.count?.(metric),
  };
}

/** Creates a catalogue for a backend that does not provide one. */
function standIn(
  { serf, backend }: LocalAgentParts["agent"],
  warn: LocalAgentDependencies["warn"],
): Pick<LocalAgentDependencies, "reader" | "close"> {
  const own = new LocalCatalogue({ serf, knowledge: () => backend.readiness(), warn });
  own.read();
  const unsubscribe = backend.subscribeEvents((event) => {
    if (event.kind === "query") own.answer(event);
  });
  return {
    reader() {
      own.noteKnowledge();
      return own.read();
    },
    close() {
      unsubscribe();
      own.close();
    },
  };
}
