/**
 * The deprecated public `AgentBackend` class, whose constructor converts its argument to the
 * internal `BackendParts`.
 */
import { SerfError, type Tags } from "@x/serf";
import type { JoinOptions } from "@x/serf/node";
import type { ServiceCalls } from "@x/services";
import { Mutex } from "@x/swim/support/internal";
import { AgentBackend as CurrentBackend } from "../backend/agent-backend.ts";
import type { BackendParts } from "../backend/backend-parts.ts";
import type { OperatorCommands } from "../backend/operator-commands.ts";
import type { Readiness } from "../readiness.ts";

type Optional = "changeTags" | "agentStats" | "onJoined" | "onCatalogueReader";
type Changed = "onJoinOutcomes" | "readiness" | "operator" | "services";

/** The components and callbacks that an agent passes to `AgentBackend`. */
export interface AgentBackendParts
  extends Omit<BackendParts, Optional | Changed>, Partial<Pick<BackendParts, Optional>> {
  readonly onJoinOutcomes?: JoinOptions["onOutcomes"];
  readonly readiness?: () => Readiness;
  readonly operator?: OperatorCommands;
  readonly services?: ServiceCalls;
  /**
   * Saves the tags, so that they survive a restart. If saving fails, it must throw an error with
   * the same message as HashiCorp Serf.
   *
   * If `changeTags` is given, this callback is ignored, as are `baseTags`, `completeTags` and
   * `onTagsChanged`.
   */
  readonly persistTags: (tags: Tags) => void | Promise<void>;
  /** Returns the tags that clients can change. Defaults to all of the member's tags. */
  readonly baseTags?: () => Tags;
  /**
   * Returns the member's full set of tags: `tags` plus the tags that clients cannot change. Called
   * just before a tag change is broadcast.
   */
  readonly completeTags?: (tags: Tags) => Tags;
  /** Called after a tag change has been passed to the member, without waiting for the broadcast. */
  readonly onTagsChanged?: () => void;
}

/** Executes RPC commands on an agent's member. Error messages are sent to the client. */
export class AgentBackend extends CurrentBackend {
  constructor(parts: AgentBackendParts) {
    super(completeParts(parts));
  }

  /**
   * Makes `agent.backend instanceof AgentBackend` true, although `agent.backend` is an instance of
   * the base class and not of this subclass.
   */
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
  /** Serialises changes, so that each change sees the result of the previous change. */
  const changes = new Mutex();
  const rollBack = async (error: unknown): Promise<never> => {
    const isSet = error instanceof SerfError && error.code === "broadcast-timeout";
    // Deviation: if the member rejects the new tags, we write the previous tags back to storage.
    // HashiCorp Serf leaves the rejected tags in its tags file, which makes its next startup fail.
    if (!isSet) await changes.run(async () => parts.persistTags(baseTags()));
    throw error;
  };
  return (next) =>
    changes.run(async () => {
      const tags = next(baseTags());
      await parts.persistTags(tags);
      // Do not await the broadcast here, because the next tag change would have to wait for it too.
      const told = parts.serf.setTags(parts.completeTags?.(tags) ?? tags, { mayEndDrain: true });
      parts.onTagsChanged?.();
      return { told: told.catch(rollBack) };
    });
}
