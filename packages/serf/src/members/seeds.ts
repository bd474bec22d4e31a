/**
 * Remembers addresses that did not answer a join when others did, and tries them again.
 *
 * They may be on the other side of a partition. Members that were cut off are tried anyway, by the
 * `Reconnector` and by SWIM. But if all members of one side have restarted meanwhile, they do not
 * know the other side. Then the addresses given to `join` are the only way back.
 *
 * In each interval about two members of the cluster try one address each. The interval doubles for
 * an address that does not answer. So the number of attempts does not grow with the cluster.
 *
 * Deviation: once one address has answered, the reference forgets the others.
 */
import type { JoinOutcome, JoinTarget } from "@x/swim";
import { setBounded } from "../core/bounded-map.ts";
import { endpointText } from "../core/endpoint-text.ts";
import type { SerfContext } from "../serf-context.ts";
import type { Membership } from "./membership.ts";

/** How many addresses are remembered; the latest ones. */
export const SEED_LIMIT = 32;
/** How many members of the cluster try an address in one interval, on average. */
const TRYING_MEMBERS = 2;
/** The longest wait for an address, in intervals. */
const BACKOFF_LIMIT = 64;

/** Whether to try an address now, so that about `tryingMembers` of the cluster do. */
export function isChosenToTry(
  context: SerfContext,
  tryingMembers: number = TRYING_MEMBERS,
): boolean {
  return context.random() * context.registry.presentCount <= tryingMembers;
}

interface Seed {
  readonly target: JoinTarget;
  /** Wait between the next attempt and the one after it, in intervals. */
  backoff: number;
  nextTryMs: number;
}

/** Addresses given to `join` that have not answered yet. */
export class Seeds {
  readonly #context: SerfContext;
  readonly #membership: Membership;
  /** By address and port, the latest last. */
  readonly #silent = new Map<string, Seed>();

  constructor(context: SerfContext, membership: Membership) {
    this.#context = context;
    this.#membership = membership;
  }

  /** Addresses that are tried again. */
  get size(): number {
    return this.#silent.size;
  }

  /** Takes in the result of a join. If no address answered, the caller must repeat the join. */
  note(
    targets: readonly JoinTarget[],
    { failures, joinedCount }: JoinOutcome,
    nowMs: number,
  ): void {
    const { seedRetryMs } = this.#context.options;
    if (joinedCount === 0 || seedRetryMs === 0) return;
    const failed = new Set(failures.map(({ target }) => target));
    // A host name may resolve to several addresses. One that answers is enough.
    const answered = new Set(
      targets.filter((target) => !failed.has(target)).map(({ text }) => text),
    );
    for (const target of failed) {
      if (answered.has(target.text)) continue;
      const key = endpointText(target.endpoint);
      this.#silent.delete(key);
      const seed = { target, backoff: 1, nextTryMs: nowMs + seedRetryMs };
      setBounded(this.#silent, key, seed, SEED_LIMIT);
    }
  }

  /** One attempt. The owner calls it every `seedRetryMs`. */
  attempt(nowMs: number): void {
    const { options, registry, state } = this.#context;
    if (state !== "alive" || this.#silent.size === 0) return;
    // A member of the table has been found already; if it failed or left, other code takes care of
    // it.
    for (const { swimMember } of registry.entries()) {
      this.#silent.delete(endpointText(swimMember.endpoint));
    }
    const due = [...this.#silent.entries()].filter(([, { nextTryMs }]) => nextTryMs <= nowMs);
    if (due.length === 0) return;
    if (!isChosenToTry(this.#context)) return;
    const [key, seed] = due[Math.floor(this.#context.random() * due.length)] ?? [];
    if (key === undefined || seed === undefined) return;
    seed.backoff = Math.min(BACKOFF_LIMIT, seed.backoff * 2);
    seed.nextTryMs = nowMs + seed.backoff * options.seedRetryMs;
    const { name = "", endpoint } = seed.target;
    const report = { name, address: endpointText(endpoint) };
    this.#context.report({ kind: "rejoin-attempted", ...report });
    this.#membership.joinAgain(seed.target, nowMs, () => {
      this.#silent.delete(key);
      this.#context.report({ kind: "rejoined", ...report });
    });
  }
}
