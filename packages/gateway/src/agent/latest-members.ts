/**
 * The member list of an agent in another process, with few calls.
 *
 * Callers that ask while a call is running share the next call, which begins after it. So no list
 * is older than the question, and a thousand questions at the same time need only two calls.
 */
import { isDeepStrictEqual } from "node:util";
import type { AgentView } from "@x/agent/services";
import { type ClusterMember, sortMembers } from "./gateway-agent.ts";

/** What an agent says at one moment, with all its members. */
export type WholeView = AgentView<ClusterMember> & { readonly members: readonly ClusterMember[] };

export class LatestMembers {
  readonly #fetch: () => Promise<WholeView>;
  readonly #onView: (view: WholeView) => void;
  #given: readonly ClusterMember[] | undefined;
  #sorted: readonly ClusterMember[] | undefined;
  #fetchedMs = Number.NEGATIVE_INFINITY;
  #running: Promise<unknown> | undefined;
  #next: Promise<readonly ClusterMember[]> | undefined;

  /**
   * @param fetch - gives the members in any order.
   * @param onView - called after each call, with the members sorted.
   */
  constructor(fetch: () => Promise<WholeView>, onView: (view: WholeView) => void) {
    this.#fetch = fetch;
    this.#onView = onView;
  }

  get last(): readonly ClusterMember[] | undefined {
    return this.#sorted;
  }

  /** Something has changed, so the next question must ask the agent. */
  expire(): void {
    this.#fetchedMs = Number.NEGATIVE_INFINITY;
  }

  isFresh(maxAgeMs: number): boolean {
    return performance.now() - this.#fetchedMs <= maxAgeMs;
  }

  /** @throws the error of the call to the agent. */
  within(maxAgeMs: number): Promise<readonly ClusterMember[]> {
    if (this.isFresh(maxAgeMs) && this.#sorted !== undefined) return Promise.resolve(this.#sorted);
    this.#next ??= this.#askAfter(this.#running);
    return this.#next;
  }

  async #askAfter(running: Promise<unknown> | undefined): Promise<readonly ClusterMember[]> {
    // Those who started this call handle its error.
    await running?.catch(() => {});
    const call = this.#ask();
    this.#running = call;
    this.#next = undefined;
    return call;
  }

  async #ask(): Promise<readonly ClusterMember[]> {
    const askedMs = performance.now();
    const view = await this.#fetch();
    if (view.members !== this.#given || this.#sorted === undefined) {
      this.#given = view.members;
      const sorted = sortMembers(view.members);
      // HashiCorp's agent lists the same members in another order each time.
      if (this.#sorted === undefined || !isDeepStrictEqual(sorted, this.#sorted)) {
        this.#sorted = sorted;
      }
    }
    this.#fetchedMs = askedMs;
    this.#onView({ ...view, members: this.#sorted });
    return this.#sorted;
  }
}
