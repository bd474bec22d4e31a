/**
 * Decides whether an agent's list of members can be trusted, and keeps the last one that could.
 *
 * A wrong empty list takes a site down, so it is worse than an old one. A list is wrong while a
 * restarted agent has not found its cluster, and when an agent is cut off and sees all others fail.
 * This class has no timer: it learns everything from `observe`.
 */
import type { Readiness } from "@x/agent/rpc-client";
import type { AgentLink, ClusterMember, TrustedList } from "./gateway-agent.ts";

/** How long an agent with unknown settings has to find its cluster again, in milliseconds. */
export const REJOIN_MS = 60_000;
/** How long after its failure a member may serve as the last resort, in milliseconds. */
export const LAST_RESORT_MS = 3_600_000;

const NO_LIST = "the agent has not listed its members yet";

/** What an agent says at one moment. */
export interface AgentView {
  /** The agent's own name. */
  readonly name: string;
  /** Sorted by name; the same array as before if nothing has changed. */
  readonly members: readonly ClusterMember[];
  /** `undefined` for an agent whose settings are unknown. */
  readonly knowledge: Pick<Readiness, "isReady" | "isInDoubt" | "reason" | "suspects"> | undefined;
}

export class ListTrust {
  readonly #warn: (text: string) => void;
  #list: TrustedList | undefined;
  #fault = NO_LIST;
  #doubt: string | undefined;
  /** When each failed member was first seen as failed. */
  #failedMs: ReadonlyMap<string, number> = new Map();
  #mayHaveRestarted = false;
  #aloneSinceMs: number | undefined;

  /** @param warn - called with texts for the operator. */
  constructor(warn: (text: string) => void) {
    this.#warn = warn;
  }

  /** The last list that could be trusted. */
  get list(): TrustedList | undefined {
    return this.#list;
  }

  /** The state of an agent that answers. */
  get link(): AgentLink {
    const doubt = this.#doubt;
    return {
      isReady: this.#fault === "",
      isAnswering: true,
      fault: this.#fault,
      ...(doubt !== undefined && { doubt }),
    };
  }

  /** The connection was lost. The next view may be that of a new process. */
  noteLoss(): void {
    this.#mayHaveRestarted = true;
    this.#fault = NO_LIST;
  }

  /** @param nowMs - monotonic milliseconds. */
  observe(view: AgentView, nowMs: number): void {
    const { knowledge } = view;
    if (knowledge === undefined) this.#fault = this.#rejoinFault(view, nowMs);
    else this.#fault = knowledge.isReady ? "" : knowledge.reason || "it has met no other member";
    this.#doubt = knowledge?.isInDoubt === true ? knowledge.reason : undefined;
    if (this.#fault === "") this.#accept(view, nowMs);
  }

  /** Only a restart makes an agent forget members that have not left or been removed. */
  #rejoinFault({ name, members }: AgentView, nowMs: number): string {
    const isLost =
      this.#mayHaveRestarted &&
      members.length <= 1 &&
      this.#list?.members.some((known) => known.name !== name && known.status !== "left") === true;
    if (isLost) {
      this.#aloneSinceMs ??= nowMs;
      if (nowMs - this.#aloneSinceMs < REJOIN_MS) {
        return "the agent lists only itself, so it has probably restarted and not joined yet";
      }
      this.#warn(`The agent has listed only itself for ${REJOIN_MS / 1_000} s: using that list`);
    }
    this.#mayHaveRestarted = false;
    this.#aloneSinceMs = undefined;
    return "";
  }

  #accept({ name, members, knowledge }: AgentView, nowMs: number): void {
    const last = this.#list;
    if (members !== last?.members) {
      const failed = members.filter(({ status }) => status === "failed");
      this.#failedMs = new Map(failed.map(({ name }) => [name, this.#failedMs.get(name) ?? nowMs]));
    }
    const suspects = new Set(knowledge?.suspects);
    // An agent that is cut off sees the others fail one by one, so the suspected ones count too.
    const isCutOff = members.every(
      (member) => member.name === name || member.status !== "alive" || suspects.has(member.name),
    );
    const isRecent = ({ name }: ClusterMember): boolean =>
      nowMs - (this.#failedMs.get(name) ?? Number.NEGATIVE_INFINITY) < LAST_RESORT_MS;
    const recent = isCutOff ? members.filter(isRecent) : [];
    const isSame =
      members === last?.members &&
      recent.length === last.lastResort.length &&
      suspects.size === last.suspects.size &&
      [...suspects].every((suspect) => last.suspects.has(suspect));
    if (isSame) return;
    const lastResort = recent.map((member) => ({ ...member, status: "alive" }));
    this.#list = { members, suspects, lastResort };
    this.#warnOfCutOff(last?.lastResort.length ?? 0, lastResort.length);
  }

  #warnOfCutOff(formerCount: number, count: number): void {
    if (formerCount === 0 && count > 0) {
      this.#warn(
        "All other members have failed, so this agent may be cut off. Lists that would be empty " +
          `keep the members that were usable when they failed, for ${LAST_RESORT_MS / 60_000} minutes`,
      );
    } else if (formerCount > 0 && count === 0) {
      this.#warn("Lists no longer keep members that have failed");
    }
  }
}
