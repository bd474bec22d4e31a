/**
 * Seed polling, which implements the library's `retryJoin` and the agent's `retry_join`.
 *
 * The poller first retries the whole seed list until the member finds a peer (`join-backoff.ts`).
 * It then keeps polling the seeds in rounds. The core already reconnects to failed members, but it
 * cannot discover members that it has never known. Polling finds those members, for example after
 * machines have been replaced or when separate clusters have formed.
 *
 * A member without peers tries the whole list in every round. A member with peers polls only in
 * randomly chosen rounds, and contacts at most one address (`seed-tracker.ts`). Across the cluster,
 * about two members poll per round, so the load on the seeds does not grow with cluster size.
 *
 * Deviation: HashiCorp Serf never uses the seed list again after it has joined.
 */
import type { Endpoint } from "../../endpoint.ts";
import type { JoinTarget } from "../../exchange/join.ts";
import { endpointText } from "../../address.ts";
import { SwimError } from "../../errors.ts";
import { messageOf } from "../runtime/error-inspection.ts";
import { addressKey } from "../../exchange/address-key.ts";
import type { AddressOutcome } from "./address-outcome.ts";
import {
  type AttemptStep,
  type RetryTiming,
  JoinBackoff,
  joinWithBackoff,
} from "./join-backoff.ts";
import { lookupController, resolveSeeds } from "./resolve-seeds.ts";
import type { SeedListInfo } from "./seed-groups.ts";
import { SeedTracker } from "./seed-tracker.ts";

type Outcomes = readonly AddressOutcome[];

/** The member operations that the seed poller depends on. */
export interface SearchingMember {
  readonly endpoint: Endpoint;
  /**
   * Counts the live members, including the local member. The poller calls this function in every
   * round, so it must be cheap.
   */
  liveCount(): number;
  /**
   * Returns the addresses of live members (including the local member) and of members that left.
   */
  endpoints(): { readonly live: readonly Endpoint[]; readonly left: readonly Endpoint[] };
  resolve(text: string, signal: AbortSignal): Promise<readonly JoinTarget[]>;
  /**
   * Joins the given addresses during a polling round, without replaying user events from before the
   * join. May reject if no address responds.
   */
  readonly join: (addresses: readonly string[], options: SearchJoinOptions) => Promise<unknown>;
}

/** Options for a join started by the seed poller. */
export interface SearchJoinOptions {
  readonly signal: AbortSignal;
  readonly listed?: SeedListInfo;
  readonly onOutcomes: (outcomes: readonly AddressOutcome[]) => void;
}

/** A snapshot of the seed list. */
export interface SeedList {
  /** The seeds, as `[name/]host[:port]`. */
  readonly addresses: readonly string[];
  /**
   * The errors from fetching the list, such as a failed SRV lookup or a discovery function that
   * threw. Each error is an outcome of kind `unresolved`.
   */
  readonly unresolved: Outcomes;
  /** Maps an address to the SRV name that it was resolved from. */
  readonly origins?: ReadonlyMap<string, string>;
}

/** Fetches the current seed list. It must not reject. */
type ReadSeedList = (signal: AbortSignal) => Promise<SeedList>;

/**
 * Configures the initial join, which is retried until it succeeds. Periodic polling starts
 * afterwards.
 */
export interface InitialJoinAttempts {
  readonly readList: ReadSeedList;
  /**
   * Makes one join attempt. Resolves to the number of addresses that responded, or rejects if none
   * did.
   */
  readonly join: (list: SeedList, options: Required<SearchJoinOptions>) => Promise<number>;
  /**
   * The poller stops after this many failed retries if the member has no peers. 0 means no limit.
   */
  readonly maxAttempts: number;
  readonly onStep?: (step: AttemptStep) => void;
}

export interface SeedPollerOptions extends RetryTiming {
  readonly member: SearchingMember;
  /**
   * The member's readiness, which resets the backoff. Some seed lists, such as a Kubernetes Service,
   * contain only ready members, so peers appear in them just after the ready timeout has expired.
   */
  readonly ready: Promise<void>;
  /**
   * The settings for the initial join. If `undefined`, the poller skips that join and starts with
   * periodic polling.
   */
  readonly attempts: InitialJoinAttempts | undefined;
  /**
   * Fetches the seeds for periodic polling. If `undefined`, the poller stops after the initial
   * join.
   */
  readonly readList: ReadSeedList | undefined;
  /**
   * The last known outcome for each seed, if this poller replaces an earlier one. The agent
   * replaces its poller when its configuration changes.
   */
  readonly outcomes?: Outcomes;
  /** Called after each attempt or polling round with the latest outcome for every seed address. */
  readonly onOutcomes: (outcomes: Outcomes) => void;
  /**
   * Called after each polling round, before `onOutcomes`. It receives outcomes only for the seeds
   * that this round contacted or failed to resolve.
   */
  readonly onRound?: (outcomes: Outcomes) => void;
}

