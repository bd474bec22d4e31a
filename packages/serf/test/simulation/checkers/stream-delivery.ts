/**
 * Checks the guarantees for user events in docs/guides/events-and-queries.md: no loss, no
 * duplicates, and FIFO order per sender when there are no faults.
 */
import type { SerfEvent } from "@x/serf";

/** What one member has received from one sender. */
interface Received {
  readonly numbers: Set<number>;
  highest: number;
  lateCount: number;
  repeatedCount: number;
}

/** Assigns sequential names to a scenario's events, and tracks which members receive them. */
export class StreamDeliveryChecker {
  readonly #sentCounts = new Map<string, number>();
  readonly #received = new Map<string, Received>();

  /** Registers a new event from `sender` and returns its name, such as `m0 7`. */
  nextName(sender: string): string {
    const number = this.#sentCounts.get(sender) ?? 0;
    this.#sentCounts.set(sender, number + 1);
    return `${sender} ${number}`;
  }

  hear(receiver: string, event: SerfEvent): void {
    if (event.kind !== "user") return;
    const [sender = "", numberText] = event.name.split(" ");
    const number = Number(numberText);
    const received = this.#at(receiver, sender);
    if (received.numbers.has(number)) received.repeatedCount += 1;
    if (number < received.highest) received.lateCount += 1;
    received.numbers.add(number);
    received.highest = Math.max(received.highest, number);
  }

  /**
   * Lists the members in `members` that have not received every event sent by the members in that
   * list.
   */
  missing(members: readonly string[]): string[] {
    return this.#problems(
      members,
      members,
      "lacks",
      ({ numbers }, sentCount) => sentCount - numbers.size,
    );
  }

  /** Lists the members that received an event twice. */
  repeated(members: readonly string[]): string[] {
    const senders = [...this.#sentCounts.keys()];
    return this.#problems(members, senders, "repeats", ({ repeatedCount }) => repeatedCount);
  }

  /** Lists the members that received a sender's events out of order. */
  outOfOrder(members: readonly string[]): string[] {
    return this.#problems(members, members, "reorders", ({ lateCount }) => lateCount);
  }

  #problems(
    receivers: readonly string[],
    senders: readonly string[],
    verb: string,
    countOf: (received: Received, sentCount: number) => number,
  ): string[] {
    return senders.flatMap((sender) => {
      const sentCount = this.#sentCounts.get(sender);
      if (sentCount === undefined) return [];
      return receivers.flatMap((receiver) => {
        const count = countOf(this.#at(receiver, sender), sentCount);
        return count === 0 ? [] : [`${receiver} ${verb} ${count} of ${sentCount} from ${sender}`];
      });
    });
  }

  #at(receiver: string, sender: string): Received {
    const key = `${receiver} ${sender}`;
    const received = this.#received.get(key) ?? {
      numbers: new Set(),
      highest: -1,
      lateCount: 0,
      repeatedCount: 0,
    };
    this.#received.set(key, received);
    return received;
  }
}
