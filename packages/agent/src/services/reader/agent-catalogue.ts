/**
 * The catalogue of an agent's cluster, and the two rules for the moment when the agent starts. Every
 * view follows them, in the agent's process and over RPC.
 *
 * 1. **A restart forgets nothing.** The catalogue remembers the members that the agent's new list lacks.
 * 2. **Only a reader that knows says "none".** A list is complete when the agent has exchanged its
 *    state with another member, or has none to look for, and when the documents of the members that
 *    were alive then have arrived or been given up. Until then it is trusted only if it is remembered.
 */
import type { QueryEvent } from "@x/serf";
import { respondWithin } from "@x/serf/internal";
import {
  CatalogueDriver,
  type CatalogueDriverOptions,
  type DriverDuties,
} from "@x/serf/services/internal";
import {
  type Catalogue,
  type CatalogueView,
  DOCUMENT_QUERY,
  type MemberNews,
  type TaggedMember,
} from "@x/services/internal";
import { harmless } from "../../formats/harmless.ts";
import type { AgentKnowledge, AgentLink, Readiness } from "../../readiness.ts";

/** The default of `ready_timeout`. HashiCorp's agent gets as long to find another member. */
export const REJOIN_MS = 60_000;

const NO_LIST = "the agent has not listed its members yet";
const NO_EXCHANGE = "the agent has not exchanged its state with another member yet";
const EXCHANGE_ADVICE =
  "Let it join a member. If it is meant to be alone, take the others out of its retry_join, " +
  "start_join or discover, and run 'serf force-leave' for any that a snapshot remembers";
const ONLY_ITSELF = "the agent lists only itself, so it may have restarted and not joined yet";
const NO_DOCUMENTS = "the services of some members are still being fetched or tried";

/** What an agent says at one moment. @internal */
export interface AgentView<Member extends TaggedMember> extends MemberNews<Member> {
  readonly members?: readonly Member[];
  /** `undefined` for an agent whose settings are unknown. Its `members` must be complete. */
  readonly knowledge: (AgentKnowledge & Pick<Readiness, "suspects">) | undefined;
  /** Set if the agent has a catalogue of its own, of which this one is a copy. */
  readonly verdict?: ListVerdict | undefined;
}

/** How far a catalogue has got. */
export interface ListVerdict {
  readonly isComplete: boolean;
  readonly isTrusted: boolean;
  /** Whether every document that it waits for is late. */
  readonly isStalled: boolean;
}

/** Decides whether an agent's catalogue may say that something does not exist. @internal */
export class AgentCatalogue<Member extends TaggedMember> {
  readonly #options: CatalogueDriverOptions;
  readonly #driver: CatalogueDriver<Member>;
  readonly #waitMs: number;
  /** `undefined` until the agent's present process has sent its whole list. */
  #knowledge: (AgentKnowledge & { readonly lack: string | undefined }) | undefined;
  #verdict: ListVerdict | undefined;
  #toldVerdict = "";
  /** From the exchange on: the members whose documents the list still needs. */
  #needed: Set<string> | undefined;
  #isComplete = false;
  #isRemembered = false;
  #isRead = true;
  #timer: { cancel(): void } | undefined;
  #hasWaited = false;
  #starting: Promise<void> | undefined;
  readonly #listeners = new Set<() => void>();

  /** @param waitMs - how long it is not ready while its list is not complete. */
  constructor(options: CatalogueDriverOptions, waitMs: number = REJOIN_MS) {
    this.#options = { ...options, warn: (text) => options.warn(harmless(text)) };
    this.#driver = new CatalogueDriver(this.#options);
    this.#driver.core.keepsMissing = true;
    this.#driver.watch(() => this.#judge());
    this.#waitMs = waitMs;
  }

  get catalogue(): CatalogueView<Member> {
    return this.#driver.catalogue;
  }

  /** The catalogue with the calls that only read, and that no view needs. */
  get core(): Pick<Catalogue<Member>, "memoriesOf" | "shownDocument" | "isWaiting"> {
    return this.#driver.core;
  }

  /** Whether the list is complete or remembered, so that what it lacks does not exist. */
  get isTrusted(): boolean {
    return this.#isComplete || this.#isRemembered;
  }

