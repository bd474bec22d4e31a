/**
 * Keeps a catalogue current, and knows the state of its list. It does what needs a network or a clock:
 * it fetches documents, makes tries, follows the time, and tells the operator.
 *
 * Its **source** brings the news of members, and carries its questions. There are two: the own member
 * (`member-update-feed.ts` of `@x/serf`), and an agent's RPC port (`catalogue-replicator.ts` of `@x/agent`).
 *
 * Read `../reader/list-state.ts` first.
 */
import { TokenBucket } from "@x/swim/core/internal";
import type { Clock } from "@x/swim/node";
import {
  type AgentFacts,
  requestedHash,
  Catalogue,
  type CatalogueView,
  documentAnswer,
  explanationOf,
  type ListFacts,
  type ListState,
  type ListStatus,
  listStatus,
  type MemberNews,
  readDocumentTag,
  DEFAULT_READY_TIMEOUT_MS,
  RESTART_GRACE_MS,
  type TaggedMember,
} from "../internal.ts";
import { DeadlineTimer } from "./deadline-timer.ts";
import { catalogueWarnings } from "./catalogue-warnings.ts";
import { ConnectionTester, type TryConnection } from "./connection-tester.ts";
import { DocumentFetcher, type DocumentSource } from "./document-fetcher.ts";

/** How long a program waits at its start, in milliseconds: with the start itself, less than 10 s. */
export const START_WAIT_MS = 9_000;
/** So many instances take some tens of milliseconds. In between, the process answers. */
const SLICE_SIZE = 4_096;
/** Other members decide how many reasons for a warning there are. */
const WARNINGS_PER_SECOND = 20;
/** The facts at each start of the agent. */
const INITIAL_FACTS = { agent: undefined, hasDocuments: false, startMs: Infinity };

/** What a reader needs. @internal */
export interface ReaderOptions extends DocumentSource {
  readonly clock: Clock;
  /** `undefined` = failed members get traffic only while the reader sees nobody else. */
  readonly tryConnection: TryConnection | undefined;
  /** Called with texts for the operator. They may have any character. */
  readonly warn: (text: string) => void;
  /** How long it is not ready while its list is not complete. Default: a minute. */
  readonly waitMs?: number | undefined;
}

/** Which work a reader does for its catalogue. @internal */
export interface ReaderDuties {
  /** Otherwise the documents wait, or come with the news. */
  readonly fetches: boolean;
  /** Whether somebody reads the catalogue. Otherwise there are no tries and no warnings. */
  readonly isRead: boolean;
}

/** How far the reader has got whose catalogue this one copies. @internal */
export interface Original {
  readonly state: ListState;
  /** Whether a document is on its way that is not late. */
  readonly expectsDocument: boolean;
}

/** The catalogue of one source, and the state of its list. @internal */
export class CatalogueReader<Member extends TaggedMember> {
  /** For its owner. Change it through `update`, which also sets the timer. */
  readonly core: Catalogue<Member>;
  readonly #options: ReaderOptions;
  readonly #fetcher: DocumentFetcher<Member>;
  readonly #connectionTester: ConnectionTester<Member> | undefined;
  readonly #expiryTimer: DeadlineTimer;
  readonly #startWaitTimer: DeadlineTimer;
  readonly #warnAboutChanges: (services: Iterable<string>) => void;
  readonly #watchers = new Set<() => void>();
  readonly #unsubscribe: () => void;
  #duties: ReaderDuties;
  #facts: ListFacts;
  #upstream: Original | undefined;
  /** From the exchange on: the members whose documents the list still needs. */
  #membersAwaitingDocuments: Set<string> | undefined;
  /** The changed services whose warnings have not been logged yet. */
  #unreported: Set<string> | undefined;
  #isClosed = false;

