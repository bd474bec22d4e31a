/** Runs the attempts of a call on the instances that the load balancer chooses, with timeouts. */
import type { LogWriter } from "@x/swim/internal";
import type { Clock } from "@x/swim/node";
import {
  type AttemptOutcome,
  type Backend,
  type BalancerOptions,
  LoadBalancer,
  shownState,
  type TaggedMember,
} from "../../internal.ts";
import type { FollowedServices } from "../followed-services.ts";
import { ServiceClientError } from "./client-error.ts";
import { forwardAbort } from "./forward-abort.ts";

/** The protocol-specific part of a call. */
export interface Operation<Member extends TaggedMember, Result> {
  /**
   * Runs one attempt against a backend.
   *
   * @param signal - `undefined` if nothing can abort the attempt. No signal is created in that
   *   case, because passing a signal slows `fetch` down.
   */
  send(backend: Backend<Member>, signal: AbortSignal | undefined): Result | PromiseLike<Result>;
  outcomeOf(settled: PromiseSettledResult<Result>): AttemptOutcome;
  isSafeToRetry(settled: PromiseSettledResult<Result>): boolean;
  /** Releases a result that the caller will not get, because the call is retried. */
  discard?(result: Result): void;
  /**
   * Returns the part of a result that is still streaming in, such as a response body. The caller's
   * signal must still be able to abort it after the call has returned.
   */
  streamOf?(result: Result): object | null;
}

interface Limits {
  readonly signal: AbortSignal | undefined;
  readonly attemptTimeoutMs: number;
}

interface RetryLoopOptions extends BalancerOptions {
  readonly clock: Clock;
  readonly log: LogWriter | undefined;
}

const EJECTION_REASONS: Partial<Record<AttemptOutcome, string>> = {
  error: "repeated errors or 5xx responses",
  refused: "a refused connection",
  unreachable: "a timeout or connection error",
};

/**
 * Stops forwarding a caller's abort to a response body once the body is garbage-collected. This
 * cannot be done sooner, because a body has no event that signals its end.
 */
const streamCleanups = /* @__PURE__ */ new FinalizationRegistry<() => void>((cleanUp) => cleanUp());

/** Runs calls to one service, with retries and per-attempt timeouts. */
export class RetryLoop<Member extends TaggedMember> {
  readonly #services: FollowedServices<Member>;
  readonly #service: string;
  readonly #clock: Clock;
  readonly #log: LogWriter | undefined;
  readonly #balancer: LoadBalancer<Member>;

  constructor(services: FollowedServices<Member>, options: RetryLoopOptions) {
    this.#services = services;
    this.#service = options.service;
    this.#clock = options.clock;
    this.#log = options.log;
    this.#balancer = new LoadBalancer(services, options);
  }

  /** Settles with the result or error of the last attempt. */
  async run<Result>(operation: Operation<Member, Result>, limits: Limits): Promise<Result> {
    limits.signal?.throwIfAborted();
    let attempt = this.#balancer.start(this.#clock.nowMs());
    if (attempt === undefined) throw this.#noInstanceError();
    for (;;) {
      const isAbortable = limits.signal !== undefined || limits.attemptTimeoutMs < Infinity;
      const controller = isAbortable ? new AbortController() : undefined;
      let settled: PromiseSettledResult<Result>;
      try {
        const value: Result = await (controller === undefined
          ? operation.send(attempt.backend, undefined)
          : this.#sendAbortable(operation, attempt.backend, { ...limits, controller }));
        settled = { status: "fulfilled", value };
      } catch (reason) {
        settled = { status: "rejected", reason };
      }
      const outcome = abortOutcome(limits.signal, controller) ?? operation.outcomeOf(settled);
      const nowMs = this.#clock.nowMs();
      if (this.#balancer.finish(attempt, outcome, nowMs))
        this.#logEjection(attempt.backend, outcome);
      attempt = operation.isSafeToRetry(settled)
        ? this.#balancer.retry(attempt, outcome, nowMs)
        : undefined;
      if (attempt === undefined) {
        if (settled.status === "rejected") throw settled.reason;
        return settled.value;
      }
      if (settled.status === "fulfilled") operation.discard?.(settled.value);
    }
  }

  /** Rejects on a timeout or an abort, even if the operation ignores its signal. */
  async #sendAbortable<Result>(
    operation: Operation<Member, Result>,
    backend: Backend<Member>,
    { signal, attemptTimeoutMs, controller }: Limits & { readonly controller: AbortController },
  ): Promise<Result> {
    const timer = this.#clock.startTimer(() => {
      const problem = `did not respond within ${attemptTimeoutMs} ms at ${backend.address}`;
      controller.abort(this.#error("attempt-timeout", problem));
    }, attemptTimeoutMs);
    const stopForwarding = signal && forwardAbort(signal, controller);
    let stream: object | null | undefined;
    try {
      const result = await untilAborted(controller.signal, () =>
        operation.send(backend, controller.signal),
      );
      stream = signal && operation.streamOf?.(result);
      return result;
    } finally {
      timer.cancel();
      if (stopForwarding && stream) streamCleanups.register(stream, stopForwarding);
      else stopForwarding?.();
    }
  }

  #logEjection({ address, instance }: Backend<Member>, outcome: AttemptOutcome): void {
    const target = `${JSON.stringify(this.#service)} on ${JSON.stringify(instance.member.name)}`;
    this.#log?.(
      "warn",
      `client: Ejected ${target} (${address}) after ${EJECTION_REASONS[outcome]}`,
    );
  }

  #noInstanceError(): ServiceClientError {
    const { state = "complete", incomplete } = this.#services;
    const states = new Set(this.#services.service(this.#service)?.instances.map(shownState));
    const problem =
      states.size === 0
        ? "has no instances"
        : `has no usable instance (instance states: ${[...states].join(", ")})`;
    const list = `The service list is ${state}${incomplete === "" ? "" : `: ${incomplete}`}`;
    const hint =
      states.size === 0 && state === "complete"
        ? ", so check the service's name, and that it is running"
        : "";
    return this.#error("no-instance", `${problem}. ${list}${hint}`);
  }

  #error(code: ServiceClientError["code"], problem: string): ServiceClientError {
    const service = this.#service;
    const listState = this.#services.state ?? "complete";
    const message = `Service ${JSON.stringify(service)} ${problem}`;
    return new ServiceClientError(message, { code, service, listState });
  }
}

/**
 * Returns the outcome of an aborted attempt, or `undefined` if it was not aborted. If the caller
 * did not abort it, the attempt timed out, which counts as `unreachable`.
 */
function abortOutcome(
  caller: AbortSignal | undefined,
  attempt: AbortController | undefined,
): AttemptOutcome | undefined {
  if (caller?.aborted) return "cancelled";
  return attempt?.signal.aborted ? "unreachable" : undefined;
}

async function untilAborted<Result>(
  signal: AbortSignal,
  run: () => Result | PromiseLike<Result>,
): Promise<Result> {
  let onAbort = (): void => {};
  try {
    return await new Promise<Result>((resolve, reject) => {
      onAbort = () => reject(signal.reason);
      signal.addEventListener("abort", onAbort);
      Promise.resolve(run()).then(resolve, reject);
    });
  } finally {
    signal.removeEventListener("abort", onAbort);
  }
}
