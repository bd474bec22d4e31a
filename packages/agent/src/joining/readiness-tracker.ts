/**
 * Finds out whether an agent still waits for its cluster, and why.
 *
 * A load balancer that used the list of an agent that has just started would lose all its servers.
 * The member has the rule (`serf.ready`); this file adds what the agent knows about its joins.
 */
import type { Member, SerfReport } from "@x/serf";
import type { LocalSerf } from "@x/serf/node";
import type { SwimReport } from "@x/swim";
import { type AddressOutcome, endpointText } from "@x/swim/node";
import type { CompleteAgentConfig } from "../config/agent-config.ts";
import type { LogLevel } from "../log/log-level.ts";
import type { AgentKnowledge, Readiness } from "../readiness.ts";
import { durationText } from "@x/swim/words/internal";

/** The settings that name addresses to join. */
export type JoinSetting = "start_join" | "retry_join" | "discover";

/** How many outcomes are kept for each setting; the latest ones. */
export const OUTCOME_LIMIT = 256;
/** How many addresses the reason names. */
const NAMED_LIMIT = 3;

const OUTCOME_DESCRIPTIONS: Readonly<Record<AddressOutcome["kind"], string>> = {
  joined: "responded",
  "only-itself": "is this agent itself",
  unresolved: "does not resolve to an address",
  unanswered: "does not respond",
  refused: "refuses the connection",
  "wrong-key": "uses a different encryption key",
  "other-label": "closes the connection, probably because it uses a different label",
  failed: "cannot be joined",
};

/** What it needs from the agent. */
export interface ReadinessTrackerOptions {
  readonly serf: Pick<
    LocalSerf,
    "localMember" | "members" | "missingMembers" | "ready" | "isReady" | "noteSeeds"
  >;
  readonly config: Pick<
    CompleteAgentConfig,
    "startJoin" | "retryJoin" | "discover" | "readyTimeoutMs"
  >;
  readonly log: (level: LogLevel, text: string) => void;
}

/** Follows the joins and the members of one agent. */
export class ReadinessTracker {
  readonly #options: ReadinessTrackerOptions;
  /** By setting, and then by address, or by text if there is no address. */
  readonly #outcomes = new Map<JoinSetting, Map<string, AddressOutcome>>();
  readonly #suspects = new Set<string>();
  /** The name of each living member, by its address. Readers ask at every change, so no list is searched. */
  readonly #liveNamesByAddress = new Map<string, string>();
  readonly #listeners = new Set<() => void>();
  readonly #knowledgeListeners = new Set<() => void>();
  readonly #hasJoinTargets: boolean;
  #hasMetOthers: boolean;
  #hadReachedNoPeer: boolean;
  #wasWaiting: boolean;
  #hasExchanged = false;

