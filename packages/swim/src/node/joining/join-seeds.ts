/** Runs one join for a SWIM or Serf member, contacting each seed as soon as it has resolved. */
import type { JoinOutcome, JoinTarget } from "../../exchange/join.ts";
import type { PendingCalls } from "../driver/pending-calls.ts";
import type { JoinResolver } from "../lookup/join-resolver.ts";
import type { LookUp } from "./attempt-lookups.ts";
import { type ResolvedSeeds, resolveSeeds } from "./resolve-seeds.ts";
import { groupedTargets, type SeedListInfo } from "./seed-groups.ts";

export interface SeedJoin {
  readonly resolve: JoinResolver;
  /** The member's pending calls, which are rejected when it closes. */
  readonly pending: PendingCalls;
  readonly listed: SeedListInfo | undefined;
  readonly signal: AbortSignal | undefined;
  /** Passes a batch of targets to the core. `settled` is the same for all batches of a join. */
  readonly contact: (
    targets: readonly JoinTarget[],
    hasMore: boolean,
    settled: (outcome: JoinOutcome) => void,
  ) => void;
  /** Whether the core still accepts targets. */
  readonly canJoin: () => boolean;
}

/**
 * Resolves when every lookup and exchange has ended. The results are in the order of `texts`, which
 * must not be empty.
 */
export async function joinSeeds(
  texts: readonly string[],
  { canJoin, contact, listed, pending, resolve, signal }: SeedJoin,
): Promise<ResolvedSeeds & { readonly outcome: JoinOutcome }> {
  const lookups = new AbortController();
  const lookUp: LookUp = listed?.lookUp ?? ((_, start) => start());
  let resolving!: Promise<ResolvedSeeds>;
  /** Lets the core finish an incomplete join with the targets that it already has. */
  let endEarly: (() => void) | undefined;
  try {
    const outcome = await pending.add<JoinOutcome>(signal, (settled, fail) => {
      resolving = resolveSeeds(texts, {
        origins: listed?.origins,
        grace: listed?.grace,
        resolve: async (text) =>
          groupedTargets(await lookUp(text, () => resolve(text, lookups.signal)), listed),
        onBatch(targets, hasMore) {
          if (signal?.aborted === true || lookups.signal.aborted) return;
          contact(targets, hasMore, settled);
          endEarly = hasMore ? () => contact([], false, settled) : undefined;
        },
      });
      resolving.catch(fail);
    });
    const seeds = await resolving;
    const failureOf = new Map(outcome.failures.map((failure) => [failure.target, failure]));
    const failures = seeds.targets.flatMap((target) => failureOf.get(target) ?? []);
    return { ...seeds, outcome: { ...outcome, failures } };
  } catch (error) {
    lookups.abort();
    if (canJoin()) endEarly?.();
    throw error;
  }
}
