/**
 * Fetches the documents that a catalogue misses, each from one of the living members that announce it.
 *
 * It never gives up on a document that nobody sends, but asks less and less often. If all its members
 * have failed, it asks the own agent once, whose gateway may have kept the document.
 */
import { TokenBucket } from "@x/swim";
import type { Clock } from "@x/swim/node";
import { encodeName } from "@x/swim/wire";
import type { Catalogue } from "../../services/catalogue.ts";
import type { MissingDocument } from "../../services/document-shelf.ts";
import type { TaggedMember } from "../../services/instance.ts";
import { Alarm } from "./alarm.ts";
import { type AskMember, fetchDocument } from "./fetch-document.ts";

/** How long a member has to answer, in milliseconds. */
const ANSWER_MS = 2_000;
/** The own agent answers at once, or never. */
const OWN_ANSWER_MS = 300;
/** How many documents are fetched at a time. */
const RUNNING_LIMIT = 32;
/** A query that is gossiped reaches every member, so there must be few. */
const GOSSIPED_PER_SECOND = 20;
const DIRECT_PER_SECOND = 200;
/** The pause after the first attempt that failed, in milliseconds. Each later one is twice as long. */
const FIRST_PAUSE_MS = 250;
const LONGEST_PAUSE_MS = 8_000;
/** One lost answer is no reason for a warning, or to fall back on port tags. */
const SILENCE_LIMIT = 2;

/** How documents are asked for. */
export interface DocumentSource {
  readonly ask: AskMember;
  /** Whether the reader's agent sends a query straight to the member that it names. */
  readonly isDirect: () => boolean;
}

/** What the fetcher needs. */
export interface DocumentFetcherOptions extends DocumentSource {
  readonly clock: Clock;
  readonly warn: (text: string) => void;
  /** `isWaiting` may have changed, also without a change of the catalogue. */
  readonly onAttemptEnd: () => void;
}

interface Attempts {
  failureCount: number;
  /** `Infinity` while one runs, and for a document that has arrived and cannot be used. */
  dueMs: number;
  hasWarned: boolean;
  hasAskedOwnAgent: boolean;
}

/** Asks members for the documents that a catalogue misses, at a limited rate. */
export class DocumentFetcher<Member extends TaggedMember> {
  readonly #catalogue: Catalogue<Member>;
  readonly #options: DocumentFetcherOptions;
  readonly #attempts = new WeakMap<MissingDocument, Attempts>();
  readonly #gossiped = new TokenBucket(GOSSIPED_PER_SECOND);
  readonly #direct = new TokenBucket(DIRECT_PER_SECOND);
  readonly #alarm: Alarm;
  #runningCount = 0;
  #isClosed = false;

  constructor(catalogue: Catalogue<Member>, options: DocumentFetcherOptions) {
    this.#catalogue = catalogue;
    this.#options = options;
    this.#alarm = new Alarm(options.clock, () => this.look());
  }

