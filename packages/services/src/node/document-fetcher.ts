/**
 * Fetches the documents that a catalogue misses, each from one of the living members that announce it.
 *
 * A member is asked for one document at a time, so a slow one delays nobody else. All readers hear of a new document
 * together, so each waits a little before it asks. The fetcher never gives up on a document that
 * nobody sends, but asks less and less often. If all its members have failed, it asks the own agent once, whose
 * gateway may have kept the document.
 */
import { clusterJitterMs, TokenBucket } from "@x/swim/core/internal";
import type { Clock } from "@x/swim/node";
import { encodeName } from "@x/swim/wire/internal";
import type { Catalogue, MissingDocument, TaggedMember } from "../internal.ts";
import { DeadlineTimer } from "./deadline-timer.ts";
import { type AskMember, type DocumentFetch, fetchDocumentPages } from "./fetch-document-pages.ts";

/** How long a member has to answer, in milliseconds. */
const RESPONSE_TIMEOUT_MS = 2_000;
/** The own agent answers at once, or never. */
const LOCAL_RESPONSE_TIMEOUT_MS = 300;
/** How many documents are fetched at a time. */
const CONCURRENCY_LIMIT = 32;
/** A query that is gossiped reaches every member, so there must be few. */
const GOSSIPED_PER_SECOND = 20;
const DIRECT_PER_SECOND = 200;
/** The pause after the first attempt that failed, in milliseconds. Each later one is twice as long. */
const INITIAL_BACKOFF_MS = 250;
const MAX_BACKOFF_MS = 8_000;
/** After a document that has arrived and cannot be used. There may be room for it later. */
const REJECTED_BACKOFF_MS = 60_000;
/** One lost answer is no reason for a warning. */
const TIMEOUT_WARNING_THRESHOLD = 2;

/** After a silence, every other attempt asks for short pages through relays: a long answer needs a direct path. */
const THROUGH_RELAYS = { relayFactor: 2, staysDirect: true };

/** How documents are asked for. */
export interface DocumentSource {
  readonly ask: AskMember;
  /** Whether the reader's agent sends a query straight to the member that it names. */
  readonly isDirect: () => boolean;
}

/** What the fetcher needs. */
export interface DocumentFetcherOptions extends DocumentSource {
  readonly clock: Clock;
  /** How many members there are. Each may be a reader. */
  readonly memberCount: () => number;
  /** Uniform in [0, 1). */
  readonly random: () => number;
  readonly warn: (text: string) => void;
  /** `isAskingOwnAgent` or the catalogue's deadline may have changed, also without a change of its lists. */
  readonly onProgress: () => void;
}

interface RetryState {
  failureCount: number;
  /** `Infinity` while one runs. */
  dueMs: number;
  hasWarned: boolean;
  hasQueriedLocalAgent: boolean;
}

/** Asks members for the documents that a catalogue misses, at a limited rate. */
export class DocumentFetcher<Member extends TaggedMember> {
  readonly #catalogue: Catalogue<Member>;
  readonly #options: DocumentFetcherOptions;
  readonly #attempts = new WeakMap<MissingDocument, RetryState>();
  readonly #gossiped = new TokenBucket(GOSSIPED_PER_SECOND);
  readonly #direct = new TokenBucket(DIRECT_PER_SECOND);
  readonly #timer: DeadlineTimer;
  /** The members that are being asked for their own documents. */
  readonly #busy = new Set<string>();
  #runningCount = 0;
  #isClosed = false;

  constructor(catalogue: Catalogue<Member>, options: DocumentFetcherOptions) {
    this.#catalogue = catalogue;
    this.#options = options;
    this.#timer = new DeadlineTimer(options.clock, () => this.startDueFetches());
  }

