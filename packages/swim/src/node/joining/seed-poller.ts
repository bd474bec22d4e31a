/**
 * The search with a list of addresses: `retryJoin` of a program, and `retry_join` of the agent.
 *
 * It begins with attempts at the whole list, until the member has met another one (`join-backoff.ts`). Then it
 * goes on in rounds. A core tries the members that it has lost, but that does not help when they were replaced,
 * or when several clusters have formed from one list. Then only the list leads from one to the other.
 *
 * A member that is alone tries the whole list in each round. In a cluster, about two members per round read the
 * list and contact one address each (`seed-tracker.ts`), so the number of attempts does not grow with the cluster.
 *
 * Deviation: the reference never reads the list again.
 */
import type { Endpoint } from "../../endpoint.ts";
import type { JoinTarget } from "../../exchange/join.ts";
import { endpointText } from "../../address.ts";
import { addressKey } from "../../exchange/address-key.ts";
import { type AddressOutcome, unresolvedOutcome } from "./address-outcome.ts";
import {
  type AttemptStep,
  type RetryTiming,
  joinWithBackoff,
  retryWaitMs,
} from "./join-backoff.ts";
import type { SeedListInfo } from "./seed-groups.ts";
import { SeedTracker } from "./seed-tracker.ts";

type Outcomes = readonly AddressOutcome[];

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
  readonly listed?: SeedListInfo;
  readonly onOutcomes: (outcomes: readonly AddressOutcome[]) => void;
}

/** A list of addresses, as it is now. */
export interface SeedList {
  /** `[name/]host[:port]`. */
  readonly addresses: readonly string[];
  /** The sources of the list that could not be read. */
  readonly unresolved: Outcomes;
  /** Maps an address to the SRV name that it was resolved from. */
  readonly origins?: ReadonlyMap<string, string>;
}

/** Reads a list from its sources. Must not reject. */
type ReadSeedList = (signal: AbortSignal) => Promise<SeedList>;

/** The attempts with which a search begins. */
export interface InitialJoinAttempts {
  readonly readList: ReadSeedList;
  /** @returns how many addresses have answered. It rejects if none has. */
  readonly join: (list: SeedList, options: Required<SearchJoinOptions>) => Promise<number>;
  /** The search ends after this many failures beyond the first, if the member is alone; 0 = never. */
  readonly maxAttempts: number;
  readonly onStep?: (step: AttemptStep) => void;
}

/** Where to look, and how often. */
export interface SeedPollerOptions extends RetryTiming {
  readonly member: SearchingMember;
  /** `undefined`: the search begins with the rounds. */
  readonly attempts: InitialJoinAttempts | undefined;
  /** The list for the rounds. `undefined`: the search ends after the attempts. */
  readonly readList: ReadSeedList | undefined;
  /** What an earlier search has found out. */
  readonly outcomes?: Outcomes;
  /** Receives the last outcome at each address of the list, after each attempt and round. */
  readonly onOutcomes: (outcomes: Outcomes) => void;
  /** Receives what a round has contacted or could not resolve, before `onOutcomes`. */
  readonly onRound?: (outcomes: Outcomes) => void;
}

/** How many members of a cluster read the list in one round, on average. */
const POLLERS_PER_ROUND = 2;

/** Runs from its construction until `stop`. */
export class SeedPoller {
  readonly #options: SeedPollerOptions;
  readonly #running = new AbortController();
  /** `undefined` once the attempts are over. */
  #attempting: AbortController | undefined;
  #outcomes: Outcomes;

  constructor(options: SeedPollerOptions) {
    this.#options = options;
    this.#outcomes = options.outcomes ?? [];
    void this.#run();
  }

  /** Whether it still makes the first attempts. */
  get isAttempting(): boolean {
    return this.#attempting !== undefined;
  }

