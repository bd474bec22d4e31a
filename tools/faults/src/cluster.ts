/** A cluster under fault injection, with helpers that measure convergence and event loss. */
import type { FaultMember } from "./member.ts";

/** The measured effects of one fault. Times are in milliseconds. */
export interface FaultFigures {
  /** From the fault until every other member lists the victims as failed. */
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
/** The default polling timeout. A cluster that never converges is reported with this time. */
export const waitTimeoutMs = 120_000;

/**
 * Polls until the condition holds.
 *
 * @returns the elapsed milliseconds, or `undefined` on timeout.
 */
export async function timeUntil(
  holds: () => Promise<boolean>,
  limitMs: number = waitTimeoutMs,
  pauseMs: number = pollMs,
): Promise<number | undefined> {
  const start = performance.now();
  for (;;) {
    const holdsNow = await holds();
    const waitedMs = performance.now() - start;
    if (holdsNow) return waitedMs;
    if (waitedMs > limitMs) return undefined;
    await pause(pauseMs);
  }
}

export function pause(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}

/** All members of one test, in order. */
export class FaultCluster {
  readonly members: readonly FaultMember[];
  #eventCount = 0;
  /** The observer that most recently made `list` return false. */
  #disagreed: FaultMember | undefined;

  constructor(members: readonly FaultMember[]) {
    this.members = members;
  }

  get running(): readonly FaultMember[] {
    return this.members.filter((member) => member.isRunning);
  }

  /**
   * Checks whether every observer lists every subject with the given status.
   *
   * Polling must not distort the measured CPU time. It therefore stops at the first mismatch, and
   * starts with the observer that disagreed last time.
   */
  async list(
    observers: readonly FaultMember[],
    subjects: readonly FaultMember[],
    status: string,
  ): Promise<boolean> {
    const last = this.#disagreed;
    const isLast = (observer: FaultMember): number => Number(observer === last);
    for (const observer of observers.toSorted((left, right) => isLast(right) - isLast(left))) {
      const view = await observer.statuses();
      if (subjects.every(({ name }) => view.get(name) === status)) continue;
      this.#disagreed = observer;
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
    const talking = (async () => {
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
        await talking;
        return sent;
      },
    };
  }
}
