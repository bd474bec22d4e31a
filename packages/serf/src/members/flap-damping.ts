/**
 * Keeps a member `failed` for the user while it fails and returns again and again (it flaps).
 *
 * When the network of a member is unstable, the others declare it dead, it refutes that, and they
 * declare it dead again. SWIM must follow every change; users need not. A member flaps if it failed
 * several times in a short time, or once together with suspicions that it refuted. If such a member
 * comes back by a refutation alone, it stays `failed` for the user until it has been stable for a
 * while: alive for SWIM, and suspected by nobody. A join intent newer than the last failure ends
 * that at once. A process sends one when it starts or is told to join; a flapping member sends
 * none.
 *
 * This is local: nothing changes on the wire, and SWIM treats the member as always.
 *
 * A member is not blamed if the cause is the network, or this member itself:
 *
 * - Failures do not count in a partition (`partition-detector.ts`) or an outage (`outage-detector.ts`).
 * - A failure does not count if a refused connection has hastened it, as when a firewall is reloaded.
 * - Suspicions do not count for a while if a third of the others were suspected by mistake.
 * - Nobody is held if a third of the others flap.
 *
 * Deviation: the reference shows every change.
 *
 * Source: damping as in RFC 2439 §4, but with the results of the failure detector instead of a
 * decay.
 */
import type { RegistryEntry } from "./member-registry.ts";
import { OutageDetector } from "./outage-detector.ts";
import type { SerfContext } from "../serf-context.ts";
import type { LamportTime } from "../serf-event.ts";
import { minSuspicionMs, profileTiming, type Timer } from "@x/swim/core/internal";

/** The greatest share of the other members that may be held. */
const MAX_HELD_SHARE = 1 / 3;
/** This many refuted suspicions count as one failure. */
const SUSPICIONS_PER_FAILURE = 2;
/**
 * Only some members see the refusal that halves a suspicion. The others know it by the time: the failure comes within
 * this share of the accuser's minimum suspicion timeout.
 */
const EARLY_FAILURE_SHARE = 3 / 4;

/** The failures and suspicions of one member that followed each other closely. */
interface FlapHistory {
  failureCount: number;
  suspicionCount: number;
  /** Whether it flaps: if it comes back, it is held. */
  isFlapping: boolean;
  /** Time of its last failure or suspicion, or when it was last shown as alive again. */
  lastIncidentMs: number;
  /** Lamport time of the last known intent at the time of the last failure. */
  statusTime: LamportTime;
  /** Whether it is alive but shown as failed. */
  isHeld: boolean;
  /** Runs while it is stable. */
  timer: Timer | undefined;
}

/** Counts the recent failures of each member, and decides which are *held*: shown as failed although alive. */
export class FlapDamping {
  readonly #context: SerfContext;
  readonly #onReleased: (name: string, nowMs: number) => void;
  /** By name, oldest entry first. */
  readonly #histories = new Map<string, FlapHistory>();
  readonly #held = new Set<string>();
  /** How many of the streaks belong to flapping members. */
  #flappingCount = 0;
  /** How many of the streaks have suspicions. */
  #suspectedCount = 0;
  #ignoresSuspicionsUntilMs = -Infinity;
  readonly #outages: OutageDetector;

  /** @param released - called when a held member counts as alive again. */
  constructor(context: SerfContext, released: (name: string, nowMs: number) => void) {
    this.#context = context;
    this.#outages = new OutageDetector(context);
    this.#onReleased = released;
  }

  /** Members that are alive but shown as failed. */
  get heldCount(): number {
    return this.#held.size;
  }