  /** Another join was answered. That ends the attempts, unless it has reached only the member itself. */
  noteJoined(): void {
    if (this.#hasPeers()) this.#attempting?.abort();
  }

  stop(): void {
    this.#attempting?.abort();
    this.#running.abort();
  }

  async #run(): Promise<void> {
    const { attempts, intervalMs, member, random, readList, wait } = this.#options;
    const { signal } = this.#running;
    if (attempts !== undefined && !(await this.#makeAttempts(attempts))) return;
    if (readList === undefined) return;
    const seeds = new SeedTracker(member.endpoint, this.#outcomes);
    for (let aloneRounds = 0; ; seeds.nextRound()) {
      await wait(retryWaitMs(aloneRounds, intervalMs, random), signal);
      if (signal.aborted) return;
      if (random() * member.liveCount() < POLLERS_PER_ROUND) await this.#poll(readList, seeds);
      aloneRounds = this.#hasPeers() ? 0 : aloneRounds + 1;
    }
  }

  /** @returns false if the search has given up. */
  async #makeAttempts(attempts: InitialJoinAttempts): Promise<boolean> {
    const { signal } = (this.#attempting = new AbortController());
    const join = async (): Promise<number> => {
      const list = await attempts.readList(signal);
      // The member may have joined or left during the lookup.
      signal.throwIfAborted();
      const onOutcomes = (each: Outcomes): void =>
        this.#publishOutcomes([...list.unresolved, ...each]);
      // A join without addresses has no outcomes.
      if (list.addresses.length === 0) onOutcomes([]);
      const listed = { origins: list.origins, isPolled: this.#options.readList !== undefined };
      return attempts.join(list, { signal, listed, onOutcomes });
    };
    const hasCompany = (): boolean => this.#hasPeers();
    const hasJoined = await joinWithBackoff({
      ...this.#options,
      ...attempts,
      join,
      hasCompany,
      signal,
    });
    this.#attempting = undefined;
    return hasJoined || signal.aborted;
  }

  async #poll(readList: ReadSeedList, seeds: SeedTracker): Promise<void> {
    const { member, onRound, random } = this.#options;
    const { signal } = this.#running;
    const list = await readList(signal);
    const unresolved = [...list.unresolved];
    const targets = await Promise.all(
      list.addresses.map((text) =>
        member.resolve(text, signal).catch((error: unknown) => {
          unresolved.push(unresolvedOutcome(text, (error as Error).message));
          return [];
        }),
      ),
    );
    if (signal.aborted) return;
    const candidates = seeds.refreshCandidates(targets.flat(), member.endpoints());
    const chosen = this.#hasPeers() ? seeds.choose(candidates, random) : candidates;
    const contacted = await this.#contact(chosen, list);
    if (signal.aborted) return;
    for (const outcome of contacted) seeds.note(outcome);
    onRound?.([...contacted, ...unresolved]);
    this.#publishOutcomes([...unresolved, ...seeds.outcomes]);
  }

  async #contact(targets: readonly JoinTarget[], list: SeedList): Promise<Outcomes> {
    const textOf = new Map(targets.map(({ endpoint, text }) => [addressKey(endpoint), text]));
    const origins = new Map(
      targets.map(({ endpoint, name, text }) => [
        (name === undefined ? "" : `${name}/`) + endpointText(endpoint),
        list.origins?.get(text) ?? text,
      ]),
    );
    let contacted: Outcomes = [];
    const onOutcomes = (outcomes: Outcomes): void => {
      contacted = outcomes.map((each) => ({
        ...each,
        text: textOf.get(each.address) ?? each.text,
      }));
    };
    const options = {
      signal: this.#running.signal,
      listed: { origins, isPolled: true },
      onOutcomes,
    };
    // The outcomes say why a join has failed. It has none only if the member is leaving.
    await this.#options.member.join([...origins.keys()], options).catch(() => undefined);
    return contacted;
  }

  #publishOutcomes(outcomes: Outcomes): void {
    this.#outcomes = outcomes;
    if (!this.#running.signal.aborted) this.#options.onOutcomes(outcomes);
  }

  #hasPeers(): boolean {
    return this.#options.member.liveCount() > 1;
  }
}
