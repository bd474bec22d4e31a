/**
 * The I/O driver of a `Catalogue`. It fetches service documents, tests connections, runs timers,
 * logs warnings and tracks the list state.
 *
 * A source supplies membership updates and sends queries. The source is either the local member
 * (`member-update-feed.ts` in `@x/serf`) or an agent's RPC port (`catalogue-replicator.ts` in
 * `@x/agent`).
 *
 * Read `../catalogue/list-state.ts` first.
 */
import { TokenBucket } from "@x/support";
import { type Clock, DeadlineTimer } from "@x/support/node";
import {
  type AgentFacts,
  DEFAULT_READY_TIMEOUT_MS,
  explanationOf,
  type ListFacts,
  type ListState,
  listStatus,
  type ListStatus,
  RESTART_GRACE_MS,
} from "../catalogue/list-state.ts";
import { documentResponse, requestedHash } from "../announcement/document-query.ts";
import { Catalogue } from "../catalogue/catalogue.ts";
import type { CatalogueView, MemberUpdate } from "../catalogue/catalogue-view.ts";
import { readDocumentTag } from "../announcement/state-tags.ts";
import type { TaggedMember } from "../instance/instance.ts";
import { catalogueWarnings } from "./catalogue-warnings.ts";
import { ConnectionTester, type ConnectionTest } from "./connection-tester.ts";
import { DocumentFetcher, type DocumentSource } from "./document-fetcher.ts";
import { LookupHold } from "./lookup-hold.ts";

/** How long to wait for the catalogue at startup, chosen to keep total startup under 10 s. */
export const START_WAIT_MS = 9_000;
/**
 * The number of instances that the catalogue builds in one batch before it yields to the event
 * loop. A batch takes tens of milliseconds.
 */
const SLICE_SIZE = 4_096;
/**
 * The rate limit for warnings that remote members can trigger, which could otherwise flood the log.
 */
const WARNINGS_PER_SECOND = 20;
/**
 * The inputs to the list state that are reset whenever the agent starts, with their initial values.
 */
const INITIAL_LIST_INPUTS = { agent: undefined, hasDocuments: false, startMs: Infinity };

/** Options for `CatalogueDriver`. @internal */
export interface CatalogueDriverOptions extends DocumentSource {
  readonly clock: Clock;
  /**
   * Tests connections to instances on failed members. Without this function, those instances
   * receive traffic only while the local member is isolated.
   */
  readonly testConnection: ConnectionTest | undefined;
  /** Receives warnings for the operator. The messages are not escaped. */
  readonly warn: (text: string) => void;
  /** How many milliseconds to wait for a complete list before reporting ready. Default 60,000. */
  readonly waitMs?: number | undefined;
}

/** Selects the background work that a `CatalogueDriver` performs. @internal */
export interface BackgroundWork {
  /** Whether to fetch documents. If not, documents arrive only as part of the source's updates. */
  readonly fetches: boolean;
  /** Whether the catalogue has consumers. If not, connection tests and warnings are disabled. */
  readonly hasConsumers: boolean;
}

/**
 * The status of the upstream catalogue. A driver has an upstream catalogue if it replicates another
 * driver's catalogue, such as the agent's. @internal
 */
export interface UpstreamStatus {
  readonly state: ListState;
  /** Whether the catalogue is waiting for at least one service document that is not overdue. */
  readonly expectsDocument: boolean;
}

/**
 * Keeps a catalogue in sync with the local member or with an agent's RPC port, and tracks the list
 * state. @internal
 */
