/** Remembers what has happened at each address of a join list, and chooses the next one to contact. */
import { randomIndex } from "../../core/random-choice.ts";
import type { Endpoint } from "../../endpoint.ts";
import type { JoinTarget } from "../../exchange/join.ts";
import { addressKey } from "../../exchange/address-key.ts";
import type { AddressOutcome } from "./address-outcome.ts";

/** The longest pause for an address at which something answers that is no new member, in rounds. */
const PAUSE_LIMIT = 16;

interface Place {
  outcome: AddressOutcome | undefined;
  /** The place that has been due for the longest time is contacted first. */
  dueRound: number;
  pauseRounds: number;
}

/** The addresses that the list had when it was last read. */
export class ListedPlaces {
  readonly #ownAddress: string;
  /** By `ip:port`. */
  #places = new Map<string, Place>();
  #round = 0;

  constructor(own: Endpoint, outcomes: readonly AddressOutcome[]) {
    this.#ownAddress = addressKey(own);
    for (const outcome of outcomes) {
      this.#places.set(outcome.address, { outcome, dueRound: 0, pauseRounds: 1 });
    }
  }

  /** The last outcome at each address that has one. */
  get outcomes(): readonly AddressOutcome[] {
    return [...this.#places.values()].flatMap(({ outcome }) => outcome ?? []);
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
  sortOut(
    targets: readonly JoinTarget[],
    { live, left }: Readonly<Record<"live" | "left", readonly Endpoint[]>>,
  ): readonly JoinTarget[] {
    const liveKeys = new Set(live.map(addressKey));
    const hasLiveSeed = targets.some(({ endpoint }) => liveKeys.has(addressKey(endpoint)));
    const retiredKeys = new Set(hasLiveSeed ? left.map(addressKey) : []);
    const places = new Map<string, Place>();
    const strangers: JoinTarget[] = [];
    for (const target of targets) {
      const address = addressKey(target.endpoint);
      if (places.has(address)) continue;
      if (liveKeys.has(address)) {
        const kind = address === this.#ownAddress ? "only-itself" : "joined";
        const outcome = { text: target.text, address, kind, message: "" } as const;
        places.set(address, { outcome, dueRound: 0, pauseRounds: 1 });
      } else if (!retiredKeys.has(address)) {
        const fresh = { outcome: undefined, dueRound: -1, pauseRounds: 1 };
        places.set(address, this.#places.get(address) ?? fresh);
        strangers.push(target);
      }
    }
    this.#places = places;
    return strangers;
  }

  /** One of the targets that have been due for the longest time, at random; or none. */
  choose(targets: readonly JoinTarget[], random: () => number): readonly JoinTarget[] {
    const dueRoundOf = ({ endpoint }: JoinTarget): number =>
      this.#places.get(addressKey(endpoint))?.dueRound ?? Infinity;
    const first = targets.reduce((least, each) => Math.min(least, dueRoundOf(each)), this.#round);
    const due = targets.filter((target) => dueRoundOf(target) === first);
    return due.splice(randomIndex(random, due.length), 1);
  }

  note(outcome: AddressOutcome): void {
    const place = this.#places.get(outcome.address);
    if (place === undefined) return;
    // A silent address costs nobody anything. Another cluster logs each attempt, and a second address of a
    // member, such as that of a load balancer, costs a whole push/pull.
    const isSilent = outcome.kind === "unanswered" || outcome.kind === "refused";
    place.outcome = outcome;
    place.pauseRounds = isSilent ? 1 : Math.min(PAUSE_LIMIT, place.pauseRounds * 2);
    place.dueRound = this.#round + place.pauseRounds;
  }
}
