/** Completes what a program of an earlier release gives to `new AgentBackend`. */
import { SerfError, type Tags } from "@x/serf";
import type { JoinOptions } from "@x/serf/node";
import type { ServiceCalls } from "@x/services/internal";
import { AgentBackend as CurrentBackend } from "../backend/agent-backend.ts";
import type { BackendParts } from "../backend/backend-parts.ts";
import type { OperatorCommands } from "../backend/operator-commands.ts";
import type { Readiness } from "../readiness.ts";

type Optional = "changeTags" | "agentStats" | "onJoined" | "onCatalogueReader";
type Changed = "onJoinOutcomes" | "readiness" | "operator" | "services";

/** The parts that the backend uses. All of them belong to the agent. */
export interface AgentBackendParts
  extends Omit<BackendParts, Optional | Changed>, Partial<Pick<BackendParts, Optional>> {
  readonly onJoinOutcomes?: JoinOptions["onOutcomes"];
  readonly readiness?: () => Readiness;
  readonly operator?: OperatorCommands;
  readonly services?: ServiceCalls;
  /**
   * Saves the tags, so that they survive a restart. Throws an error with the reference's text.
   * With `changeTags`, this and the next three have no effect.
   */
  readonly persistTags: (tags: Tags) => void | Promise<void>;
  /** The tags that clients can change. Default: all of the member's. */
  readonly baseTags?: () => Tags;
  /** Adds the tags that no client can change, at the moment when a change is announced. */
  readonly completeTags?: (tags: Tags) => Tags;
  /** Called as soon as the member has new tags. */
  readonly onTagsChanged?: () => void;
}

/** Executes RPC commands on an agent's member. Error messages are sent to the client. */
export class AgentBackend extends CurrentBackend {
  constructor(parts: AgentBackendParts) {
    super(completeParts(parts));
  }

  /** Keeps `agent.backend instanceof AgentBackend` true, although an agent uses the base class. */
  static override [Symbol.hasInstance](value: unknown): boolean {
    const type = this === AgentBackend ? CurrentBackend : this;
    return Function.prototype[Symbol.hasInstance].call(type, value);
  }
}

/** Fills in defaults for the omitted callbacks. */
function completeParts(parts: AgentBackendParts): BackendParts {
  const { serf, log, metrics, events, catalogue, runningAgent, operator, services } = parts;
  return {
    serf,
    log,
    metrics,
    events,
    catalogue,
    runningAgent,
    operator,
    services,
    handlers: () => parts.handlers(),
    leave: () => parts.leave(),
    shutdown: () => parts.shutdown(),
    changeTags: parts.changeTags ?? storedTags(parts),
    agentStats: () => parts.agentStats?.(),
    onJoined: () => parts.onJoined?.(),
    onJoinOutcomes: (outcomes) => parts.onJoinOutcomes?.(outcomes),
    onCatalogueReader: () => parts.onCatalogueReader?.(),
    readiness: () => parts.readiness?.(),
  };
}

function storedTags(parts: AgentBackendParts): BackendParts["changeTags"] {
  const baseTags = (): Tags => parts.baseTags?.() ?? parts.serf.localMember.tags;
  let lastChange: Promise<unknown> = Promise.resolve();
  /** Runs changes one after the other, so that each starts from the result of the one before. */
  const inOrder = <Result>(change: () => Promise<Result>): Promise<Result> => {
    const changed = lastChange.then(change);
    lastChange = changed.catch(() => undefined);
    return changed;
  };
  const takeBack = async (error: unknown): Promise<never> => {
    const isSet = error instanceof SerfError && error.code === "broadcast-timeout";
    // Deviation: the reference leaves refused tags in the file, and then cannot start with it.
    if (!isSet) await inOrder(async () => parts.persistTags(baseTags()));
    throw error;
  };
  return (next) =>
    inOrder(async () => {
      const tags = next(baseTags());
      await parts.persistTags(tags);
      // Not awaited here, so that the next change need not wait until the cluster knows this one.
      const told = parts.serf.setTags(parts.completeTags?.(tags) ?? tags, { mayEndDrain: true });
      parts.onTagsChanged?.();
      return { told: told.catch(takeBack) };
    });
}
