/**
 * Keeps looking at the join addresses after a member has joined, for members that it does not know.
 *
 * Members remember those that failed, and try them again. That does not help when the others were replaced, or
 * when several clusters have formed from one list. Then only the list leads from one to the other.
 *
 * A member that is alone tries the whole list in each round. In a cluster, about two members per round read the
 * list and contact one address each, so the number of attempts does not grow with the cluster. Addresses of
 * living members are skipped, and so are those of members that left: they may run again without wanting to return.
 *
 * Deviation: the reference never reads the list again.
 */
import type { Endpoint } from "../endpoint.ts";
import type { JoinTarget } from "../exchange/join.ts";
import { addressKey, type AddressOutcome, unresolvedOutcome } from "./address-outcome.ts";
import { retryWaitMs } from "./join-attempts.ts";
import { endpointText } from "./stream-failure.ts";

/** What the search needs from a running member. */
export interface SearchingMember {
  readonly endpoint: Endpoint;
  /** How many members are alive, this one included. It is called in every round, so it must be cheap. */
  liveCount(): number;
  /** The addresses of the members that are alive, this one included, and of those that have left. */
  endpoints(): { readonly live: readonly Endpoint[]; readonly left: readonly Endpoint[] };
  resolve(text: string, signal: AbortSignal): Promise<readonly JoinTarget[]>;
  /** Joins without asking for old events. It may reject if no address answers. */
  readonly join: (addresses: readonly string[], options: SearchJoinOptions) => Promise<unknown>;
}

/** The options of one join of the search. */
export interface SearchJoinOptions {
  readonly signal: AbortSignal;
  readonly onOutcomes: (outcomes: readonly AddressOutcome[]) => void;
}

/** A list of addresses, as it is now. */
export interface JoinList {
  /** `[name/]host[:port]`. */
  readonly addresses: readonly string[];
  /** The sources of the list that could not be read. */
  readonly unresolved: readonly AddressOutcome[];
}

/** Where to look, and how often. */
export interface JoinSearchOptions {
  readonly member: SearchingMember;
  /** Must not reject. */
  readonly readList: () => Promise<JoinList>;
  /** The time between two rounds. */
  readonly intervalMs: number;
  /** What is known about the addresses at the start. */
  readonly outcomes?: readonly AddressOutcome[];
  /** Called after each round that has read the list. */
  readonly onRound?: (round: SearchRound) => void;
  /** Resolves after this time, or as soon as the signal is aborted. */
  readonly wait: (ms: number, signal: AbortSignal) => Promise<unknown>;
  readonly signal: AbortSignal;
  /** Returns numbers in [0, 1). */
  readonly random: () => number;
}

/** The result of one round. */
export interface SearchRound {
  readonly contacted: readonly AddressOutcome[];
  /** The last outcome at each address of the list. */
  readonly outcomes: readonly AddressOutcome[];
}

/** How many members of a cluster read the list in one round, on average. */
export const SEARCHING_MEMBERS = 2;
/** The longest pause for an address at which something answers that is no new member, in rounds. */
export const PAUSE_LIMIT = 16;

/** An address of the list. */
interface Place {
  outcome: AddressOutcome | undefined;
  /** The place that has been due for the longest time is contacted first. */
  dueRound: number;
  pauseRounds: number;
}

/** Searches until the signal is aborted. */
export function searchForMembers(options: JoinSearchOptions): Promise<void> {
  return new JoinSearch(options).run();
}

class JoinSearch {
  readonly #options: JoinSearchOptions;
  /** By `ip:port`. Only what the list had when it was last read. */
  #places = new Map<string, Place>();
  #round = 0;

  constructor(options: JoinSearchOptions) {
    this.#options = options;
    for (const outcome of options.outcomes ?? []) {
      this.#places.set(outcome.address, { outcome, dueRound: 0, pauseRounds: 1 });
    }
  }

