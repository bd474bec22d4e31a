/**
 * Joins a cluster by exchanging state with some of its members.
 *
 * Deviation: the reference contacts one address after the other, and waits for the timeout of each address
 * that does not answer. Here up to `joinParallelism` addresses are contacted at once.
 *
 * Source: behaviour specification §9.
 */
import type { Endpoint } from "../endpoint.ts";
import type { ExchangeFailure } from "../streams/stream-exchange.ts";
import type { ExchangeFailureCode } from "../swim-report.ts";
import type { WireErrorCode } from "../wire/index.ts";
import type { PushPull } from "./push-pull.ts";

/** One address to contact. */
export interface JoinTarget {
  /** The member's name, if the user gave one (`name/host:port`). */
  readonly name?: string;
  readonly endpoint: Endpoint;
  /** The address as the user wrote it, for error messages. */
  readonly text: string;
}

/** One address that could not be joined, with the reason. */
export interface JoinFailure {
  readonly target: JoinTarget;
  readonly code?: ExchangeFailureCode;
  /** Why one side refused the bytes of the other, if that is known. */
  readonly wireCode?: WireErrorCode;
  readonly message: string;
}

/** How many push/pulls succeeded, and why the others failed, in the order of the targets. */
export interface JoinOutcome {
  readonly joinedCount: number;
  readonly failures: readonly JoinFailure[];
}

/** Contacts every target once. Calls `settled` when all have answered or failed. */
export function joinCluster(
  pushPull: PushPull,
  targets: readonly JoinTarget[],
  parallelism: number,
  nowMs: number,
  settled: (outcome: JoinOutcome) => void,
): void {
  const failures: (JoinFailure | undefined)[] = targets.map(() => undefined);
  let joinedCount = 0;
  let next = 0;
  let pendingCount = targets.length;
  if (pendingCount === 0) return settled({ joinedCount, failures: [] });

  const contactNext = (atMs: number): void => {
    const place = next;
    const target = targets[place];
    next += 1;
    if (target === undefined) return;
    const partner = { name: target.name ?? "", endpoint: target.endpoint };
    pushPull.exchange(partner, true, atMs, (failure, settledMs) => {
      if (failure === undefined) joinedCount += 1;
      else failures[place] = failureAt(target, failure);
      pendingCount -= 1;
      if (pendingCount > 0) return contactNext(settledMs);
      settled({ joinedCount, failures: failures.filter((each) => each !== undefined) });
    });
  };
  for (let started = 0; started < parallelism; started += 1) contactNext(nowMs);
}

function failureAt(target: JoinTarget, { code, message, wireCode }: ExchangeFailure): JoinFailure {
  return { target, code, message, ...(wireCode && { wireCode }) };
}