  constructor(options: ReadinessTrackerOptions) {
    this.#options = options;
    const { config, serf } = options;
    if (config.startJoin.length > 0) this.#outcomes.set("start_join", new Map());
    if (config.retryJoin.length > 0) this.#outcomes.set("retry_join", new Map());
    for (const member of serf.members) this.#noteStatus(member);
    this.#hasMetOthers = serf.members.length > 1;
    this.#hasJoinTargets =
      this.#outcomes.size > 0 || config.discover !== "" || this.#missing.length > 0;
    this.#hadReachedNoPeer = this.#hasJoinTargets && !this.#hasMetOthers;
    this.#wasWaiting = this.#hadReachedNoPeer;
    // Its snapshot may have had nobody but its former name.
    if (!this.#hasJoinTargets) serf.noteSeeds?.([]);
    // It rejects when the agent stops.
    serf.ready.then(
      () => this.#noteReady(),
      () => undefined,
    );
  }

  get readiness(): Readiness {
    return {
      isReady: this.#options.serf.isReady,
      reason: this.#reason(),
      isToldWhereToJoin: this.#hasJoinTargets,
      hasMetOthers: this.#hasMetOthers,
      isInDoubt: this.#hasReachedNoPeer(),
      joinAddresses: this.#joinAddresses(),
      missingMembers: this.#missing,
      suspects: [...this.#suspects],
    };
  }

  /** What the agent's catalogue needs to know. It costs the same in any cluster. */
  get knowledge(): AgentKnowledge {
    // Nothing tells whether discovery has no more to find.
    this.#hasExchanged ||= this.#options.config.discover === "" && !this.#expectsPeers();
    const [isReady, hasExchanged] = [this.#options.serf.isReady, this.#hasExchanged];
    return { isReady, isInDoubt: this.#hasReachedNoPeer(), reason: this.#reason(), hasExchanged };
  }

  /** Calls the listener when `knowledge` may have changed. */
  subscribeKnowledge(listener: () => void): void {
    this.#knowledgeListeners.add(listener);
  }

  /** Calls the listener when `isReady`, `hasMetOthers` or `isInDoubt` has changed. */
  subscribe(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Takes in an attempt at all addresses of a setting. Those that it no longer has are forgotten. */
  replaceOutcomes(setting: JoinSetting, outcomes: readonly AddressOutcome[]): void {
    if (outcomes.length === 0) this.#outcomes.delete(setting);
    else this.#outcomes.set(setting, new Map());
    this.addOutcomes(setting, outcomes);
  }

  /** Takes in an attempt at some addresses of a setting. */
  addOutcomes(setting: JoinSetting, outcomes: readonly AddressOutcome[]): void {
    const known = this.#outcomes.get(setting) ?? new Map<string, AddressOutcome>();
    for (const outcome of outcomes) {
      known.delete(keyOf(outcome));
      known.set(keyOf(outcome), outcome);
    }
    for (const key of [...known.keys()].slice(0, -OUTCOME_LIMIT)) known.delete(key);
    if (known.size > 0) this.#outcomes.set(setting, known);
    this.#reevaluate();
  }

  /** Takes in any join, such as one by hand. An address that has answered has failed no longer. */
  noteAnswers(outcomes: readonly AddressOutcome[]): void {
    for (const known of this.#outcomes.values()) {
      for (const { address, kind, message } of outcomes.filter(hasAnswered)) {
        const earlier = known.get(address);
        if (earlier !== undefined) known.set(address, { ...earlier, kind, message });
      }
    }
    this.#reevaluate();
  }

  /** Reports are used since events wait for others to be coalesced with. */
  handleReport(report: SerfReport | SwimReport): void {
    if (report.kind === "member-suspected") {
      if (report.member.status !== "failed") this.#suspects.add(report.member.name);
    } else if (report.kind === "suspicion-refuted") {
      this.#suspects.delete(report.member.name);
    } else if (report.kind === "member-changed") {
      this.#suspects.delete(report.member.name);
      this.#noteStatus(report.member);
      if (!this.#hasMetOthers) this.#notePeer(report.member.name);
    } else if (report.kind === "state-exchanged") {
      this.#hasExchanged = true;
      this.#notifyKnowledge();
    } else if (report.kind === "stranger-left") {
      this.#reevaluate();
    }
  }

  close(): void {
    this.#listeners.clear();
    this.#knowledgeListeners.clear();
  }

  get #missing(): Readiness["missingMembers"] {
    return this.#options.serf.missingMembers ?? [];
  }

  #noteStatus({ name, status, endpoint }: Member): void {
    const address = endpointText(endpoint);
    if (status === "alive") this.#liveNamesByAddress.set(address, name);
    else if (this.#liveNamesByAddress.get(address) === name)
      this.#liveNamesByAddress.delete(address);
  }

  #notePeer(name: string): void {
    if (name === this.#options.serf.localMember.name) return;
    this.#hasMetOthers = true;
    this.#notify();
  }

  /** Every other end of the wait has been told at once, so this is the timeout. */
  #noteReady(): void {
    if (!this.#wasWaiting) return;
    const { config, log } = this.#options;
    const text = `Ready without a cluster after ${durationText(config.readyTimeoutMs)} (ready_timeout)`;
    log("WARN", `${text}: ${this.#reason()}`);
    this.#notify();
  }

  /** After a change that may have changed the reason, or ended the doubt. */
  #reevaluate(): void {
    const { config, serf } = this.#options;
    const hasTriedAll = [...this.#outcomes.values()].every((known) => known.size > 0);
    if (!serf.isReady && hasTriedAll && config.discover === "")
      serf.noteSeeds?.(this.#joinAddresses());
    if (this.#hasReachedNoPeer() !== this.#hadReachedNoPeer) this.#notify();
    else if (!this.#hasExchanged) this.#notifyKnowledge();
  }

  #notify(): void {
    this.#wasWaiting = !this.#options.serf.isReady;
    this.#hadReachedNoPeer = this.#hasReachedNoPeer();
    for (const listener of this.#listeners) listener();
    this.#notifyKnowledge();
  }

  /** A report comes while the member is still busy with a message. */
  #notifyKnowledge(): void {
    for (const listener of this.#knowledgeListeners) queueMicrotask(listener);
  }

  #hasReachedNoPeer(): boolean {
    if (this.#hasMetOthers || !this.#hasJoinTargets) return false;
    return !this.#options.serf.isReady || this.#expectsPeers();
  }

  #expectsPeers(): boolean {
    if (this.#missing.length > 0) return true;
    // A setting without outcomes is still at its first attempt.
    return [...this.#outcomes.values()].some(
      (known) => known.size === 0 || [...known.values()].some(({ kind }) => kind !== "only-itself"),
    );
  }

  #joinAddresses(): readonly AddressOutcome[] {
    const all = new Map([...this.#outcomes.values()].flatMap((known) => [...known]));
    const outcomes = [...all.values()];
    if (outcomes.every(hasAnswered)) return outcomes;
    // A member that was down at the last attempt may have joined by itself since.
    return outcomes.map((outcome) =>
      !hasAnswered(outcome) && this.#liveNamesByAddress.has(outcome.address)
        ? { ...outcome, kind: "joined", message: "" }
        : outcome,
    );
  }

  #reason(): string {
    if (this.#hasMetOthers || !this.#hasJoinTargets) return "";
    const facts = [
      ...this.#joinAddresses()
        .toSorted((a, b) => Number(hasAnswered(a)) - Number(hasAnswered(b)))
        .map(outcomeText),
      ...this.#missing.map(({ address }) => `${address} from the snapshot has not responded`),
    ];
    const moreCount = facts.length - NAMED_LIMIT;
    const named = [...facts.slice(0, NAMED_LIMIT), ...(moreCount > 0 ? [`${moreCount} more`] : [])];
    const why = named.length === 0 ? "" : ` (${named.join("; ")})`;
    return `the agent is configured to join a cluster, but has not found another member yet${why}`;
  }
}

/** `10.0.0.1:7946 does not answer`. */
export function outcomeText(outcome: AddressOutcome): string {
  return `${keyOf(outcome)} ${OUTCOME_DESCRIPTIONS[outcome.kind]}`;
}

function keyOf({ address, text }: AddressOutcome): string {
  return address === "" ? text : address;
}

function hasAnswered({ kind }: AddressOutcome): boolean {
  return kind === "joined" || kind === "only-itself";
}
