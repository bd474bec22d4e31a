/**
 * The sans-I/O policy of client-side load balancing: which instance gets each attempt of a call.
 * It combines power of two choices with passive outlier ejection and a retry budget.
 */
import { type Instance, instanceAddress, type TaggedMember } from "../instance/instance.ts";
import type { CatalogueView } from "../reader/catalogue-view.ts";
import { RetryBudget } from "./retry-budget.ts";
import { TwoChoices } from "./two-choices.ts";

/**
 * How long a failing backend is ejected (taken out of rotation). This is long enough for health
 * checks or failure detection to remove most broken instances.
 */
const EJECTION_MS = 5_000;
const CONSECUTIVE_ERRORS_TO_EJECT = 3;

/** How an attempt ended. */
export type AttemptOutcome =
  | "success"
  /** The caller aborted, or made an invalid request. This says nothing about the instance. */
  | "cancelled"
  /** A 5xx response, or an error that the request itself may have caused. */
  | "error"
  /** Nothing listens on the instance's port. */
  | "refused"
  /** A timeout, or any other connection error. */
  | "unreachable";

/** The load and health of one address. Instances with the same address share a backend. */
export interface Backend<Member extends TaggedMember> {
  readonly address: string;
  instance: Instance<Member>;
  weight: number;
  inFlight: number;
  consecutiveFailures: number;
  ejectedUntilMs: number;
}

/** One attempt of a call. Pass every attempt to `finish` exactly once. */
export interface Attempt<Member extends TaggedMember> {
  readonly backend: Backend<Member>;
  readonly previous: Attempt<Member> | undefined;
  readonly retriesLeft: number;
}

/** The settings of a load balancer. `ServiceClientOptions` documents `preferTag` and `retries`. */
export interface BalancerOptions {
  readonly service: string;
  readonly preferTag: string | undefined;
  readonly retries: number;
  readonly random: () => number;
}

/** Balances the calls to one service. It keeps state only for the instances that get traffic. */
export class LoadBalancer<Member extends TaggedMember> {
  readonly #catalogue: CatalogueView<Member>;
  readonly #options: BalancerOptions;
  readonly #budget = new RetryBudget();
  #serving: readonly Instance<Member>[] | undefined;
  #localTagValue: string | undefined;
  #backends = new Map<string, Backend<Member>>();
  /**
   * The backends from which a call's first attempt is chosen. The pool is rebuilt when the instance
   * list changes, and when an ejection starts or ends.
   */
  #pool = new TwoChoices<Backend<Member>>([]);
  #poolExpiresMs = -Infinity;

  constructor(catalogue: CatalogueView<Member>, options: BalancerOptions) {
    this.#catalogue = catalogue;
    this.#options = options;
  }

