/** Remembers what has happened at each address of a join list, and chooses the next one to contact. */
import { randomIndex } from "../../core/random-choice.ts";
import type { Endpoint } from "../../endpoint.ts";
import type { JoinTarget } from "../../exchange/join.ts";
import { addressKey } from "../../exchange/address-key.ts";
import type { AddressOutcome } from "./address-outcome.ts";

/** The longest pause for an address at which something answers that is no new member, in rounds. */
const MAX_BACKOFF_ROUNDS = 16;

interface SeedState {
  outcome: AddressOutcome | undefined;
  /** The place that has been due for the longest time is contacted first. */
  dueRound: number;
  pauseRounds: number;
}

/** The addresses that the list had when it was last read. */
export class SeedTracker {
  readonly #localAddress: string;
  /** By `ip:port`. */
  #seeds = new Map<string, SeedState>();
  #round = 0;

  constructor(localEndpoint: Endpoint, outcomes: readonly AddressOutcome[]) {
    this.#localAddress = addressKey(localEndpoint);
    for (const outcome of outcomes) {
      this.#seeds.set(outcome.address, { outcome, dueRound: 0, pauseRounds: 1 });
    }
  }

  /** The last outcome at each address that has one. */
  get outcomes(): readonly AddressOutcome[] {
    return [...this.#seeds.values()].flatMap(({ outcome }) => outcome ?? []);
  }

  nextRound(): void {
    this.#round += 1;
  }

  /**
   * Takes in the list.
   *
   * A seed that has left may have been retired and run again on its own, so its address is skipped. That holds
   * only while another listed address belongs to a live member, through which the seed could rejoin by itself.
   *
   * @returns the targets that are worth contacting.
   */
  refreshCandidates(
    targets: readonly JoinTarget[],
    { live, left }: Readonly<Record<"live" | "left", readonly Endpoint[]>>,
  ): readonly JoinTarget[] {
    const liveKeys = new Set(live.map(addressKey));
    const hasLiveSeed = targets.some(({ endpoint }) => liveKeys.has(addressKey(endpoint)));
    const retiredKeys = new Set(hasLiveSeed ? left.map(addressKey) : []);
    const seeds = new Map<string, SeedState>();
    const candidates: JoinTarget[] = [];
    for (const target of targets) {
      const address = addressKey(target.endpoint);
      if (seeds.has(address)) continue;
      if (liveKeys.has(address)) {
        const kind = address === this.#localAddress ? "only-itself" : "joined";
        const outcome = { text: target.text, address, kind, message: "" } as const;
        seeds.set(address, { outcome, dueRound: 0, pauseRounds: 1 });
      } else if (!retiredKeys.has(address)) {
        const fresh = { outcome: undefined, dueRound: -1, pauseRounds: 1 };
        seeds.set(address, this.#seeds.get(address) ?? fresh);
        candidates.push(target);
      }
    }
    this.#seeds = seeds;
    return candidates;
  }

  /** One of the targets that have been due for the longest time, at random; or none. */
  choose(targets: readonly JoinTarget[], random: () => number): readonly JoinTarget[] {
    const dueRoundOf = ({ endpoint }: JoinTarget): number =>
      this.#seeds.get(addressKey(endpoint))?.dueRound ?? Infinity;
    const first = targets.reduce((least, each) => Math.min(least, dueRoundOf(each)), this.#round);
    const due = targets.filter((target) => dueRoundOf(target) === first);
    return due.splice(randomIndex(random, due.length), 1);
  }

  note(outcome: AddressOutcome): void {
    const seed = this.#seeds.get(outcome.address);
    if (seed === undefined) return;
    // A silent address costs nobody anything. Another cluster logs each attempt, and a second address of a
    // member, such as that of a load balancer, costs a whole push/pull.
    const isSilent = outcome.kind === "unanswered" || outcome.kind === "refused";
    seed.outcome = outcome;
    seed.pauseRounds = isSilent ? 1 : Math.min(MAX_BACKOFF_ROUNDS, seed.pauseRounds * 2);
    seed.dueRound = this.#round + seed.pauseRounds;
  }
}