  get verdict(): ListVerdict {
    return { isComplete: this.#isComplete, isTrusted: this.isTrusted, isStalled: this.#isStalled };
  }

  /** While a list that is not trusted is making progress: resolves when that is over. */
  get starting(): Promise<void> | undefined {
    if (this.isTrusted || this.#isSettled) return undefined;
    return (this.#starting ??= this.whenSettled(Infinity).finally(
      () => (this.#starting = undefined),
    ));
  }

  /** While the list will be complete within about a minute whatever others do: resolves then. */
  get completing(): Promise<void> | undefined {
    const isComing = (): boolean =>
      !this.#isComplete &&
      this.#knowledge !== undefined &&
      [undefined, ONLY_ITSELF].includes(this.#knowledge.lack);
    return isComing()
      ? this.#driver.until(() => !isComing(), Infinity).then(() => undefined)
      : undefined;
  }

  /** What holds as long as the agent answers. */
  get link(): AgentLink {
    if (this.#knowledge === undefined) {
      return {
        isReady: false,
        isAnswering: true,
        fault: NO_LIST,
        ...(!this.#isComplete && { incomplete: NO_LIST }),
      };
    }
    const { isReady, isInDoubt, reason, lack } = this.#knowledge;
    const why = this.#isComplete ? undefined : (lack ?? NO_DOCUMENTS);
    // An agent that is ready in spite of its doubt has done the waiting for all its readers.
    const hasWaited = this.#hasWaited || isInDoubt;
    // A reader that knows of no other members has no reason to expect any.
    const waits = why !== undefined && !hasWaited && (why !== ONLY_ITSELF || this.#isRemembered);
    const fault = isReady ? (waits ? why : "") : reason || "it has met no other member";
    const incomplete =
      why === undefined || why === NO_DOCUMENTS || why === ONLY_ITSELF
        ? why
        : `${why}. ${EXCHANGE_ADVICE}`;
    return {
      isReady: fault === "",
      isAnswering: true,
      fault,
      ...(isInDoubt && { doubt: reason }),
      ...(incomplete && { incomplete }),
    };
  }

  /** Calls the listener when `verdict` has changed. @returns a function that ends this. */
  subscribeVerdict(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /** A catalogue that nobody reads fetches nothing, so its first reader may find it incomplete. */
  setDuties(duties: DriverDuties): void {
    if (duties.isRead && !this.#isRead && this.#driver.core.awaited.size > 0) {
      [this.#isComplete, this.#isRemembered, this.#needed] = [false, false, undefined];
    }
    this.#isRead = duties.isRead;
    this.#driver.setDuties(duties);
  }

  /** Takes in a list from before the agent's start. */
  remember(news: MemberNews<Member>, { isWhole }: { readonly isWhole: boolean }): void {
    this.#driver.update(news);
    this.#isRemembered = isWhole;
  }

  /**
   * The next view may be that of a new process.
   *
   * @param lastHeardMs - when the agent has last answered. Default: now.
   */
  noteLoss(lastHeardMs: number = this.#options.clock.nowMs()): void {
    this.#driver.core.noteRestart(lastHeardMs, this.#options.clock.nowMs());
    this.#driver.core.keepsMissing = true;
    this.#isRemembered = this.isTrusted;
    [this.#knowledge, this.#verdict, this.#needed] = [undefined, undefined, undefined];
    [this.#isComplete, this.#hasWaited] = [false, false];
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  /** Takes in a part of a list that is not whole yet. */
  update(news: MemberNews<Member>): void {
    this.#driver.update(news);
  }

  /** @returns `link`. */
  observe(view: AgentView<Member>): AgentLink {
    const { knowledge, verdict, members = [] } = view;
    this.#driver.update({ ...view, suspects: knowledge?.suspects ?? [] });
    this.#verdict = verdict;
    if (knowledge === undefined) {
      const isAlone = members.length <= 1 && !this.#hasWaited && this.#needed === undefined;
      this.#knowledge = {
        isReady: true,
        isInDoubt: false,
        reason: "",
        lack: isAlone ? ONLY_ITSELF : undefined,
      };
    } else {
      const { hasExchanged = knowledge.isReady && !knowledge.isInDoubt, reason } = knowledge;
      this.#knowledge = { ...knowledge, lack: hasExchanged ? undefined : reason || NO_EXCHANGE };
    }
    this.#driver.lookAgain();
    return this.link;
  }

  /** Resolves when nothing is on its way that is not late, or after `waitMs`. */
  whenComplete(): Promise<void> {
    return this.whenSettled(this.#waitMs);
  }

  /** The same with a limit of its own. */
  async whenSettled(limitMs: number): Promise<void> {
    await this.#driver.until(() => this.#isSettled, limitMs);
  }

  /** Answers a query of the own member for a document of another one. */
  answer(query: QueryEvent): void {
    const { name, sourceNode, isDirect, payload } = query;
    if (name !== DOCUMENT_QUERY || sourceNode !== this.catalogue.self || isDirect !== true) return;
    respondWithin(query, sourceNode, (byteLimit) => this.#driver.answer(payload, byteLimit));
  }

  close(): void {
    this.#timer?.cancel();
    this.#driver.close();
  }

  get #isStalled(): boolean {
    return this.#verdict?.isStalled ?? !this.#driver.core.expectsDocument;
  }

  get #isSettled(): boolean {
    return this.#isStalled && !this.#driver.isBusy;
  }

  #judge(): void {
    const knowledge = this.#knowledge;
    if (knowledge === undefined) return;
    if (!this.#isComplete && knowledge.lack === undefined && this.#hasDocuments())
      this.#isComplete = !this.#driver.isBusy;
    if (this.#verdict?.isTrusted === true && !this.#driver.isBusy) this.#isRemembered = true;
    if (this.#isComplete) this.#timer?.cancel();
    else if (this.#isRead)
      this.#timer ??= this.#options.clock.startTimer(() => this.#endWait(), this.#waitMs);
    this.#driver.keepMissing(!this.#isComplete && (this.#isRead || knowledge.lack !== undefined));
    const told = JSON.stringify(this.verdict);
    if (told === this.#toldVerdict) return;
    this.#toldVerdict = told;
    for (const listener of this.#listeners) listener();
  }

  #hasDocuments(): boolean {
    if (this.#verdict !== undefined) return this.#verdict.isComplete;
    const { awaited } = this.#driver.core;
    this.#needed ??= new Set(awaited);
    for (const name of this.#needed) {
      if (awaited.has(name)) return false;
      this.#needed.delete(name);
    }
    return true;
  }

  #endWait(): void {
    this.#hasWaited = true;
    if (this.#knowledge?.lack === ONLY_ITSELF)
      this.#knowledge = { ...this.#knowledge, lack: undefined };
    this.#driver.lookAgain();
    const { incomplete } = this.link;
    const result = this.#isRemembered
      ? "The remembered list answers"
      : "Empty answers are errors, and files stay as they are";
    if (incomplete !== undefined)
      this.#options.warn(`The list of services is not complete. ${result}, since ${incomplete}`);
  }
}