  /** Members whose failures are remembered; at most `flapMemberLimit`. */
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
   * SWIM has declared the member dead.
   *
   * @param accuserMinMs - the accuser's minimum suspicion timeout, if it has announced one.
   */
  noteFailure(entry: RegistryEntry, nowMs: number, accuserMinMs?: number): void {
    const suspectedMs = this.#outages.endSuspicion(entry.name) ?? Infinity;
    const history = this.#recordIncident(entry.name, nowMs);
    if (history === undefined) return;
    this.#stopHolding(entry.name, history);
    history.statusTime = entry.statusTime;
    const isHastened =
      suspectedMs < EARLY_FAILURE_SHARE * (accuserMinMs ?? this.#assumedMinSuspicionMs);
    if (isHastened || this.#outages.isOutage(nowMs)) return;
    history.failureCount += 1;
    this.#updateFlapping(history);
    if (!this.#isShareSmall()) this.#releaseAll(nowMs);
  }

  /** An accuser that announces no timeout uses the defaults, or is an earlier release that is tuned like this member. */
  get #assumedMinSuspicionMs(): number {
    const { options, swim } = this.#context;
    const timings = [options.swim, profileTiming(options.swim.profile)];
    return Math.min(...timings.map((timing) => minSuspicionMs(swim.estimatedSize, timing)));
  }

  /** SWIM sees a failed member alive again. @returns whether it stays failed for the user. */
  holds(entry: RegistryEntry, nowMs: number): boolean {
    const { flapStableMs, flapWindowMs } = this.#context.options;
    const history = this.#histories.get(entry.name);
    if (history === undefined || !history.isFlapping) return false;
    if (entry.statusTime > history.statusTime || !this.#isShareSmall()) return false;
    // It was away for a long time, so it does not flap any more.
    if (nowMs - history.lastIncidentMs > flapWindowMs) return false;
    history.isHeld = true;
    this.#held.add(entry.name);
    this.#awaitStable(entry.name, history, nowMs);
    const { failureCount } = history;
    const member = entry.member;
    this.#context.report({ kind: "flap-held", member, failureCount, stableMs: flapStableMs });
    return true;
  }

  /** Some member suspects it. */
  noteSuspected(name: string): void {
    this.#outages.beginSuspicion(name);
    const history = this.#histories.get(name);
    if (history !== undefined) this.#stopTimer(history);
  }

  /** It has refuted a suspicion. */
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
    if (this.#isShareSmall(this.#suspectedCount)) return;
    for (const each of this.#histories.values()) each.suspicionCount = 0;
    this.#suspectedCount = 0;
    this.#ignoresSuspicionsUntilMs = nowMs + this.#context.options.flapWindowMs;
  }

  /** From now on it must stay stable. */
  #awaitStable(name: string, history: FlapHistory, nowMs: number): void {
    const { options, timers } = this.#context;
    this.#stopTimer(history);
    history.timer = timers.set(nowMs + options.flapStableMs, (atMs) =>
      this.#release(name, history, atMs),
    );
  }

  /** A join intent newer than any before: the member was restarted or told to join. */
  noteJoin(name: string, nowMs: number): void {
    const history = this.#histories.get(name);
    if (history?.isHeld === true) this.#release(name, history, nowMs);
  }

  /** The member was erased, or has announced its leave. */
  forget(name: string): void {
    this.#outages.endSuspicion(name);
    const history = this.#histories.get(name);
    if (history === undefined) return;
    this.#stopHolding(name, history);
    this.#remove(name, history);
  }

  /** Removes old streaks. The owner calls it from time to time. */
  expire(nowMs: number): void {
    for (const [name, history] of this.#histories) {
      if (this.#isExpired(history, nowMs)) this.#remove(name, history);
    }
  }

  #isExpired(history: FlapHistory, nowMs: number): boolean {
    return !history.isHeld && nowMs - history.lastIncidentMs > this.#context.options.flapWindowMs;
  }

  /** @returns the current streak or a new one; `undefined` if there is no room. */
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

  /** Removes the oldest entry that is not held, since nothing else would release a held one. */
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

  #isShareSmall(count: number = this.#flappingCount): boolean {
    const otherCount = this.#context.registry.size - 1;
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