  async run(): Promise<void> {
    const { intervalMs, member, random, signal, wait } = this.#options;
    for (let aloneRounds = 0; ; this.#round += 1) {
      await wait(retryWaitMs(aloneRounds, intervalMs, random), signal);
      if (signal.aborted) return;
      if (random() * member.liveCount() < SEARCHING_MEMBERS) await this.#look();
      aloneRounds = member.liveCount() > 1 ? 0 : aloneRounds + 1;
    }
  }

  async #look(): Promise<void> {
    const { member, onRound, signal } = this.#options;
    const { targets, unresolved } = await this.#readList();
    if (signal.aborted) return;
    const strangers = this.#sortOut(targets);
    const contacted = await this.#contact(
      member.liveCount() > 1 ? this.#choose(strangers) : strangers,
    );
    if (signal.aborted) return;
    const known = [...this.#places.values()].flatMap(({ outcome }) => outcome ?? []);
    onRound?.({ contacted, outcomes: [...unresolved, ...known] });
  }

  async #readList(): Promise<{ targets: JoinTarget[]; unresolved: AddressOutcome[] }> {
    const { member, readList, signal } = this.#options;
    const list = await readList();
    const unresolved = [...list.unresolved];
    const resolved = await Promise.all(
      list.addresses.map((text) =>
        member.resolve(text, signal).catch((error: unknown) => {
          unresolved.push(unresolvedOutcome(text, (error as Error).message));
          return [];
        }),
      ),
    );
    return { targets: resolved.flat(), unresolved };
  }

  /** Takes in the list. @returns the targets that belong to no member that is alive or has left. */
  #sortOut(targets: readonly JoinTarget[]): readonly JoinTarget[] {
    const { member } = this.#options;
    const { live, left } = member.endpoints();
    const [liveKeys, leftKeys] = [new Set(live.map(addressKey)), new Set(left.map(addressKey))];
    const places = new Map<string, Place>();
    const strangers: JoinTarget[] = [];
    for (const target of targets) {
      const address = addressKey(target.endpoint);
      if (places.has(address)) continue;
      if (liveKeys.has(address)) {
        const kind = address === addressKey(member.endpoint) ? "only-itself" : "joined";
        const outcome = { text: target.text, address, kind, message: "" } as const;
        places.set(address, { outcome, dueRound: 0, pauseRounds: 1 });
      } else if (!leftKeys.has(address)) {
        const fresh = { outcome: undefined, dueRound: -1, pauseRounds: 1 };
        places.set(address, this.#places.get(address) ?? fresh);
        strangers.push(target);
      }
    }
    this.#places = places;
    return strangers;
  }

  /** One of the targets that have been due for the longest time, at random; or none. */
  #choose(targets: readonly JoinTarget[]): readonly JoinTarget[] {
    const dueRoundOf = ({ endpoint }: JoinTarget): number =>
      this.#places.get(addressKey(endpoint))?.dueRound ?? Infinity;
    const first = targets.reduce((least, each) => Math.min(least, dueRoundOf(each)), this.#round);
    const due = targets.filter((target) => dueRoundOf(target) === first);
    const place = Math.floor(this.#options.random() * due.length);
    return due.slice(place, place + 1);
  }

  async #contact(targets: readonly JoinTarget[]): Promise<readonly AddressOutcome[]> {
    const { member, signal } = this.#options;
    const textOf = new Map(targets.map(({ endpoint, text }) => [addressKey(endpoint), text]));
    const addresses = targets.map(
      ({ endpoint, name }) => (name === undefined ? "" : `${name}/`) + endpointText(endpoint),
    );
    const contacted: AddressOutcome[] = [];
    const onOutcomes = (outcomes: readonly AddressOutcome[]): void => {
      for (const outcome of outcomes) {
        contacted.push({ ...outcome, text: textOf.get(outcome.address) ?? outcome.text });
      }
    };
    // The outcomes say why a join has failed. It has none only if the member is leaving.
    await member.join(addresses, { signal, onOutcomes }).catch(() => undefined);
    for (const outcome of contacted) this.#note(outcome);
    return contacted;
  }

  #note(outcome: AddressOutcome): void {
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
