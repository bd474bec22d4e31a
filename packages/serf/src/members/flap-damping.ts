/**
 * Flap damping: keeps reporting a member as `failed` while it repeatedly fails and recovers.
 *
 * A member on an unstable network is declared dead, refutes its death and is declared dead again.
 * SWIM must track every transition, but applications need not see them all. A member is flapping if
 * it fails several times in a short period. Refuted suspicions count as partial failures.
 *
 * When a flapping member refutes its death, it is *held*: the application sees it as `failed` until
 * it has been alive and unsuspected for `flapStableMs`. A new join intent releases the member
 * immediately. Such an intent comes from a restart or an explicit join, never from an unstable
 * link.
 *
 * Damping is local and affects neither the wire protocol nor SWIM.
 *
 * These rules avoid penalising a member for problems in the network or on the local machine:
 *
 * - Failures are ignored during a partition (`partition-detector.ts`) or an outage
 *   (`outage-detector.ts`).
 * - A failure is ignored if a refused connection shortened the suspicion timeout, which can happen
 *   during a firewall reload.
 * - Suspicions are ignored for `flapWindowMs` if over a third of the peers were falsely suspected.
 * - No member is held if over a third of the peers are flapping.
 *
 * Deviation: HashiCorp Serf reports every transition.
 *
 * Source: route flap damping (RFC 2439 §4), using failure detector results instead of a decaying
 * penalty.
 */
import type { RegistryEntry } from "./member-registry.ts";
import { OutageDetector } from "./outage-detector.ts";
import type { SerfContext } from "../serf-context.ts";
import type { LamportTime } from "../serf-event.ts";
import { minSuspicionMs, profileTiming } from "@x/swim/internal";
import type { Timer } from "@x/swim/support/internal";

/**
 * The maximum fraction of peers that may be held, that is, reported as failed although they are
 * alive. If more peers are flapping, the problem is probably local or in the network.
 */
const MAX_HELD_SHARE = 1 / 3;
/** This many refuted suspicions count as one failure. */
const SUSPICIONS_PER_FAILURE = 2;
/**
 * The threshold for an *early* failure, which does not count as flapping.
 *
 * A refused connection, as in a firewall reload, halves the suspicion timeout. Only some members
 * see the refusal, so this member infers it from timing. A failure is early if the suspicion lasted
 * less than this fraction of the accuser's minimum suspicion timeout. The accuser is the member
 * that declared the failure.
 */
const EARLY_FAILURE_SHARE = 3 / 4;

/** A member's recent failures and refuted suspicions. */
interface FlapHistory {
  failureCount: number;
  suspicionCount: number;
  /**
   * Whether the member has reached `flapFailureLimit`. If so, it is still reported as failed for a
   * while after it recovers.
   */
  isFlapping: boolean;
  /**
   * The last time that the member failed, refuted a suspicion, or was released from the held state.
   */
  lastIncidentMs: number;
  /**
   * The Lamport time that the member's latest intent had when the member last failed. A newer
   * intent shows that the member has since restarted or joined explicitly.
   */
  statusTime: LamportTime;
  /** Whether the member is alive but reported as failed. */
  isHeld: boolean;
  /** Releases the held member after `flapStableMs`. A suspicion or failure cancels the timer. */
  timer: Timer | undefined;
}

/** Counts recent failures per member and decides which live members to keep reporting as failed. */
export class FlapDamping {
  readonly #context: SerfContext;
  readonly #onReleased: (name: string, nowMs: number) => void;
  /** Flap histories by member name, oldest first. */
  readonly #histories = new Map<string, FlapHistory>();
  readonly #held = new Set<string>();
  /** The number of histories with `isFlapping` set. */
  #flappingCount = 0;
  /** The number of histories with at least one refuted suspicion. */
  #suspectedCount = 0;
  #ignoresSuspicionsUntilMs = -Infinity;
  readonly #outages: OutageDetector;

  /**
   * @param onReleased - called when damping ends for a member, which should then be reported as
   *   alive.
   */
  constructor(context: SerfContext, onReleased: (name: string, nowMs: number) => void) {
    this.#context = context;
    this.#outages = new OutageDetector(context);
    this.#onReleased = onReleased;
  }

  /** The number of members that are alive but reported as failed. */
  get heldCount(): number {
    return this.#held.size;
  }