  /** Whether a document may still arrive. */
  get isWaiting(): boolean {
    for (const missing of this.#catalogue.missingDocuments()) {
      if (missing.refusal === undefined && this.#sourceOf(missing) !== undefined) return true;
    }
    return false;
  }

  /** Starts the attempts that are due. Call it after each change of the catalogue. */
  look(): void {
    if (this.#isClosed || this.#runningCount === RUNNING_LIMIT) return;
    const nowMs = this.#options.clock.nowMs();
    // New documents come first, so that members which never answer cannot delay them for long.
    const waiting = Array.from(this.#catalogue.missingDocuments(), (missing) => {
      return { missing, attempts: this.#attemptsOf(missing) };
    }).sort((left, right) => left.attempts.dueMs - right.attempts.dueMs || 0);
    for (const { missing, attempts } of waiting) {
      if (attempts.dueMs > nowMs) return this.#alarm.set(attempts.dueMs);
      if (this.#runningCount === RUNNING_LIMIT) return;
      const member = this.#sourceOf(missing);
      if (member !== undefined) void this.#attempt(missing, member, attempts);
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#alarm.cancel();
  }

  async #attempt(missing: MissingDocument, member: string, attempts: Attempts): Promise<void> {
    const { clock } = this.#options;
    const { hash } = missing;
    const isAnnouncer = missing.members.has(member);
    const [named = member] = isAnnouncer ? [member] : missing.members;
    const timeoutMs = isAnnouncer ? ANSWER_MS : OWN_ANSWER_MS;
    const warn = (fault: string): void => {
      if (attempts.hasWarned || this.#isClosed) return;
      attempts.hasWarned = true;
      this.#options.warn(`The services of the member ${JSON.stringify(named)} ${fault}`);
    };
    const warnOfRefusal = (refusal: string): void =>
      warn(`are read from its tags service.NAME, since its document is refused: ${refusal}`);
    attempts.dueMs = Number.POSITIVE_INFINITY;
    this.#runningCount += 1;
    let bytes: Uint8Array | undefined;
    try {
      bytes = await fetchDocument({ hash, member, timeoutMs }, this.#ask);
    } catch (error) {
      // Any other error is that of the reader's own agent or connection, which has its own report.
      if (error instanceof RangeError) {
        warnOfRefusal(error.message);
        this.#catalogue.giveUpOn(hash, error.message, clock.nowMs());
      }
    }
    this.#runningCount -= 1;
    attempts.hasAskedOwnAgent ||= !isAnnouncer;
    if (bytes === undefined && !isAnnouncer) {
      attempts.dueMs = 0;
      warn("may be incomplete: it has failed before its document could be fetched");
    } else if (bytes === undefined) {
      const pauseMs = Math.min(FIRST_PAUSE_MS * 2 ** attempts.failureCount, LONGEST_PAUSE_MS);
      attempts.failureCount += 1;
      attempts.dueMs = clock.nowMs() + pauseMs;
      if (attempts.failureCount >= SILENCE_LIMIT) {
        warn("may be incomplete: it does not send its document. Has `serf check` ended there?");
        this.#catalogue.giveUpOn(hash, undefined, clock.nowMs());
      }
    } else {
      const refusal = this.#catalogue.addDocument(hash, bytes, clock.nowMs());
      attempts.hasWarned = false;
      if (refusal !== undefined) warnOfRefusal(refusal);
    }
    this.look();
    this.#options.onAttemptEnd();
  }

  readonly #ask: Parameters<typeof fetchDocument>[1] = async (query, { isLater }) => {
    const { clock, isDirect, ask } = this.#options;
    const tokens = isDirect() && !isLater ? this.#direct : this.#gossiped;
    while (!this.#isClosed && !tokens.take(clock.nowMs())) {
      await new Promise<void>((resolve) => clock.startTimer(resolve, 1_000 / GOSSIPED_PER_SECOND));
    }
    return this.#isClosed ? undefined : ask(query);
  };

  /** A number of the reader's name, so that the readers of a common document ask different members. */
  #firstChoice(): number {
    return encodeName(this.#catalogue.self).reduce((sum, byte) => (sum * 31 + byte) % 1_000_003, 0);
  }

  #attemptsOf(missing: MissingDocument): Attempts {
    const attempts = this.#attempts.get(missing) ?? {
      failureCount: 0,
      dueMs: 0,
      hasWarned: false,
      hasAskedOwnAgent: false,
    };
    this.#attempts.set(missing, attempts);
    return attempts;
  }

  /** The member to ask next; `undefined` if there is none. */
  #sourceOf(missing: MissingDocument): string | undefined {
    const { failureCount, hasAskedOwnAgent } = this.#attemptsOf(missing);
    const having = (status: string): readonly string[] =>
      [...missing.members].filter((name) => this.#catalogue.member(name)?.status === status);
    const living = having("alive");
    if (living.length > 0) return living[(this.#firstChoice() + failureCount) % living.length];
    const { self } = this.#catalogue;
    return self === "" || hasAskedOwnAgent || having("failed").length === 0 ? undefined : self;
  }
}