export class CatalogueDriver<Member extends TaggedMember> {
  /**
   * The underlying catalogue. Apply membership changes through `CatalogueDriver.update` rather than
   * directly, so that the driver reschedules its timers.
   */
  readonly core: Catalogue<Member>;
  /** The source starts this hold when its agent is rejoining. A complete list releases it. */
  readonly hold: LookupHold;
  readonly #options: CatalogueDriverOptions;
  readonly #fetcher: DocumentFetcher<Member>;
  readonly #connectionTester: ConnectionTester<Member> | undefined;
  readonly #expiryTimer: DeadlineTimer;
  readonly #startWaitTimer: DeadlineTimer;
  readonly #warnAboutChanges: (services: Iterable<string>) => void;
  readonly #watchers = new Set<() => void>();
  readonly #unsubscribe: () => void;
  #backgroundWork: BackgroundWork;
  #listInputs: ListFacts;
  #upstream: UpstreamStatus | undefined;
  /**
   * The members whose initial documents are still awaited. The set is filled when the first
   * push/pull completes, and only shrinks after that. The list is not complete until this set is
   * empty.
   */
  #membersAwaitingDocuments: Set<string> | undefined;
  /** The changed services whose warnings have not been logged yet. */
  #unreported: Set<string> | undefined;
  #isClosed = false;

