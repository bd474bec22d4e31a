/** Adapts a user-written `GatewayAgent` to the internal `ClusterAgent` interface. */
import { setTimeout as delay } from "node:timers/promises";
import { type AgentLink, tagDrains } from "@x/agent/internal";
import { Catalogue, type ServiceCalls, ServiceError } from "@x/services";
import { forwardedCalls } from "@x/services/internal";
import {
  type ClusterAgent,
  type ClusterMember,
  type ListReader,
  type MissingMember,
  unsupportedCallError,
} from "../agent/cluster-agent.ts";
import { takeList } from "./member-lists.ts";
import type { KeptCatalogue, TrustedList } from "./released-lists.ts";

export type { AgentLink };

/**
 * The `ClusterAgent` properties that the public `GatewayAgent` interface omits or declares more
 * loosely, for backward compatibility. `completeAgent` supplies them.
 */
type Later = "link" | "services" | "serviceList" | "missingMembers" | "call";

/**
 * The agent interface that the gateway depends on.
 *
 * Methods reject with `RpcError`. The code is `remote` if the agent rejected the request, and any
 * other code means that the agent is unreachable. While it is unreachable, members, statistics and
 * coordinates keep their last known values.
 */
export interface GatewayAgent extends Omit<ClusterAgent, Later> {
  /** Whether the agent is responding and ready. An unreachable agent is not ready. */
  readonly link: AgentLink;
  /** Manages the agent's local instances. These calls may also reject with `ServiceError`. */
  readonly services?: ServiceCalls | undefined;
  /**
   * Returns the service list if its state is `complete` or `remembered`. Rejects while the state is
   * `unknown`.
   *
   * @returns the same object as before if nothing has changed.
   */
  trusted?(maxAgeMs?: number): Promise<TrustedList>;
  /**
   * Returns the service catalogue. If an agent lacks this method, the gateway derives the services
   * from the port tags of `members`.
   */
  catalogue?(maxAgeMs?: number): Promise<KeptCatalogue>;
  /** The members that the agent knew before it restarted and has not seen since. */
  missingMembers?(): Promise<readonly MissingMember[]>;
}

/**
 * The substitute catalogue of each agent that has no `catalogue` method. The key is the agent's
 * `events` object instead of the agent itself, so that an agent and its wrappers share one entry.
 */
const STAND_INS = new WeakMap<GatewayAgent["events"], StandIn>();

interface StandIn {
  readonly catalogue: Catalogue<ClusterMember>;
  isTrusted: boolean;
}

/**
 * Wraps a user-written agent so that it implements all of `ClusterAgent`. Built-in agents are
 * returned unchanged.
 *
 * @param use - `answers` if the agent backs a server, or `files` if it backs templates.
 */
export function completeAgent(agent: GatewayAgent, use: "answers" | "files"): ClusterAgent {
  if ("serviceList" in agent) return agent as ClusterAgent;
  const later: Pick<ClusterAgent, Later> = {
    get link() {
      const { link } = agent;
      return { ...link, isAnswering: link.isAnswering ?? link.isReady };
    },
    services: completeServices(agent),
    call: () => Promise.reject(unsupportedCallError()),
    missingMembers: async () => (await agent.missingMembers?.()) ?? [],
    serviceList: async (maxAgeMs) =>
      toReader(
        (await agent.catalogue?.(maxAgeMs)) ??
          (await (use === "files" ? standInForFiles : standIn)(agent, maxAgeMs)),
        agent,
      ),
  };
  // `agent` may be frozen, and a proxy cannot override the properties of a frozen target. So the
  // target is a new object that inherits from `agent`.
  return new Proxy(Object.create(agent) as ClusterAgent, {
    get(_, key) {
      const value: unknown = Reflect.get(Object.hasOwn(later, key) ? later : agent, key);
      return typeof value === "function" ? (value.bind(agent) as unknown) : value;
    },
  });
}

/**
 * Returns the agent's methods for managing services. If it has none, returns substitutes that can
 * only start and end drains, which they do by changing the member's tags.
 */
export function completeServices(
  agent: Pick<GatewayAgent, "services" | "stats" | "updateTags">,
): Required<ServiceCalls> {
  const byTags: ServiceCalls = {
    ...forwardedCalls(() =>
      Promise.reject(
        new ServiceError("unsupported", "this agent does not support changing services"),
      ),
    ),
    heartbeat: () =>
      Promise.reject(new ServiceError("unsupported", "this agent does not support health checks")),
    ...tagDrains({
      stats: () => agent.stats(),
      updateTags: ({ set = {}, deleted = [] }) => agent.updateTags({ set, deleted }),
    }),
  };
  return forwardedCalls((call) => call(agent.services ?? byTags));
}

function toReader(kept: KeptCatalogue, agent: GatewayAgent): ListReader {
  return {
    catalogue: kept.catalogue,
    get state() {
      if (!kept.isTrusted) return "unknown";
      return agent.link.incomplete === undefined ? "complete" : "remembered";
    },
    isPending: !kept.isTrusted && kept.completing !== undefined,
    hold: kept.hold ?? { released: undefined },
    async whenFetched(limitMs) {
      const limit = limitMs < Infinity ? [delay(limitMs, undefined, { ref: false })] : [];
      await Promise.race([kept.starting, ...limit]);
    },
  };
}

async function standIn(agent: GatewayAgent, maxAgeMs: number | undefined): Promise<KeptCatalogue> {
  const kept = STAND_INS.get(agent.events) ?? { catalogue: new Catalogue(), isTrusted: false };
  STAND_INS.set(agent.events, kept);
  const { isReady } = agent.link;
  if (isReady || !kept.isTrusted) {
    const list = isReady ? await agent.trusted?.(maxAgeMs) : undefined;
    takeList(kept.catalogue, list ?? (await agent.members(maxAgeMs)));
    kept.isTrusted = isReady;
  }
  return kept;
}

/**
 * Builds a substitute catalogue for rendering templates, if the agent has no `catalogue` method.
 * Such an agent has no remembered service list to fall back on. The catalogue is therefore trusted
 * only while the agent is ready and shows no sign of a partition.
 */
async function standInForFiles(
  agent: GatewayAgent,
  maxAgeMs: number | undefined,
): Promise<KeptCatalogue> {
  const list = await agent.trusted?.(maxAgeMs);
  const catalogue = list?.catalogue ?? (await standIn(agent, maxAgeMs)).catalogue;
  const { isReady, doubt } = agent.link;
  return { catalogue, isTrusted: isReady && doubt === undefined };
}
