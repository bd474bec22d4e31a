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
  /** The previous result of each lookup that is being repeated. */
  readonly #stale = new Map<string, Promise<unknown>>();
  readonly #wait: RetryTiming["wait"];
  readonly #onLateResult: () => void;

  /** @param onLateResult - called when a slow lookup has succeeded. */
  constructor(wait: RetryTiming["wait"], onLateResult: () => void) {
    this.#wait = wait;
    this.#onLateResult = onLateResult;
  }

  /** The seeds that are still being looked up. */
  get pending(): readonly string[] {
    return [...this.#lookups].filter(([, { isPending }]) => isPending).map(([text]) => text);
  }

  /** Marks the pending lookups as slow, and returns their seeds. */
  markSlow(): readonly string[] {
    for (const lookup of this.#lookups.values()) lookup.isSlow ||= lookup.isPending;
    return this.pending;
  }

  /** Expires the results of the fast lookups, which each retry repeats. */
  expireFast(): void {
    for (const [text, { isPending, isSlow, result }] of this.#lookups) {
      if (isPending || isSlow) continue;
      this.#lookups.delete(text);
      this.#stale.set(text, result);
    }
  }

  /** Waits for the result, however long it takes. */
  readonly complete: LookUp = (text, start) =>
    this.#share(text, start).result as ReturnType<typeof start>;

  /** Does not wait for a slow lookup. Uses its previous result, or rejects if there is none. */
  readonly unlessSlow: LookUp = async (text, start) => {
    const lookup = this.#share(text, start);
    if (lookup.isPending && !lookup.isSlow) {
      const grace = new AbortController();
      const expired = this.#wait(LOOKUP_GRACE_MS, grace.signal);
      await Promise.race([lookup.result, expired]).finally(() => grace.abort());
    }
    lookup.isSlow ||= lookup.isPending;
    const result = lookup.isPending ? this.#stale.get(text) : lookup.result;
    if (result !== undefined) return result as ReturnType<typeof start>;
    throw new SwimError("unresolved-address", "the lookup has not finished yet");
  };

  #share(text: string, start: () => Promise<unknown>): Lookup {
    const lookup: Lookup = this.#lookups.get(text) ?? {
      result: start()
        .finally(() => (lookup.isPending = false))
        .then((result) => {
          if (lookup.isSlow) this.#onLateResult();
          return result;
        }),
      isPending: true,
      isSlow: false,
    };
    this.#lookups.set(text, lookup);
    return lookup;
  }
}
