/**
 * One initial join attempt or polling round. A round ends only when all its lookups have ended, so
 * while a lookup is slow, it schedules retries of the seeds that have resolved.
 */
import { AttemptLookups, LOOKUP_GRACE_MS } from "./attempt-lookups.ts";
import type { RetryTiming } from "./join-backoff.ts";

/** After this delay, the seeds that have resolved no longer wait for a round's other lookups. */
const SLOW_LOOKUP_MS = 1_000;

interface SeedRoundOptions extends Pick<RetryTiming, "wait"> {
  /** Returns the current delay between retries. */
  readonly delayMs: () => number;
  /** Whether a seed that resolves now would have to wait for the round's other lookups. */
  readonly isBlocked: (round: SeedRound) => boolean;
  readonly onSlow: ((texts: readonly string[]) => void) | undefined;
  /** Contacts the seeds that have resolved. Never rejects. */
  readonly retry: (isFirst: boolean) => Promise<void>;
}

export class SeedRound {
  /** The lookups that produce the seed list, such as those of SRV names. */
  readonly sources: AttemptLookups;
  /** The lookups of the seeds in that list. */
  readonly hosts: AttemptLookups;
  readonly #options: SeedRoundOptions;
  readonly #retrying = new AbortController();
  #sleeping = new AbortController();
  #isSlow = false;

  constructor(options: SeedRoundOptions) {
    const retryEarly = (): void => {
      if (options.isBlocked(this)) this.#sleeping.abort();
    };
    this.sources = new AttemptLookups(options.wait, retryEarly);
    this.hosts = new AttemptLookups(options.wait, retryEarly);
    this.#options = options;
    void this.#retryIfSlow();
  }

  get isSlow(): boolean {
    return this.#isSlow;
  }

  get isStopped(): boolean {
    return this.#retrying.signal.aborted;
  }

  /** Waits briefly, so that lookups that finish at about the same time are handled together. */
  readonly grace = (): Promise<unknown> =>
    this.#options.wait(LOOKUP_GRACE_MS, this.#retrying.signal);

  stopRetries(): void {
    this.#retrying.abort();
    this.#sleeping.abort();
  }

  async #retryIfSlow(): Promise<void> {
    const { delayMs, isBlocked, onSlow, retry } = this.#options;
    if (!(await this.#sleep(SLOW_LOOKUP_MS))) return;
    const slow = [...this.sources.markSlow(), ...this.hosts.markSlow()];
    if (slow.length === 0) return;
    this.#isSlow = true;
    onSlow?.(slow);
    if (isBlocked(this)) await retry(true);
    while (await this.#sleep(delayMs())) {
      this.sources.expireFast();
      this.hosts.expireFast();
      await retry(false);
    }
  }

  /** Sleeps for `ms`, or until a slow lookup succeeds. Returns false if the retries have stopped. */
  async #sleep(ms: number): Promise<boolean> {
    await this.#options.wait(ms, this.#sleeping.signal);
    // If that lookup was the last, the round ends in the meantime and needs no retry.
    if (this.#sleeping.signal.aborted) await this.grace();
    if (this.isStopped) return false;
    this.#sleeping = new AbortController();
    return true;
  }
}