  constructor(
    options: CatalogueDriverOptions,
    backgroundWork: BackgroundWork = { fetches: true, hasConsumers: true },
  ) {
    const { clock, testConnection, warn, waitMs = DEFAULT_READY_TIMEOUT_MS } = options;
    const makesTries = testConnection !== undefined;
    const core = new Catalogue<Member>({
      fetchesDocuments: true,
      makesTries,
      sliceSize: SLICE_SIZE,
    });
    const onProgress = (): void => this.reevaluate();
    const consumers = { memberCount: () => core.memberCount, random: Math.random };
    const warnings = new TokenBucket(WARNINGS_PER_SECOND);
    const warnRateLimited = (text: string): void => {
      if (warnings.take(clock.nowMs())) warn(text);
    };
    core.keepsMissing = true;
    this.core = core;
    this.hold = new LookupHold(clock, () => this.#notifyWatchers());
    this.#options = options;
    this.#backgroundWork = backgroundWork;
    this.#listInputs = { ...INITIAL_LIST_INPUTS, hasMemory: false, waitMs };
    this.#warnAboutChanges = catalogueWarnings(core, { warn, warnRateLimited });
    this.#fetcher = new DocumentFetcher(core, {
      ...options,
      ...consumers,
      isEnabled: () => this.#backgroundWork.fetches,
      warn: warnRateLimited,
      onProgress,
    });
    this.#connectionTester =
      testConnection &&
      new ConnectionTester(core, {
        ...consumers,
        clock,
        testConnection,
        onFirstSuccess: onProgress,
      });
    this.#expiryTimer = new DeadlineTimer(clock, () => {
      core.handleTimeout(clock.nowMs());
      this.reevaluate();
    });
    this.#startWaitTimer = new DeadlineTimer(clock, () => this.#endWait());
    this.#unsubscribe = core.subscribe(({ services }) => this.#handleChangedServices(services));
  }

  /** A read-only view of the catalogue. Its identity never changes. */
  get catalogue(): CatalogueView<Member> {
    return this.core;
  }

  get status(): ListStatus {
    return listStatus(this.#listInputs, this.#options.clock.nowMs());
  }

  get state(): ListState {
    return this.status.state;
  }

  /** Whether the list is likely to become more complete within a minute. */
  get isPending(): boolean {
    return this.status.isPending;
  }

  /** The agent's most recently reported status. */
  get agent(): AgentFacts | undefined {
    return this.#listInputs.agent;
  }

  /** Explains why the list is incomplete and how to fix that. Empty if the list is complete. */
  get explanation(): string {
    const { reason } = this.status;
    return reason === undefined ? "" : explanationOf(reason, this.agent);
  }

  /** Whether the catalogue is waiting for at least one service document that is not overdue. */
  get expectsDocument(): boolean {
    return this.#upstream?.expectsDocument ?? this.core.expectsDocument;
  }

  /**
   * Whether another member's service document is awaited. The local member is not part of a
   * remembered list, so its own document has no bearing on whether that list can be trusted.
   */
  get lacksPeerDocument(): boolean {
    const { awaited, self } = this.core;
    return awaited.size > (awaited.has(self) ? 1 : 0);
  }

  /**
   * Whether the driver is still building instances, running first connection tests, or asking the
   * local agent for a cached document. This work finishes within seconds even if no peer responds.
   */
  get isBusy(): boolean {
    return (
      this.core.isBehind ||
      this.#connectionTester?.isWaiting === true ||
      (this.#backgroundWork.fetches && this.#fetcher.isQueryingLocalAgent)
    );
  }

  /**
   * Enables or disables background work. A catalogue without consumers fetches no documents. When
   * its first consumer arrives, the list state may therefore revert to `unknown` until the
   * documents have been fetched.
   */
  setBackgroundWork(backgroundWork: BackgroundWork): void {
    const { fetches, hasConsumers } = this.#backgroundWork;
    if (backgroundWork.hasConsumers && !hasConsumers && this.core.awaited.size > 0) {
      const hasMemory = this.#listInputs.hasMemory && !this.lacksPeerDocument;
      this.#updateListInputs({ hasDocuments: false, hasMemory });
      this.#membersAwaitingDocuments = undefined;
    }
    this.#backgroundWork = backgroundWork;
    if (backgroundWork.fetches !== fetches || backgroundWork.hasConsumers !== hasConsumers)
      this.#handleChangedServices(this.core.serviceNames());
  }

  /**
   * Applies a membership update that does not come with the agent's status, such as one chunk of
   * the initial member list.
   */
  update(membership: MemberUpdate<Member>): void {
    this.core.update(membership, this.#options.clock.nowMs());
    this.reevaluate();
  }

  /** Applies a membership update together with the agent's status at the same moment. */
  observe(membership: MemberUpdate<Member>, agent: AgentFacts, upstream?: UpstreamStatus): void {
    this.core.update(membership, this.#options.clock.nowMs());
    this.#updateListInputs({
      agent: this.agent?.exchange === "done" ? { ...agent, exchange: "done" } : agent,
    });
    this.#upstream = upstream;
    this.reevaluate();
  }

  /** Records that the catalogue holds a complete list from before the agent started. */
  noteRestoredList(): void {
    this.#updateListInputs({ hasMemory: true });
  }

  /**
   * Signals that the agent may have restarted. Members that are absent from the agent's next full
   * member list are marked as missing instead of being removed.
   */
  noteRestart(): void {
    const nowMs = this.#options.clock.nowMs();
    this.core.noteRestart(nowMs);
    this.core.keepsMissing = true;
    this.#updateListInputs({ ...INITIAL_LIST_INPUTS, hasMemory: this.state !== "unknown" });
    [this.#upstream, this.#membersAwaitingDocuments] = [undefined, undefined];
    this.#startWaitTimer.cancel();
  }

  /**
   * Responds to a request for a service document with a cached copy. If a consumer on the same
   * agent starts after a member has failed, it can no longer fetch that member's document from the
   * member.
   *
   * The local member's own document is never served from the cache. Consumers take a response with
   * that document as proof that the member's health checks are still running, and a cached copy
   * would be false proof.
   */
  responseTo(request: Uint8Array, byteLimit: number): Uint8Array | undefined {
    const hash = requestedHash(request);
    const own = this.core.member(this.core.self);
    if (hash === readDocumentTag(own?.tags ?? {})?.hash) return undefined;
    const bytes = this.core.documentBytes(hash);
    return documentResponse(request, { hash, bytes }, byteLimit);
  }

  /**
   * Waits up to `limitMs` for the end of the hold, pending documents and initial connection tests.
   * Overdue documents are not waited for.
   */
  async whenFetched(limitMs: number): Promise<void> {
    await this.until(() => !this.hold.released && !this.expectsDocument && !this.isBusy, limitMs);
  }

  /**
   * Like `whenFetched`, but also waits for overdue documents. After `limitMs`, members whose
   * documents are still missing fall back to their port tags.
   */
  async whenAllFetched(limitMs: number): Promise<void> {
    if (await this.until(() => !this.core.isWaiting && !this.isBusy, limitMs)) return;
    for (const { hash, refusal } of this.core.missingDocuments()) {
      this.core.giveUpOn(hash, refusal, this.#options.clock.nowMs());
    }
  }

  /**
   * Calls the listener whenever `state`, `hold`, `expectsDocument` or `isBusy` may have changed.
   *
   * @returns a function that removes the listener.
   */
  watch(listener: () => void): () => void {
    this.#watchers.add(listener);
    return () => void this.#watchers.delete(listener);
  }

  /**
   * Waits for a condition.
   *
   * @returns `true` once the condition holds or the driver closes, or `false` after `limitMs`.
   */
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

  /** Re-evaluates the list state, reschedules the timers and notifies the watchers. */
  reevaluate(): void {
    if (this.#isClosed) return;
    if (this.agent !== undefined) this.#refreshListInputs();
    const warningsDueMs = this.#flushWarnings();
    this.#expiryTimer.set(Math.min(this.core.nextDeadlineMs(), warningsDueMs));
    if (this.state === "complete") this.hold.release();
    this.#notifyWatchers();
  }

  close(): void {
    this.#isClosed = true;
    this.#unsubscribe();
    this.#fetcher.close();
    this.#connectionTester?.close();
    this.#expiryTimer.cancel();
    this.#startWaitTimer.cancel();
    this.hold.close();
    this.#notifyWatchers();
  }

  #notifyWatchers(): void {
    for (const watcher of this.#watchers) watcher();
  }

  #updateListInputs(inputs: Partial<ListFacts>): void {
    this.#listInputs = { ...this.#listInputs, ...inputs };
  }

  #refreshListInputs(): void {
    const { hasConsumers } = this.#backgroundWork;
    if (this.status.reason === "no-documents" && this.#hasDocuments() && !this.isBusy)
      this.#updateListInputs({ hasDocuments: true });
    const { state, reason } = this.status;
    if (state === "unknown" && (this.#upstream?.state ?? state) !== "unknown" && !this.isBusy)
      this.noteRestoredList();
    if (state === "complete") this.#startWaitTimer.cancel();
    else if (hasConsumers && this.#listInputs.startMs === Infinity) {
      this.#updateListInputs({ startMs: this.#options.clock.nowMs() });
      this.#startWaitTimer.set(this.#listInputs.startMs + this.#listInputs.waitMs);
    }
    // Retain missing members until the list is complete, because their instances may be needed as a
    // fallback until newer documents arrive. A catalogue without consumers never fetches documents,
    // so it stops retaining the members once documents are all that the list lacks.
    this.core.keepsMissing = state !== "complete" && (hasConsumers || reason !== "no-documents");
  }

  /**
   * Logs the pending warnings about changed services, unless the agent is still rejoining after a
   * restart. During that time, every remembered member is missing, which would cause a false
   * warning about a partition. The warnings are therefore deferred by up to `RESTART_GRACE_MS`.
   *
   * @returns when the deferred warnings are due, or `Infinity` if no timer is needed.
   */
  #flushWarnings(): number {
    const services = this.#unreported;
    if (services === undefined) return Infinity;
    const { missing, inherited } = this.core;
    const dueMs = this.#listInputs.startMs + RESTART_GRACE_MS;
    const isRejoining = missing.size + inherited.size > 0 && this.state !== "complete";
    if (isRejoining && this.#options.clock.nowMs() < dueMs) return dueMs;
    this.#unreported = undefined;
    this.#warnAboutChanges(services);
    return Infinity;
  }

  #hasDocuments(): boolean {
    if (this.#upstream !== undefined) return this.#upstream.state === "complete";
    const { awaited, self } = this.core;
    this.#membersAwaitingDocuments ??= new Set(awaited);
    // Only a consumer needs the local member's instances, because they are never saved.
    if (!this.#backgroundWork.hasConsumers) this.#membersAwaitingDocuments.delete(self);
    for (const name of this.#membersAwaitingDocuments) {
      if (awaited.has(name)) return false;
      this.#membersAwaitingDocuments.delete(name);
    }
    return true;
  }

  #endWait(): void {
    const { clock, warn } = this.#options;
    const endMs = this.#listInputs.startMs + this.#listInputs.waitMs;
    // Timers can fire slightly early.
    if (clock.nowMs() < endMs) return this.#startWaitTimer.set(endMs);
    this.reevaluate();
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
    this.#fetcher.startDueFetches();
    if (this.#backgroundWork.hasConsumers) {
      this.#connectionTester?.reconcile();
      this.#unreported ??= new Set();
      for (const name of services) this.#unreported.add(name);
    }
    this.reevaluate();
  }
}
