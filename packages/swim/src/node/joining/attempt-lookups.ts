/**
 * The lookups of one join attempt or polling round. The attempt waits for all of them. If some are
 * slow, the poller retries the other seeds in the meantime, and those retries share the attempt's
 * lookups (single-flight), so that a slow lookup is never started twice.
 */
import { SwimError } from "../../errors.ts";
import type { RetryTiming } from "./join-backoff.ts";

/** Runs the lookup of one seed, unless a result for the same `text` can be shared. */
export type LookUp = <Result>(text: string, start: () => Promise<Result>) => Promise<Result>;

/** How long seeds that have resolved wait for the lookups that started together with them. */
export const LOOKUP_GRACE_MS = 250;

interface Lookup {
  readonly result: Promise<unknown>;
  isPending: boolean;
  /** Whether a retry has gone ahead without the result. */
  isSlow: boolean;
}

export class AttemptLookups {
  readonly #lookups = new Map<string, Lookup>();
  readonly #wait: RetryTiming["wait"];

  constructor(wait: RetryTiming["wait"]) {
    this.#wait = wait;
  }

  /** Returns the seeds that are still being looked up, and marks their lookups as slow. */
  markSlow(): readonly string[] {
    const pending = [...this.#lookups].filter(([, { isPending }]) => isPending);
    for (const [, lookup] of pending) lookup.isSlow = true;
    return pending.map(([text]) => text);
  }

  /** Discards the results of the fast lookups, which each retry repeats. */
  expireFast(): void {
    for (const [text, { isPending, isSlow }] of this.#lookups) {
      if (!isPending && !isSlow) this.#lookups.delete(text);
    }
  }

  /** Waits for the result, however long it takes. */
  readonly complete: LookUp = (text, start) =>
    this.#share(text, start).result as ReturnType<typeof start>;

  /** Rejects with `unresolved-address` instead of waiting for a slow lookup. */
  readonly unlessSlow: LookUp = async (text, start) => {
    const lookup = this.#share(text, start);
    if (lookup.isPending && !lookup.isSlow) {
      const grace = new AbortController();
      const expired = this.#wait(LOOKUP_GRACE_MS, grace.signal);
      await Promise.race([lookup.result, expired]).finally(() => grace.abort());
    }
    if (!lookup.isPending) return lookup.result as ReturnType<typeof start>;
    lookup.isSlow = true;
    throw new SwimError("unresolved-address", "the lookup has not finished yet");
  };

  #share(text: string, start: () => Promise<unknown>): Lookup {
    const lookup: Lookup = this.#lookups.get(text) ?? {
      result: start().finally(() => (lookup.isPending = false)),
      isPending: true,
      isSlow: false,
    };
    this.#lookups.set(text, lookup);
    return lookup;
  }
}
