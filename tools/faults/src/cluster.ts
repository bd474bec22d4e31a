/** A cluster under test, and what is measured while something goes wrong in it. */
import type { FaultMember } from "./member.ts";

/** What a fault did to a cluster. Times are in milliseconds. What does not apply is absent. */
export interface FaultFigures {
  /** From the fault until every other member lists the victims as failed. */
  readonly detectMs?: number;
  /** Times that a member called a healthy one failed. */
  readonly falseFailures?: number;
  /** From the end of the fault until all members list the same, true statuses. */
  readonly agreeMs: number;
  /** Of each thousand deliveries of user events, those that never came. */
  readonly lostPerThousand?: number;
  readonly cpuMsPerMemberMinute: number;
  readonly datagramsPerMemberMinute: number;
}

const pollMs = 100;
/** After this long without agreement the time is given as this. */
export const waitTimeoutMs = 120_000;

/**
 * Polls until the condition holds.
 *
 * @returns milliseconds it took, or `undefined` if it did not hold in time.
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
  /** The observer that kept `list` from being true. */
  #disagreed: FaultMember | undefined;

  constructor(members: readonly FaultMember[]) {
    this.members = members;
  }

  get running(): readonly FaultMember[] {
    return this.members.filter((member) => member.isRunning);
  }

  /**
   * Whether every observer lists each of these members with this status.
   *
   * Asks one observer after the other, and first the one that disagreed last. So polling costs the
   * members hardly any processor time, which is measured.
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

  /** Waits until all members list all as alive. @returns how long it took, at most `waitTimeoutMs`. */
  async agreement(): Promise<number> {
    return (await timeUntil(() => this.list(this.running, this.members, "alive"))) ?? waitTimeoutMs;
  }

  /** Deliveries that are missing, of those that these events owe to these members. */
  missing(events: readonly string[], receivers: readonly FaultMember[]): number {
    return receivers
      .map(({ heard }) => events.filter((event) => !heard.has(event)).length)
      .reduce((sum, count) => sum + count, 0);
  }

  /** Sends an event a second, each from another healthy member, until `end` is called. */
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
