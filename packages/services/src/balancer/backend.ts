/**
 * The load and health of one address, with passive outlier ejection.
 *
 * A client cannot tell a broken instance from a bad request or an overloaded service, and a
 * mistaken ejection moves load to the remaining instances. Ejections therefore start short, and
 * back off exponentially for as long as the failures continue.
 */
import type { Instance, TaggedMember } from "../instance/instance.ts";

const CONSECUTIVE_FAILURES_TO_EJECT = 3;
/** The length of an ejection, relative to how long the backend has been failing. */
const EJECTION_RATIO = 0.25;
const MIN_EJECTION_MS = 100;
const MAX_EJECTION_MS = 5_000;

/** One address of a service. Instances with the same address share a backend. */
export class Backend<Member extends TaggedMember> {
  readonly address: string;
  instance: Instance<Member>;
  weight = 0;
  inFlight = 0;
  #consecutiveFailures = 0;
  #failingSinceMs = -Infinity;
  #ejectedUntilMs = -Infinity;
  /** The start time of the newest attempt that has succeeded. */
  #newestSuccessStartMs = -Infinity;

  constructor(address: string, instance: Instance<Member>) {
    this.address = address;
    this.instance = instance;
  }

  get ejectedUntilMs(): number {
    return this.#ejectedUntilMs;
  }

  /** Whether an attempt has failed since the last success. */
  get isFailing(): boolean {
    return this.#consecutiveFailures > 0;
  }

  /** Whether the backend is out of rotation. */
  isEjected(nowMs: number): boolean {
    return nowMs < this.#ejectedUntilMs;
  }

  isHealthy(nowMs: number): boolean {
    return !this.isFailing && !this.isEjected(nowMs);
  }

  /** Whether a request sent at `startMs` would probably have had its response by now. */
  isKeepingUp(startMs: number): boolean {
    return !this.isFailing && (this.inFlight <= 1 || this.#newestSuccessStartMs >= startMs);
  }

  recordSuccess(startMs: number): void {
    this.#consecutiveFailures = 0;
    this.#newestSuccessStartMs = Math.max(this.#newestSuccessStartMs, startMs);
  }

  /** A refused connection ejects the backend at once, because the request cannot be its cause. */
  recordFailure(wasRefused: boolean, nowMs: number): void {
    if (!this.isFailing) this.#failingSinceMs = nowMs;
    this.#consecutiveFailures += 1;
    if (!wasRefused && this.#consecutiveFailures < CONSECUTIVE_FAILURES_TO_EJECT) return;
    const backoffMs = EJECTION_RATIO * (nowMs - this.#failingSinceMs);
    this.#ejectedUntilMs = nowMs + Math.min(Math.max(backoffMs, MIN_EJECTION_MS), MAX_EJECTION_MS);
  }
}
