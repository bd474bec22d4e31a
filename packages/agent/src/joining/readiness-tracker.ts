/**
 * Tracks whether an agent is still waiting to join its cluster, and why.
 *
 * Readiness matters because a freshly started agent knows no other members, and a load balancer
 * that trusted its empty list would drop all its backends. The member decides when it is ready, and
 * signals that through `serf.ready`. This file passes the agent's join outcomes to the member, and
 * uses them to explain the wait.
 */
import type { Member, SerfReport } from "@x/serf";
import type { LocalSerf } from "@x/serf/node";
import type { SwimReport } from "@x/swim";
import { type AddressOutcome, endpointText } from "@x/swim/node";
import type { CompleteAgentConfig } from "../config/agent-config.ts";
import type { LogLevel } from "../log/log-level.ts";
import type { AgentKnowledge, Readiness } from "../readiness.ts";
import { durationText } from "@x/swim/formatting/internal";

/** The settings that provide addresses to join. */
export type JoinSetting = "start_join" | "retry_join" | "discover";

/** The number of most recent join outcomes that are kept per setting. */
export const OUTCOME_LIMIT = 256;
/** The maximum number of addresses listed in the readiness reason. */
const LISTED_ADDRESS_LIMIT = 3;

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

/** The parts of the agent that the tracker uses. */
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

/** Derives an agent's readiness from its join outcomes and membership changes. */
export class ReadinessTracker {
  readonly #options: ReadinessTrackerOptions;
  /** Join outcomes by setting and address. An entry that did not resolve is keyed by its text. */
  readonly #outcomes = new Map<JoinSetting, Map<string, AddressOutcome>>();
  readonly #suspects = new Set<string>();
  /**
   * The names of live members, keyed by address. This index avoids a scan of the member list each
   * time the readiness is read.
   */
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
    // With nobody to join, tell the member that there are no seeds, so that it becomes ready. It
    // could otherwise keep waiting because of a snapshot that lists only this member's former name.
    if (!this.#hasJoinTargets) serf.noteSeeds?.([]);
    // `serf.ready` rejects when the agent stops, which needs no handling here.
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

  /**
   * The part of the readiness that the service catalogue depends on. The cost of reading it does
   * not grow with the size of the cluster.
   */
  get knowledge(): AgentKnowledge {
    // An agent that expects no peers need not wait for a push/pull. That shortcut does not apply
    // with mDNS, because discovery never finishes and may still find a peer.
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

  /** Replaces a setting's outcomes after an attempt to join all of its addresses. */
  replaceOutcomes(setting: JoinSetting, outcomes: readonly AddressOutcome[]): void {
    if (outcomes.length === 0) this.#outcomes.delete(setting);
    else this.#outcomes.set(setting, new Map());
    this.addOutcomes(setting, outcomes);
  }

  /** Records an attempt to join some of a setting's addresses. */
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

  /**
   * Clears the recorded failures of addresses that responded to any join, including a manual join.
   */
  noteAnswers(outcomes: readonly AddressOutcome[]): void {
    for (const known of this.#outcomes.values()) {
      for (const { address, kind, message } of outcomes.filter(hasResponded)) {
        const earlier = known.get(address);
        if (earlier !== undefined) known.set(address, { ...earlier, kind, message });
      }
    }
    this.#reevaluate();
  }

  /**
   * Updates the live members and the suspects from a report. Reports are used instead of member
   * events because they arrive immediately, whereas events are delayed by coalescing.
   */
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

  /**
   * Called when the member becomes ready. If `#wasWaiting` is still set, the cause must be that
   * `ready_timeout` has expired, because every other cause clears that flag first. In that case, a
   * warning is logged.
   */
  #noteReady(): void {
    if (!this.#wasWaiting) return;
    const { config, log } = this.#options;
    const text = `Ready without a cluster after ${durationText(config.readyTimeoutMs)} (ready_timeout)`;
    log("WARN", `${text}: ${this.#reason()}`);
    this.#notify();
  }

  /**
   * Called after the join outcomes or the missing members change. Passes the outcomes to the
   * member, which may then become ready, and notifies the listeners.
   */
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

  /**
   * Calls the `knowledge` listeners in a microtask. Reports are emitted while the member is still
   * processing a message, and the listeners must not run in the middle of that.
   */
  #notifyKnowledge(): void {
    for (const listener of this.#knowledgeListeners) queueMicrotask(listener);
  }

  #hasReachedNoPeer(): boolean {
    if (this.#hasMetOthers || !this.#hasJoinTargets) return false;
    return !this.#options.serf.isReady || this.#expectsPeers();
  }

  #expectsPeers(): boolean {
    if (this.#missing.length > 0) return true;
    // A setting without outcomes has not finished its first join attempt, so it may still yield
    // peers.
    return [...this.#outcomes.values()].some(
      (known) => known.size === 0 || [...known.values()].some(({ kind }) => kind !== "only-itself"),
    );
  }

  #joinAddresses(): readonly AddressOutcome[] {
    const all = new Map([...this.#outcomes.values()].flatMap((known) => [...known]));
    const outcomes = [...all.values()];
    if (outcomes.every(hasResponded)) return outcomes;
    // If a live member has an address whose last join attempt failed, report that address as
    // joined. The member may have started later and joined the cluster on its own.
    return outcomes.map((outcome) =>
      !hasResponded(outcome) && this.#liveNamesByAddress.has(outcome.address)
        ? { ...outcome, kind: "joined", message: "" }
        : outcome,
    );
  }

  #reason(): string {
    if (this.#hasMetOthers || !this.#hasJoinTargets) return "";
    const problems = [
      ...this.#joinAddresses()
        .toSorted((a, b) => Number(hasResponded(a)) - Number(hasResponded(b)))
        .map(outcomeText),
      ...this.#missing.map(({ address }) => `${address} from the snapshot has not responded`),
    ];
    const moreCount = problems.length - LISTED_ADDRESS_LIMIT;
    const named = [
      ...problems.slice(0, LISTED_ADDRESS_LIMIT),
      ...(moreCount > 0 ? [`${moreCount} more`] : []),
    ];
    const detail = named.length === 0 ? "" : ` (${named.join("; ")})`;
    return `the agent is configured to join a cluster, but has not found another member yet${detail}`;
  }
}

/** Formats an outcome, for example as `10.0.0.1:7946 does not respond`. */
export function outcomeText(outcome: AddressOutcome): string {
  return `${keyOf(outcome)} ${OUTCOME_DESCRIPTIONS[outcome.kind]}`;
}

function keyOf({ address, text }: AddressOutcome): string {
  return address === "" ? text : address;
}

function hasResponded({ kind }: AddressOutcome): boolean {
  return kind === "joined" || kind === "only-itself";
}
