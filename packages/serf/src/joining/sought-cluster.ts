/**
 * Notices when a member that was told where to join has reached that cluster: one of the addresses has answered, or a
 * member with such an address has appeared. That somebody else has reached this member is not enough.
 *
 * This decides only who gets its latest events (`events/own-run.ts`).
 */
import type { Endpoint, JoinOutcome, JoinTarget } from "@x/swim";
import { endpointText } from "@x/swim/address/internal";
import { setBounded } from "../core/bounded-map.ts";
import type { OwnRun } from "../events/own-run.ts";
import type { SerfContext } from "../serf-context.ts";
import { knownAddresses } from "./address-search.ts";

/** How many addresses are remembered; the latest ones. */
const ADDRESS_LIMIT = 1_024;

/** The addresses at which this member's cluster is, until it has reached one. */
export class SoughtCluster {
  readonly #context: SerfContext;
  readonly #own: OwnRun;
  readonly #addresses = new Map<string, true>();
  /** Whether a join that fails is tried again. */
  #willRetry = false;

  constructor(context: SerfContext, own: OwnRun) {
    this.#context = context;
    this.#own = own;
  }

  /** This member is going to try until it has joined. */
  expect(): void {
    this.#willRetry = true;
    this.#seek();
  }

  /** A join begins. */
  noteTargets(targets: readonly JoinTarget[]): void {
    this.#seek();
    if (!this.#own.isJoining || targets.length === 0) return;
    const others = this.#others(targets).map(({ endpoint }) => endpointText(endpoint));
    const known = knownAddresses(this.#context);
    // It is its own seed, or has met one before it knew the address.
    if (others.length === 0 || others.some((one) => known.has(one))) this.#own.isJoining = false;
    for (const address of others) setBounded(this.#addresses, address, true, ADDRESS_LIMIT);
  }

  /** A join has ended. A member may answer at another address than the one that it advertises. */
  noteOutcome(targets: readonly JoinTarget[], { failures }: JoinOutcome, nowMs: number): void {
    const failed = new Set(failures.map(({ target }) => target));
    const hasAnswer = this.#others(targets).some((target) => !failed.has(target));
    if (hasAnswer && this.#context.registry.size > 1) this.#own.arrive(nowMs);
    else if (!this.#willRetry) this.#own.isJoining = false;
  }

  /** A member has appeared. */
  noteMember(endpoint: Endpoint, nowMs: number): void {
    if (this.#own.isJoining && this.#addresses.has(endpointText(endpoint))) this.#own.arrive(nowMs);
  }

  /** A member that has restarted from its snapshot is in its cluster already. */
  #seek(): void {
    const { environment, name, registry } = this.#context;
    const { alive = [], failed = [] } = environment.recovered ?? {};
    if (registry.size > 1 || [...alive, ...failed].some(([other]) => other !== name)) return;
    this.#own.isJoining = true;
  }

  #others(targets: readonly JoinTarget[]): readonly JoinTarget[] {
    const own = endpointText(this.#context.swim.localMember.endpoint);
    return targets.filter(({ endpoint }) => endpointText(endpoint) !== own);
  }
}
