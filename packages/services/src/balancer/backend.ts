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
/** The probation after an ejection, relative to how long the backend has been unreliable. */
const PROBATION_RATIO = 4;
const MAX_PROBATION_MS = 5_000;
/**
 * How long a failure keeps a backend from counting as healthy. A backend that gets no traffic, such
 * as one in another zone, has no success that would clear the failure.
 */
const FAILURE_MEMORY_MS = 5_000;
/**
 * How long a timeout is evidence of overload. This must span several calls of a quiet client, or the
 * retries of many such clients would sustain the overload.
 */
const OVERLOAD_MEMORY_MS = 60_000;
/** A response that takes this share of the timeout has probably waited in a queue. */
const SLOW_RESPONSE_RATIO = 0.75;

/** One address of a service. Instances with the same address share a backend. */
export class Backend<Member extends TaggedMember> {
  readonly address: string;
  instance: Instance<Member>;
  weight = 0;
  #inFlight = 0;
  /** When a request last found no other request in flight. */
  #busySinceMs = -Infinity;
  #consecutiveFailures = 0;
  #failingSinceMs = -Infinity;
  #lastFailureMs = -Infinity;
  #lastTimeoutMs = -Infinity;
  #ejectedUntilMs = -Infinity;
  /** Like `#failingSinceMs`, but a success during probation does not restart it. */
  #unreliableSinceMs = -Infinity;
  #probationUntilMs = -Infinity;
  /** The start time of the newest attempt that has succeeded. */
  #newestSuccessStartMs = -Infinity;
  #lastSuccessMs = -Infinity;

  constructor(address: string, instance: Instance<Member>) {
    this.address = address;
    this.instance = instance;
  }

  get inFlight(): number {
    return this.#inFlight;
  }

  /** Whether an attempt has failed since the last success. */
  get isFailing(): boolean {
    return this.#consecutiveFailures > 0;
  }

  /** Whether the backend is out of rotation. */
  isEjected(nowMs: number): boolean {
    return nowMs < this.#ejectedUntilMs;
  }

  /** Whether the backend is ejected, or was until recently. */
  isOnProbation(nowMs: number): boolean {
    return nowMs < this.#probationUntilMs;
  }

  /** When the ejection ends, or else the probation. `Infinity` if both have ended. */
  nextChangeMs(nowMs: number): number {
    if (this.isEjected(nowMs)) return this.#ejectedUntilMs;
    return this.isOnProbation(nowMs) ? this.#probationUntilMs : Infinity;
  }

  isHealthy(nowMs: number): boolean {
    const hasJustFailed = this.isFailing && nowMs < this.#lastFailureMs + FAILURE_MEMORY_MS;
    return !hasJustFailed && !this.isEjected(nowMs);
  }

  /**
   * Whether the backend has timed out recently, with no sign since then that the service recovered.
   *
   * @param serviceSuccessMs - when an attempt last succeeded on any backend.
   */
  seemsOverloaded(serviceSuccessMs: number, nowMs: number): boolean {
    return this.#lastTimeoutMs > Math.max(serviceSuccessMs, nowMs - OVERLOAD_MEMORY_MS);
  }

  /** Whether an attempt that has just timed out was waiting in a queue that still moves. */
  wasQueueing(startMs: number, nowMs: number): boolean {
    const latencyMs = this.#lastSuccessMs - this.#newestSuccessStartMs;
    return this.#lastSuccessMs > startMs && latencyMs > SLOW_RESPONSE_RATIO * (nowMs - startMs);
  }

  /** Whether several requests are in flight, and the backend has not been idle after `sinceMs`. */
  hasQueueSince(sinceMs: number): boolean {
    return this.#inFlight > 1 && this.#busySinceMs <= sinceMs;
  }

  /** Whether an attempt that started at `startMs` or later has succeeded. */
  hasAnsweredSince(startMs: number): boolean {
    return this.#newestSuccessStartMs >= startMs;
  }

  recordStart(nowMs: number): void {
    if (this.#inFlight === 0) this.#busySinceMs = nowMs;
    this.#inFlight += 1;
  }

  recordEnd(): void {
    this.#inFlight -= 1;
  }

  recordSuccess(startMs: number, nowMs: number): void {
    this.#consecutiveFailures = 0;
    this.#newestSuccessStartMs = Math.max(this.#newestSuccessStartMs, startMs);
    this.#lastSuccessMs = nowMs;
  }

  /** A refused connection ejects the backend at once, because the request cannot be its cause. */
  recordFailure(failure: "error" | "refused" | "reset" | "timeout", nowMs: number): void {
    if (!this.isFailing) this.#failingSinceMs = nowMs;
    this.#consecutiveFailures += 1;
    this.#lastFailureMs = nowMs;
    if (failure === "timeout") this.#lastTimeoutMs = nowMs;
    if (failure === "refused" || this.#consecutiveFailures >= CONSECUTIVE_FAILURES_TO_EJECT)
      this.#eject(nowMs);
  }

  #eject(nowMs: number): void {
    if (!this.isOnProbation(nowMs)) this.#unreliableSinceMs = this.#failingSinceMs;
    const backoffMs = EJECTION_RATIO * (nowMs - this.#failingSinceMs);
    this.#ejectedUntilMs = nowMs + Math.min(Math.max(backoffMs, MIN_EJECTION_MS), MAX_EJECTION_MS);
    const probationMs = PROBATION_RATIO * (this.#ejectedUntilMs - this.#unreliableSinceMs);
    this.#probationUntilMs = this.#ejectedUntilMs + Math.min(probationMs, MAX_PROBATION_MS);
  }
}