/** The average number of members in a cluster that poll the seeds in each round. */
const POLLERS_PER_ROUND = 2;

/** Joins and polls the seeds in the background, from construction until `stop` is called. */
export class SeedPoller {
  readonly #options: SeedPollerOptions;
  readonly #backoff: JoinBackoff;
  readonly #running = lookupController();
  /** Cancels the initial join attempts. It is `undefined` once they have finished. */
  #attempting: AbortController | undefined;
  #outcomes: Outcomes;

  constructor(options: SeedPollerOptions) {
    this.#options = options;
    this.#outcomes = options.outcomes ?? [];
    this.#backoff = new JoinBackoff(options);
    // `ready` rejects only when the member has closed.
    options.ready.then(
      () => this.#backoff.reset(),
      () => this.stop(),
    );
    void this.#run();
  }

  /** Whether the initial join attempts are still in progress. */
  get isAttempting(): boolean {
    return this.#attempting !== undefined;
  }

  /**
   * Called when a join outside the poller succeeds. Cancels the initial attempts if the member now
   * has a peer.
   */
  noteJoined(): void {
    if (this.#hasPeers()) this.#attempting?.abort();
  }

  stop(): void {
    this.#attempting?.abort();
    this.#running.abort();
  }

  async #run(): Promise<void> {
    const { attempts, member, random, readList } = this.#options;
    const { signal } = this.#running;
    if (attempts !== undefined && !(await this.#makeAttempts(attempts))) return;
    if (readList === undefined) return;
    const seeds = new SeedTracker(member.endpoint, this.#outcomes);
    for (; ; seeds.nextRound()) {
      if (this.#hasPeers()) this.#backoff.reset();
      await this.#backoff.wait(this.#backoff.nextDelayMs(), signal);
      if (signal.aborted) return;
      if (random() * member.liveCount() < POLLERS_PER_ROUND) await this.#poll(readList, seeds);
    }
  }

  /** Runs the initial join attempts, and returns false if they ran out without finding a peer. */
  async #makeAttempts(attempts: InitialJoinAttempts): Promise<boolean> {
    const { signal } = (this.#attempting = lookupController());
    const join = async (): Promise<number> => {
      const list = await attempts.readList(signal);
      // While the seed list was being fetched, another join may have succeeded or the poller may
      // have been stopped. Both abort the signal.
      signal.throwIfAborted();
      const onOutcomes = (each: Outcomes): void =>
        this.#publishOutcomes([...list.unresolved, ...each]);
      // `join` does not call `onOutcomes` for an empty list. Call it here, so that the lookup
      // failures in `list.unresolved` are still published.
      if (list.addresses.length === 0) onOutcomes([]);
      const listed = { origins: list.origins, isPolled: this.#options.readList !== undefined };
      return attempts.join(list, { signal, listed, onOutcomes });
    };
    const hasCompany = (): boolean => this.#hasPeers();
    const hasJoined = await joinWithBackoff(
      { ...this.#options, ...attempts, join, hasCompany, signal },
      this.#backoff,
    );
    this.#attempting = undefined;
    return hasJoined || signal.aborted;
  }

  async #poll(readList: ReadSeedList, seeds: SeedTracker): Promise<void> {
    const { member, onRound, random } = this.#options;
    const { signal } = this.#running;
    const list = await readList(signal);
    const resolved = await resolveSeeds(list.addresses, {
      // No caller could receive an error from a polling round, so any error is a failed lookup.
      resolve: (text) =>
        member.resolve(text, signal).catch((cause: unknown) => {
          throw new SwimError("unresolved-address", messageOf(cause), { cause });
        }),
    });
    if (signal.aborted) return;
    const unresolved = [...list.unresolved, ...resolved.unresolved];
    const candidates = seeds.refreshCandidates(resolved.targets, member.endpoints());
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
    // Ignore a rejection, because `onOutcomes` has already received the failure of each address.
    // The join rejects without calling `onOutcomes` only when the member is leaving.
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
