/** Completes what a program of an earlier release gives to `new LocalAgent`. */
import type { Agent, AgentLog, Metrics } from "@x/agent";
import { type Backend, completeBackend, LocalCatalogue } from "@x/agent/readers/internal";
import type { RunningSerf } from "@x/serf/node";
import type { CatalogueReader } from "@x/services/node/internal";
import type { ClusterAgent, ClusterMember } from "../agent/cluster-agent.ts";
import { completeServices } from "./gateway-agent.ts";

/** The parts of an agent that `LocalAgent` depends on. */
export interface LocalAgentParts {
  readonly agent: Pick<Agent, "backend" | "rpcAddress"> & { readonly serf: RunningSerf };
  readonly log: Pick<AgentLog, "ring"> & Partial<Pick<AgentLog, "log">>;
  readonly metrics: Pick<Metrics, "snapshot"> & Partial<Pick<Metrics, "count">>;
  /** Has no effect, since nothing goes through the agent's RPC port. */
  readonly authKey: string;
}

/** What the parts may lack. */
export interface CompleteParts extends Pick<
  ClusterAgent,
  "services" | "missingMembers" | "diagnose"
> {
  readonly backend: Backend;
  readonly reader: () => CatalogueReader<ClusterMember>;
  readonly warn: (text: string) => void;
  readonly count: (metric: readonly string[]) => void;
  readonly close: () => void;
}

/** @param local - drains by its tags if the backend cannot. */
export function completeParts(
  { agent, log, metrics }: LocalAgentParts,
  local: Pick<ClusterAgent, "stats" | "updateTags">,
): CompleteParts {
  const { backend } = agent;
  const warn = (text: string): void => log.log?.("WARN", "agent", text);
  const reader = backend.catalogue?.read();
  return {
    ...(reader === undefined ? standIn(agent, warn) : { reader: () => reader, close: () => {} }),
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

/** For a backend that has no catalogue. */
function standIn(
  { serf, backend }: LocalAgentParts["agent"],
  warn: CompleteParts["warn"],
): Pick<CompleteParts, "reader" | "close"> {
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