  constructor(options: ReaderOptions, duties: ReaderDuties = { fetches: true, isRead: true }) {
    const { clock, tryConnection, warn, waitMs = DEFAULT_READY_TIMEOUT_MS } = options;
    const makesTries = tryConnection !== undefined;
    const core = new Catalogue<Member>({
      fetchesDocuments: true,
      makesTries,
      sliceSize: SLICE_SIZE,
    });
    const onProgress = (): void => this.lookAgain();
    const readers = { memberCount: () => core.members().length, random: Math.random };
    const warnings = new TokenBucket(WARNINGS_PER_SECOND);
    const warnRarely = (text: string): void => {
      if (warnings.take(clock.nowMs())) warn(text);
    };
    core.keepsMissing = true;
    this.core = core;
    this.#options = options;
    this.#duties = duties;
    this.#facts = { ...INITIAL_FACTS, hasMemory: false, waitMs };
    this.#warnAboutChanges = catalogueWarnings(core, { warn, warnRarely });
    this.#fetcher = new DocumentFetcher(core, {
      ...options,
      ...readers,
      warn: warnRarely,
      onProgress,
    });
    this.#connectionTester =
      tryConnection &&
      new ConnectionTester(core, { ...readers, clock, tryConnection, onFirstSuccess: onProgress });
    this.#expiryTimer = new DeadlineTimer(clock, () => {
      core.handleTimeout(clock.nowMs());
      this.lookAgain();
    });
    this.#startWaitTimer = new DeadlineTimer(clock, () => this.#endWait());
    this.#unsubscribe = core.subscribe(({ services }) => this.#handleChangedServices(services));
  }

  /** Always the same object. */
  get catalogue(): CatalogueView<Member> {
    return this.core;
  }

  get status(): ListStatus {
    return listStatus(this.#facts, this.#options.clock.nowMs());
  }

  get state(): ListState {
    return this.status.state;
  }

  /** As in `status`. */
  get isPending(): boolean {
    return this.status.isPending;
  }

  /** What the agent has said last. */
  get agent(): AgentFacts | undefined {
    return this.#facts.agent;
  }

  /** Explains why the list is incomplete and how to fix that. Empty if the list is complete. */
  get explanation(): string {
    const { reason } = this.status;
    return reason === undefined ? "" : explanationOf(reason, this.agent);
  }

  /** Whether a document is on its way that is not late. */
  get expectsDocument(): boolean {
    return this.#upstream?.expectsDocument ?? this.core.expectsDocument;
  }

  /** Whether work is under way that ends within seconds, whatever other members do. */
  get isBusy(): boolean {
    return (
      this.core.isBehind ||
      this.#connectionTester?.isWaiting === true ||
      (this.#duties.fetches && this.#fetcher.isQueryingLocalAgent)
    );
  }

  /** A catalogue that nobody reads fetches nothing, so its first reader may find the list unknown. */
  setDuties(duties: ReaderDuties): void {
    const { fetches, isRead } = this.#duties;
    if (duties.isRead && !isRead && this.core.awaited.size > 0) {
      this.#updateFacts({ hasDocuments: false, hasMemory: false });
      this.#membersAwaitingDocuments = undefined;
    }
    this.#duties = duties;
    if (duties.fetches !== fetches || duties.isRead !== isRead)
      this.#handleChangedServices(this.core.serviceNames());
  }

  /** Takes in news that says nothing about the agent, such as a part of its first list. */
  update(news: MemberNews<Member>): void {
    this.core.update(news, this.#options.clock.nowMs());
    this.lookAgain();
  }

  /** Takes in news, and what the agent says about itself at the same moment. */
  observe(news: MemberNews<Member>, agent: AgentFacts, original?: Original): void {
    this.core.update(news, this.#options.clock.nowMs());
    this.#updateFacts({
      agent: this.agent?.exchange === "done" ? { ...agent, exchange: "done" } : agent,
    });
    this.#upstream = original;
    this.lookAgain();
  }

  /** The catalogue has been given a complete list from before the agent's start. */
  noteMemory(): void {
    this.#updateFacts({ hasMemory: true });
  }

  /** The next news may come from a new process of the agent. What it lacks is missing. */
  noteRestart(): void {
    const nowMs = this.#options.clock.nowMs();
    this.core.noteRestart(nowMs, nowMs);
    this.core.keepsMissing = true;
    this.#updateFacts({ ...INITIAL_FACTS, hasMemory: this.state !== "unknown" });
    [this.#upstream, this.#membersAwaitingDocuments] = [undefined, undefined];
    this.#startWaitTimer.cancel();
  }

  /**
   * Answers a reader on the own member, which has started too late to ask a member that has failed.
   * For the own member's document it is silent: that answer shows that its checks still run.
   */
  answer(question: Uint8Array, byteLimit: number): Uint8Array | undefined {
    const hash = requestedHash(question);
    const own = this.core.member(this.core.self);
    if (hash === readDocumentTag(own?.tags ?? {})?.hash) return undefined;
    const bytes = this.core.documentBytes(hash);
    return documentAnswer(question, { hash, bytes }, byteLimit);
  }

  /** Resolves when only late documents are on their way and the first tries are over, or after `limitMs`. */
  async whenFetched(limitMs: number): Promise<void> {
    await this.until(() => !this.expectsDocument && !this.isBusy, limitMs);
  }

  /** The same, but it waits for late documents too. After `limitMs`, port tags stand in for them. */
  async whenAllFetched(limitMs: number): Promise<void> {
    if (await this.until(() => !this.core.isWaiting && !this.isBusy, limitMs)) return;
    for (const { hash, refusal } of this.core.missingDocuments()) {
      this.core.giveUpOn(hash, refusal, this.#options.clock.nowMs());
    }
  }

  /** Calls the listener whenever `state`, `expectsDocument` or `isBusy` may have changed. @returns what ends this. */
  watch(listener: () => void): () => void {
    this.#watchers.add(listener);
    return () => void this.#watchers.delete(listener);
  }

  /** @returns `true` when the condition holds or the reader is closed, and `false` after `limitMs`. */
  until(holds: () => boolean, limitMs: number): Promise<boolean> {
    if (this.#isClosed || holds()) return Promise.resolve(true);
    return new Promise((resolve) => {
      const end = (isInTime: boolean): void => {
        timer?.cancel();
        unwatch();
        resolve(isInTime);
      };
      const timer =
        limitMs < Infinity ? this.#options.clock.startTimer(() => end(false), limitMs) : undefined;
      const unwatch = this.watch(() => {
        if (this.#isClosed || holds()) end(true);
      });
    });
  }

  /** Brings the facts and the timers up to date, and calls those who watch. */
  lookAgain(): void {
    if (this.#isClosed) return;
    if (this.agent !== undefined) this.#gatherFacts();
    const warningsDueMs = this.#flushWarnings();
    this.#expiryTimer.set(Math.min(this.core.nextDeadlineMs(), warningsDueMs));
    for (const watcher of this.#watchers) watcher();
  }

  close(): void {
    this.#isClosed = true;
    this.#unsubscribe();
    this.#fetcher.close();
    this.#connectionTester?.close();
    this.#expiryTimer.cancel();
    this.#startWaitTimer.cancel();
    for (const watcher of this.#watchers) watcher();
  }

  #updateFacts(facts: Partial<ListFacts>): void {
    this.#facts = { ...this.#facts, ...facts };
  }

  #gatherFacts(): void {
    const { isRead } = this.#duties;
    if (this.status.reason === "no-documents" && this.#hasDocuments() && !this.isBusy)
      this.#updateFacts({ hasDocuments: true });
    const { state, reason } = this.status;
    if (state === "unknown" && (this.#upstream?.state ?? state) !== "unknown" && !this.isBusy)
      this.noteMemory();
    if (state === "complete") this.#startWaitTimer.cancel();
    else if (isRead && this.#facts.startMs === Infinity) {
      this.#updateFacts({ startMs: this.#options.clock.nowMs() });
      this.#startWaitTimer.set(this.#facts.startMs + this.#facts.waitMs);
    }
    // A missing member's successor may be in a document that is on its way. Unread, none ever comes.
    this.core.keepsMissing = state !== "complete" && (isRead || reason !== "no-documents");
  }

  /**
   * Until a restarted agent has rejoined, all remembered members are missing, which looks like a
   * partition. Warnings are therefore deferred for the duration of an ordinary restart.
   *
   * @returns when the deferred warnings are due; `Infinity` if no timer is needed.
   */
  #flushWarnings(): number {
    const services = this.#unreported;
    if (services === undefined) return Infinity;
    const { missing, inherited } = this.core;
    const dueMs = this.#facts.startMs + RESTART_GRACE_MS;
    const isRejoining = missing.size + inherited.size > 0 && this.state !== "complete";
    if (isRejoining && this.#options.clock.nowMs() < dueMs) return dueMs;
    this.#unreported = undefined;
    this.#warnAboutChanges(services);
    return Infinity;
  }

  #hasDocuments(): boolean {
    if (this.#upstream !== undefined) return this.#upstream.state === "complete";
    const { awaited } = this.core;
    this.#membersAwaitingDocuments ??= new Set(awaited);
    for (const name of this.#membersAwaitingDocuments) {
      if (awaited.has(name)) return false;
      this.#membersAwaitingDocuments.delete(name);
    }
    return true;
  }

  #endWait(): void {
    const { clock, warn } = this.#options;
    const endMs = this.#facts.startMs + this.#facts.waitMs;
    // A timer may ring a moment before its time.
    if (clock.nowMs() < endMs) return this.#startWaitTimer.set(endMs);
    this.lookAgain();
    const { state, explanation } = this;
    if (state === "complete") return;
    const result =
      state === "remembered"
        ? "Serving the remembered list"
        : "Its state is unknown, so empty results are returned as errors and template output is not updated";
    warn(`The service list is incomplete. ${result}. Cause: ${explanation}`);
  }

  #handleChangedServices(services: Iterable<string>): void {
    if (this.#isClosed) return;
    if (this.#duties.fetches) this.#fetcher.startDueFetches();
    if (this.#duties.isRead) {
      this.#connectionTester?.reconcile();
      this.#unreported ??= new Set();
      for (const name of services) this.#unreported.add(name);
    }
    this.lookAgain();
  }
}