  /** The number of members with a flap history, at most `flapMemberLimit`. */
  get rememberedCount(): number {
    return this.#histories.size;
  }

  isHeld(name: string): boolean {
    return this.#held.has(name);
  }

  isFlapping(name: string): boolean {
    return this.#histories.get(name)?.isFlapping === true;
  }

  /**
   * Records that SWIM has declared the member dead.
   *
   * @param accuserMinMs - the minimum suspicion timeout of the member that declared the failure, if
   *   that member advertises its timeout.
   */
  noteFailure(entry: RegistryEntry, nowMs: number, accuserMinMs?: number): void {
    const suspectedMs = this.#outages.endSuspicion(entry.name) ?? Infinity;
    const history = this.#recordIncident(entry.name, nowMs);
    if (history === undefined) return;
    this.#stopHolding(entry.name, history);
    history.statusTime = entry.statusTime;
    const isEarlyFailure =
      suspectedMs < EARLY_FAILURE_SHARE * (accuserMinMs ?? this.#assumedMinSuspicionMs);
    if (isEarlyFailure || this.#outages.isOutage(nowMs)) return;
    history.failureCount += 1;
    this.#updateFlapping(history);
    if (!this.#isWithinShareLimit()) this.#releaseAll(nowMs);
  }

  /**
   * The minimum suspicion timeout to assume for a peer that declared a failure but does not
   * advertise its timeout. It is the lower of two candidates:
   *
   * - The default of the timing profile, in case the peer uses the defaults.
   * - This member's timeout, in case the peer runs an older release with the same configuration.
   */
  get #assumedMinSuspicionMs(): number {
    const { options, swim } = this.#context;
    const timings = [options.swim, profileTiming(options.swim.profile)];
    return Math.min(...timings.map((timing) => minSuspicionMs(swim.estimatedSize, timing)));
  }

  /**
   * Called when SWIM sees a failed member alive again. Holds the member if it is flapping.
   *
   * @returns whether the application should still see the member as failed.
   */
  holdIfFlapping(entry: RegistryEntry, nowMs: number): boolean {
    const { flapStableMs, flapWindowMs } = this.#context.options;
    const history = this.#histories.get(entry.name);
    if (history === undefined || !history.isFlapping) return false;
    if (entry.statusTime > history.statusTime || !this.#isWithinShareLimit()) return false;
    // A member that was down for longer than the flap window is no longer flapping.
    if (nowMs - history.lastIncidentMs > flapWindowMs) return false;
    history.isHeld = true;
    this.#held.add(entry.name);
    this.#awaitStable(entry.name, history, nowMs);
    const { failureCount } = history;
    const member = entry.member;
    this.#context.report({ kind: "flap-held", member, failureCount, stableMs: flapStableMs });
    return true;
  }

  /**
   * Records that the member is suspected. If the member is held, this cancels the timer that would
   * report it as alive again.
   */
  noteSuspected(name: string): void {
    this.#outages.beginSuspicion(name);
    const history = this.#histories.get(name);
    if (history !== undefined) this.#stopTimer(history);
  }

  /** Records a refuted suspicion, and restarts the release timer if the member is held. */
  noteRefuted(name: string, nowMs: number): void {
    this.#outages.endSuspicion(name);
    const history = this.#recordIncident(name, nowMs);
    if (history === undefined) return;
    if (nowMs >= this.#ignoresSuspicionsUntilMs) this.#countSuspicion(history, nowMs);
    if (history.isHeld) this.#awaitStable(name, history, nowMs);
  }

  #countSuspicion(history: FlapHistory, nowMs: number): void {
    if (history.suspicionCount === 0) this.#suspectedCount += 1;
    history.suspicionCount += 1;
    if (this.#isWithinShareLimit(this.#suspectedCount, (each) => each.suspicionCount > 0)) return;
    for (const each of this.#histories.values()) each.suspicionCount = 0;
    this.#suspectedCount = 0;
    this.#ignoresSuspicionsUntilMs = nowMs + this.#context.options.flapWindowMs;
  }

  /** Starts or restarts the timer that releases a held member after `flapStableMs`. */
  #awaitStable(name: string, history: FlapHistory, nowMs: number): void {
    const { options, timers } = this.#context;
    this.#stopTimer(history);
    history.timer = timers.set(nowMs + options.flapStableMs, (atMs) =>
      this.#release(name, history, atMs),
    );
  }

  /**
   * Handles a new join intent, which indicates a restart or an explicit join. If damping is holding
   * the member as failed, the member is reported as alive again.
   */
  noteJoin(name: string, nowMs: number): void {
    const history = this.#histories.get(name);
    if (history?.isHeld === true) this.#release(name, history, nowMs);
  }

  /** Discards the history of a member that was erased or has announced that it is leaving. */
  forget(name: string): void {
    this.#outages.endSuspicion(name);
    const history = this.#histories.get(name);
    if (history === undefined) return;
    this.#stopHolding(name, history);
    this.#remove(name, history);
  }

  /** Removes expired flap histories. Must be called periodically. */
  expire(nowMs: number): void {
    for (const [name, history] of this.#histories) {
      if (this.#isExpired(history, nowMs)) this.#remove(name, history);
    }
  }

  #isExpired(history: FlapHistory, nowMs: number): boolean {
    return !history.isHeld && nowMs - history.lastIncidentMs > this.#context.options.flapWindowMs;
  }

  /**
   * Records the time of a failure or refuted suspicion in the member's history, creating the
   * history if needed.
   *
   * @returns the history, or `undefined` if damping is disabled or the table is full.
   */
  #recordIncident(name: string, nowMs: number): FlapHistory | undefined {
    const { flapFailureLimit, flapMemberLimit } = this.#context.options;
    if (flapFailureLimit === 0) return undefined;
    const known = this.#histories.get(name);
    if (known !== undefined && !this.#isExpired(known, nowMs)) {
      known.lastIncidentMs = nowMs;
      return known;
    }
    if (known !== undefined) this.#remove(name, known);
    if (this.#histories.size >= flapMemberLimit) this.#makeRoom();
    if (this.#histories.size >= flapMemberLimit) return undefined;
    const history: FlapHistory = {
      failureCount: 0,
      suspicionCount: 0,
      isFlapping: false,
      lastIncidentMs: nowMs,
      statusTime: 0n,
      isHeld: false,
      timer: undefined,
    };
    this.#histories.set(name, history);
    return history;
  }

  /**
   * Evicts the oldest history. Held members are skipped, because they could never be released
   * without their history.
   */
  #makeRoom(): void {
    for (const [name, history] of this.#histories) {
      if (!history.isHeld) return this.#remove(name, history);
    }
  }

  #remove(name: string, history: FlapHistory): void {
    this.#histories.delete(name);
    if (history.isFlapping) this.#flappingCount -= 1;
    if (history.suspicionCount > 0) this.#suspectedCount -= 1;
  }

  #updateFlapping(history: FlapHistory): void {
    const { failureCount, suspicionCount } = history;
    const weight = failureCount + suspicionCount / SUSPICIONS_PER_FAILURE;
    if (history.isFlapping || weight < this.#context.options.flapFailureLimit) return;
    history.isFlapping = true;
    this.#flappingCount += 1;
  }

  /**
   * Whether `count` members, those that match `isCounted`, are a small enough share of the peers.
   * Any other member that has failed or left is only a tombstone, and is not a peer.
   */
  #isWithinShareLimit(
    count: number = this.#flappingCount,
    isCounted: (history: FlapHistory) => boolean = (each) => each.isFlapping,
  ): boolean {
    const { peerCount, registry } = this.#context;
    if (count <= peerCount * MAX_HELD_SHARE) return true;
    let otherCount = peerCount;
    for (const [name, history] of this.#histories) {
      if (isCounted(history) && registry.find(name)?.status === "failed") otherCount += 1;
    }
    return count <= Math.floor(otherCount * MAX_HELD_SHARE);
  }

  #releaseAll(nowMs: number): void {
    for (const [name, history] of this.#histories) {
      if (history.isHeld) this.#release(name, history, nowMs);
    }
  }

  #release(name: string, history: FlapHistory, nowMs: number): void {
    this.#stopHolding(name, history);
    history.lastIncidentMs = nowMs;
    this.#onReleased(name, nowMs);
  }

  #stopHolding(name: string, history: FlapHistory): void {
    this.#stopTimer(history);
    history.isHeld = false;
    this.#held.delete(name);
  }

  #stopTimer(history: FlapHistory): void {
    this.#context.timers.cancel(history.timer);
    history.timer = undefined;
  }
}