  /**
   * Starts the first attempt of a call.
   *
   * @returns `undefined` if the service has no instance to send the call to.
   */
  start(nowMs: number): Attempt<Member> | undefined {
    this.#syncBackends();
    if (nowMs >= this.#poolExpiresMs) this.#rebuildPool(nowMs);
    const backend = this.#pool.choose(this.#options.random);
    if (backend === undefined) return undefined;
    this.#budget.deposit(nowMs);
    backend.inFlight += 1;
    return { backend, previous: undefined, retriesLeft: this.#options.retries };
  }

  /**
   * Records how an attempt ended.
   *
   * @returns whether this outcome ejected a backend that was in rotation.
   */
  finish({ backend }: Attempt<Member>, outcome: AttemptOutcome, nowMs: number): boolean {
    backend.inFlight -= 1;
    if (outcome === "success") backend.consecutiveFailures = 0;
    if (outcome === "success" || outcome === "cancelled") return false;
    backend.consecutiveFailures += 1;
    if (outcome === "error" && backend.consecutiveFailures < CONSECUTIVE_ERRORS_TO_EJECT)
      return false;
    const isNewEjection = !isEjected(backend, nowMs);
    if (isNewEjection) this.#poolExpiresMs = -Infinity;
    backend.ejectedUntilMs = nowMs + EJECTION_MS;
    return isNewEjection;
  }

  /**
   * Starts a retry of a finished attempt, on an instance that the call has not tried yet.
   *
   * @returns `undefined` if the call should not be retried.
   */
  retry(
    previous: Attempt<Member>,
    outcome: AttemptOutcome,
    nowMs: number,
  ): Attempt<Member> | undefined {
    if (outcome === "success" || outcome === "cancelled" || previous.retriesLeft < 1)
      return undefined;
    this.#syncBackends();
    const untried = new Map(this.#backends);
    for (let each: Attempt<Member> | undefined = previous; each; each = each.previous) {
      untried.delete(each.backend.address);
    }
    const candidates = preferring([...untried.values()], (each) => each.consecutiveFailures === 0);
    const backend = this.#poolOf(candidates, nowMs).choose(this.#options.random);
    if (backend === undefined) return undefined;
    // Failover from an ejected backend to a healthy backend bypasses the retry budget. It cannot
    // cause a retry storm, for two reasons:
    // - Only the requests that were in flight at the time of the ejection fail over.
    // - During a full outage, there is no healthy backend to fail over to.
    const isFailover = isEjected(previous.backend, nowMs) && isHealthy(backend, nowMs);
    if (!isFailover && !this.#budget.withdraw(nowMs)) return undefined;
    backend.inFlight += 1;
    // The call's retry limit stops a request that crashes servers from reaching every instance. If
    // the connection was refused, the request never reached a server, so a failover does not count
    // towards the limit.
    const cost = isFailover && outcome === "refused" ? 0 : 1;
    return { backend, previous, retriesLeft: previous.retriesLeft - cost };
  }

  #syncBackends(): void {
    const catalogue = this.#catalogue;
    const serving = catalogue.service(this.#options.service)?.serving;
    const localTagValue = this.#tagValue(catalogue.member(catalogue.self));
    if (serving === this.#serving && localTagValue === this.#localTagValue) return;
    const backends = new Map<string, Backend<Member>>();
    for (const instance of serving ?? []) {
      const address = instanceAddress(instance);
      const backend = this.#backends.get(address) ?? newBackend(address, instance);
      backend.instance = instance;
      backend.weight = instance.weight + (backends.get(address)?.weight ?? 0);
      backends.set(address, backend);
    }
    this.#serving = serving;
    this.#localTagValue = localTagValue;
    this.#backends = backends;
    this.#poolExpiresMs = -Infinity;
  }

  #rebuildPool(nowMs: number): void {
    const backends = [...this.#backends.values()];
    this.#pool = this.#poolOf(backends, nowMs);
    this.#poolExpiresMs = backends
      .filter((each) => isEjected(each, nowMs))
      .reduce((earliest, each) => Math.min(earliest, each.ejectedUntilMs), Infinity);
  }

  /**
   * Builds a pool of the backends that are not ejected, narrowed to those that match `preferTag` if
   * any do. If every backend is ejected, the pool contains all of them.
   */
  #poolOf(backends: readonly Backend<Member>[], nowMs: number): TwoChoices<Backend<Member>> {
    const available = backends.filter((each) => !isEjected(each, nowMs));
    if (available.length === 0) return new TwoChoices(backends);
    const wanted = this.#localTagValue;
    if (wanted === undefined) return new TwoChoices(available);
    return new TwoChoices(
      preferring(available, ({ instance }) => this.#tagValue(instance.member) === wanted),
    );
  }

  #tagValue(member: Member | undefined): string | undefined {
    const { preferTag } = this.#options;
    if (preferTag === undefined || member === undefined) return undefined;
    return Object.hasOwn(member.tags, preferTag) ? member.tags[preferTag] : undefined;
  }
}

function newBackend<Member extends TaggedMember>(
  address: string,
  instance: Instance<Member>,
): Backend<Member> {
  return {
    address,
    instance,
    weight: 0,
    inFlight: 0,
    consecutiveFailures: 0,
    ejectedUntilMs: -Infinity,
  };
}

function isEjected(backend: Backend<TaggedMember>, nowMs: number): boolean {
  return nowMs < backend.ejectedUntilMs;
}

function isHealthy(backend: Backend<TaggedMember>, nowMs: number): boolean {
  return backend.consecutiveFailures === 0 && !isEjected(backend, nowMs);
}

/** The items that match, or all items if none matches. */
function preferring<Item>(
  items: readonly Item[],
  matches: (item: Item) => boolean,
): readonly Item[] {
  const matching = items.filter(matches);
  return matching.length > 0 ? matching : items;
}