  /** Whether the own agent may still send the document of a failed member. */
  get isQueryingLocalAgent(): boolean {
    for (const missing of this.#catalogue.missingDocuments()) {
      if (this.#shouldQueryLocalAgent(missing)) return true;
    }
    return false;
  }

  /** Starts the attempts that are due. Call it after each change of the catalogue. */
  startDueFetches(): void {
    if (this.#isClosed) return;
    const nowMs = this.#options.clock.nowMs();
    let nextMs = Number.POSITIVE_INFINITY;
    // New documents come first, so that members which never answer cannot delay them for long.
    for (const wantsNew of [true, false]) {
      for (const missing of this.#catalogue.missingDocuments()) {
        if (this.#runningCount === CONCURRENCY_LIMIT) return;
        const attempts = this.#attemptsOf(missing);
        if (wantsNew !== (attempts.failureCount === 0)) continue;
        if (attempts.dueMs > nowMs) nextMs = Math.min(nextMs, attempts.dueMs);
        const member = attempts.dueMs > nowMs ? undefined : this.#sourceOf(missing);
        if (member !== undefined) void this.#attempt(missing, member, attempts);
      }
    }
    this.#timer.set(nextMs);
  }

  close(): void {
    this.#isClosed = true;
    this.#timer.cancel();
  }

  async #attempt(missing: MissingDocument, member: string, attempts: RetryState): Promise<void> {
    const { clock } = this.#options;
    const { hash } = missing;
    const isAnnouncer = missing.members.has(member);
    const [named = member] = isAnnouncer ? [member] : missing.members;
    attempts.dueMs = Number.POSITIVE_INFINITY;
    this.#runningCount += 1;
    if (isAnnouncer) this.#busy.add(member);
    const { bytes, refusal: wrongAnswer } = await this.#fetch(missing, member);
    this.#runningCount -= 1;
    if (isAnnouncer) this.#busy.delete(member);
    if (this.#isClosed) return;
    // The catalogue calls `look` for what it changes, so the next attempt is planned first.
    attempts.hasQueriedLocalAgent ||= !isAnnouncer;
    if (isAnnouncer) attempts.failureCount += 1;
    const pauseMs = Math.min(INITIAL_BACKOFF_MS * 2 ** (attempts.failureCount - 1), MAX_BACKOFF_MS);
    attempts.dueMs = clock.nowMs() + (bytes ? REJECTED_BACKOFF_MS : isAnnouncer ? pauseMs : 0);
    if (isAnnouncer) attempts.dueMs += this.#jitterMs(missing);
    if (wrongAnswer !== undefined) this.#catalogue.giveUpOn(hash, wrongAnswer, clock.nowMs());
    else if (bytes === undefined) this.#catalogue.noteSilence(hash, clock.nowMs());
    const refusal = bytes ? this.#catalogue.addDocument(hash, bytes, clock.nowMs()) : wrongAnswer;
    const warn = (why: string): void => {
      if (attempts.hasWarned) return;
      attempts.hasWarned = true;
      this.#options.warn(
        `The services of the member ${JSON.stringify(named)} may be incomplete: ${why}`,
      );
    };
    if (refusal !== undefined) warn(`its service document was rejected: ${refusal}`);
    else if (bytes === undefined && !isAnnouncer)
      warn("it failed before its service document could be fetched");
    else if (bytes === undefined && attempts.failureCount >= TIMEOUT_WARNING_THRESHOLD) {
      warn(
        "it has not sent its service document. It may be down or unreachable. If it runs HashiCorp Serf, check that `serf check` is still running there",
      );
    }
    this.startDueFetches();
    this.#options.onProgress();
  }

  /** Never rejects. @returns the verified bytes, or why the answer is refused, or neither. */
  async #fetch(
    missing: MissingDocument,
    member: string,
  ): Promise<{ bytes?: Uint8Array | undefined; refusal?: string }> {
    const { clock, isDirect, onProgress } = this.#options;
    const { hash, members } = missing;
    const usesRelays = members.has(member) && this.#attemptsOf(missing).failureCount % 2 === 1;
    const ask: DocumentFetch["ask"] = async (page, { isLater }) => {
      const query = usesRelays ? { ...page, ...THROUGH_RELAYS } : page;
      const tokens = isDirect() && !isLater && !usesRelays ? this.#direct : this.#gossiped;
      const isWanted = (): boolean => !this.#isClosed && members.size > 0;
      while (isWanted() && !tokens.take(clock.nowMs())) {
        await new Promise<void>((resolve) =>
          clock.startTimer(resolve, 1_000 / GOSSIPED_PER_SECOND),
        );
      }
      const answers = isWanted() ? await this.#options.ask(query) : undefined;
      if (answers !== undefined && !isLater && members.has(member) && !this.#isClosed) {
        this.#catalogue.noteQuestion(hash, clock.nowMs());
        onProgress();
      }
      return answers;
    };
    try {
      const timeoutMs = members.has(member) ? RESPONSE_TIMEOUT_MS : LOCAL_RESPONSE_TIMEOUT_MS;
      return { bytes: await fetchDocumentPages({ hash, member, timeoutMs, clock, ask }) };
    } catch (error) {
      // Any other error is that of the reader's own agent or connection, which has its own report.
      return error instanceof RangeError ? { refusal: error.message } : {};
    }
  }

  /** A number of the reader's name, so that the readers of a common document ask different members. */
  #firstChoice(): number {
    return encodeName(this.#catalogue.self).reduce((sum, byte) => (sum * 31 + byte) % 1_000_003, 0);
  }

  #attemptsOf(missing: MissingDocument): RetryState {
    const known = this.#attempts.get(missing);
    if (known !== undefined) return known;
    const waitMs = this.#jitterMs(missing);
    const attempts = {
      failureCount: 0,
      dueMs: waitMs > 0 ? this.#options.clock.nowMs() + waitMs : 0,
      hasWarned: false,
      hasQueriedLocalAgent: false,
    };
    this.#attempts.set(missing, attempts);
    return attempts;
  }

  /** The members that announce a document share its readers. The own agent has few. */
  #jitterMs({ members }: MissingDocument): number {
    const { memberCount, random } = this.#options;
    if (members.has(this.#catalogue.self)) return 0;
    return clusterJitterMs(memberCount() / Math.max(1, members.size), random);
  }

  /** The member to ask now; `undefined` if there is none. */
  #sourceOf(missing: MissingDocument): string | undefined {
    if (this.#shouldQueryLocalAgent(missing)) return this.#catalogue.self;
    const free = [...missing.members].filter(
      (name) => this.#statusOf(name) === "alive" && !this.#busy.has(name),
    );
    return free[(this.#firstChoice() + this.#attemptsOf(missing).failureCount) % free.length];
  }

  #shouldQueryLocalAgent(missing: MissingDocument): boolean {
    if (this.#catalogue.self === "" || this.#attemptsOf(missing).hasQueriedLocalAgent) return false;
    for (const name of missing.members) if (this.#statusOf(name) === "alive") return false;
    return [...missing.members].some((name) => this.#statusOf(name) === "failed");
  }

  #statusOf(name: string): string | undefined {
    return this.#catalogue.member(name)?.status;
  }
}
