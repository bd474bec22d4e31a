/**
 * Notices when a member that was told where to join has reached that cluster: one of the addresses has answered, or a
 * member with such an address has appeared. That somebody else has reached this member is not enough.
 *
 * This decides only who gets its latest events (`events/local-session.ts`).
 */
import type { Endpoint, JoinOutcome, JoinTarget } from "@x/swim";
import { endpointText } from "@x/swim/address/internal";
import { setBounded } from "../core/bounded-map.ts";
import type { LocalSession } from "../events/local-session.ts";
import type { SerfContext } from "../serf-context.ts";
import { knownAddresses } from "./reconnect-loop.ts";

/** How many addresses are remembered; the latest ones. */
const ADDRESS_LIMIT = 1_024;

/** The addresses at which this member's cluster is, until it has reached one. */
export class TargetClusterDetector {
  readonly #context: SerfContext;
  readonly #localSession: LocalSession;
  readonly #addresses = new Map<string, true>();
  /** Whether a join that fails is tried again. */
  #willRetry = false;

  constructor(context: SerfContext, localSession: LocalSession) {
    this.#context = context;
    this.#localSession = localSession;
  }

  /** This member is going to try until it has joined. */
  expectRetries(): void {
    this.#willRetry = true;
    this.#markJoining();
  }

  /** A join begins. */
  noteTargets(targets: readonly JoinTarget[]): void {
    this.#markJoining();
    if (!this.#localSession.isJoining || targets.length === 0) return;
    const others = this.#withoutSelf(targets).map(({ endpoint }) => endpointText(endpoint));
    const known = knownAddresses(this.#context);
    // It is its own seed, or has met one before it knew the address.
    if (others.length === 0 || others.some((one) => known.has(one)))
      this.#localSession.isJoining = false;
    for (const address of others) setBounded(this.#addresses, address, true, ADDRESS_LIMIT);
  }

  /** A join has ended. A member may answer at another address than the one that it advertises. */
  noteOutcome(targets: readonly JoinTarget[], { failures }: JoinOutcome, nowMs: number): void {
    const failed = new Set(failures.map(({ target }) => target));
    const hasAnswer = this.#withoutSelf(targets).some((target) => !failed.has(target));
    if (hasAnswer && this.#context.registry.size > 1) this.#localSession.markJoined(nowMs);
    else if (!this.#willRetry) this.#localSession.isJoining = false;
  }

  /** A member has appeared. */
  noteMember(endpoint: Endpoint, nowMs: number): void {
    if (this.#localSession.isJoining && this.#addresses.has(endpointText(endpoint)))
      this.#localSession.markJoined(nowMs);
  }

  /** A member that has restarted from its snapshot is in its cluster already. */
  #markJoining(): void {
    const { environment, name, registry } = this.#context;
    const { alive = [], failed = [] } = environment.recovered ?? {};
    if (registry.size > 1 || [...alive, ...failed].some(([other]) => other !== name)) return;
    this.#localSession.isJoining = true;
  }

  #withoutSelf(targets: readonly JoinTarget[]): readonly JoinTarget[] {
    const localSession = endpointText(this.#context.swim.localMember.endpoint);
    return targets.filter(({ endpoint }) => endpointText(endpoint) !== localSession);
  }
}
