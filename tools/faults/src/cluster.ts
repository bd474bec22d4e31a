/** A cluster under fault injection, with helpers that measure convergence and event loss. */
import type { FaultMember } from "./member.ts";

/** The measured effects of one fault. Times are in milliseconds. */
export interface FaultFigures {
  /**
   * Detection time: from the start of the fault until all other members list the affected members
   * as failed.
   */
  readonly detectMs?: number;
  /** False positives: how often a healthy member was declared failed. */
  readonly falseFailures?: number;
  /** Convergence time: from the end of the fault until all members list each other as alive. */
  readonly agreeMs: number;
  /** Missing user event deliveries per thousand expected deliveries. */
  readonly lostPerThousand?: number;
  readonly cpuMsPerMemberMinute: number;
  readonly datagramsPerMemberMinute: number;
}

const pollMs = 100;
/**
 * The default timeout of `timeUntil`. It is also reported as the convergence time of a cluster that
 * does not converge.
 */
export const waitTimeoutMs = 120_000;

/**
 * Polls until the condition holds.
 *
 * @returns the elapsed milliseconds, or `undefined` on timeout.
 */
export async function timeUntil(
  condition: () => Promise<boolean>,
  limitMs: number = waitTimeoutMs,
  pauseMs: number = pollMs,
): Promise<number | undefined> {
  const start = performance.now();
  for (;;) {
    const isMet = await condition();
    const waitedMs = performance.now() - start;
    if (isMet) return waitedMs;
    if (waitedMs > limitMs) return undefined;
    await pause(pauseMs);
  }
}

export function pause(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}

/**
 * The members of one fault-injection run, with methods that poll their member lists and send test
 * events.
 */
export class FaultCluster {
  readonly members: readonly FaultMember[];
  #eventCount = 0;
  /** The member whose member list most recently failed the check in `list`. */
  #lastMismatchObserver: FaultMember | undefined;

  constructor(members: readonly FaultMember[]) {
    this.members = members;
  }

  get running(): readonly FaultMember[] {
    return this.members.filter((member) => member.isRunning);
  }

  /**
   * Checks whether all of `observers` list all of `subjects` with the given status.
   *
   * Each member list that is requested adds to the CPU time being measured. To keep requests few,
   * the check stops at the first mismatch, and starts with the observer that had a mismatch last
   * time.
   */
  async list(
    observers: readonly FaultMember[],
    subjects: readonly FaultMember[],
    status: string,
  ): Promise<boolean> {
    const last = this.#lastMismatchObserver;
    const isLast = (observer: FaultMember): number => Number(observer === last);
    for (const observer of observers.toSorted((left, right) => isLast(right) - isLast(left))) {
      const view = await observer.statuses();
      if (subjects.every(({ name }) => view.get(name) === status)) continue;
      this.#lastMismatchObserver = observer;
      return false;
    }
    return true;
  }

  /** Waits until all members list each other as alive, and returns the elapsed milliseconds. */
  async agreement(): Promise<number> {
    return (await timeUntil(() => this.list(this.running, this.members, "alive"))) ?? waitTimeoutMs;
  }

  /** Counts the undelivered events, summed over all receivers. */
  missing(events: readonly string[], receivers: readonly FaultMember[]): number {
    return receivers
      .map(({ heard }) => events.filter((event) => !heard.has(event)).length)
      .reduce((sum, count) => sum + count, 0);
  }

  /** Sends one user event per second, rotating through the senders, until `end` is called. */
  talk(senders: readonly FaultMember[]): { end(): Promise<readonly string[]> } {
    const sent: string[] = [];
    let isOver = false;
    const sending = (async () => {
      while (!isOver) {
        const sender = senders[this.#eventCount % senders.length];
        const name = `event-${(this.#eventCount += 1)}`;
        await sender?.send(name);
        sent.push(name);
        await pause(1_000);
      }
    })();
    return {
      end: async () => {
        isOver = true;
        await sending;
        return sent;
      },
    };
  }
}
