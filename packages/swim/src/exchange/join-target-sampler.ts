/**
 * Random sampling of join targets.
 *
 * A DNS name may resolve to every member, as a Kubernetes headless service does. If each new member ran a
 * push/pull with every address, a rollout would cost n² exchanges. A few are enough, since gossip does the rest.
 */
import { addressKey } from "./address-key.ts";
import type { CoreContext } from "../core-context.ts";
import { randomIndex } from "../core/random-choice.ts";
import type { Endpoint } from "../endpoint.ts";

/** No further exchange is started for a group once this many other members have answered. */
const RESPONSES_PER_GROUP = 3;

interface Group<Target> {
  readonly waiting: Target[];
  responseCount: number;
}

/** Decides which target of a join is contacted next. */
export class JoinTargetSampler<
  Target extends { readonly endpoint: Endpoint; readonly group?: string },
> {
  readonly #context: CoreContext;
  readonly #targets: Iterator<Target, undefined>;
  readonly #groups = new Map<string | undefined, Group<Target>>();

  constructor(context: CoreContext, targets: readonly Target[]) {
    this.#context = context;
    this.#targets = targets.values();
    for (const target of targets) {
      if (target.group === undefined) continue;
      const group = this.#groups.get(target.group) ?? { waiting: [], responseCount: 0 };
      group.waiting.push(target);
      this.#groups.set(target.group, group);
    }
  }

  /** The grouped targets that `takeNext` has not returned. */
  get skipped(): readonly Target[] {
    return [...this.#groups.values()].flatMap(({ waiting }) => waiting);
  }

  /** Follows the given order, but fills each position of a group with a random target of that group. */
  takeNext(): Target | undefined {
    for (;;) {
      const target = this.#targets.next().value;
      const group = this.#groups.get(target?.group);
      if (group === undefined) return target;
      const { responseCount, waiting } = group;
      if (responseCount >= RESPONSES_PER_GROUP) continue;
      if (waiting.length === 1) return waiting.pop();
      return waiting.splice(randomIndex(this.#context.random, waiting.length), 1)[0];
    }
  }

  /** An exchange with this member itself does not count. */
  noteResponse(target: Target): void {
    const { options, table } = this.#context;
    const group = this.#groups.get(target.group);
    if (group === undefined || table.liveCount <= 1) return;
    if (addressKey(target.endpoint) !== addressKey(options.advertiseEndpoint))
      group.responseCount += 1;
  }
}
