/**
 * Sends user events that fit into no packet to every member at once.
 *
 * Gossip cannot carry such an event. So the sender opens a TCP connection to each other member,
 * many at a time, and sends a push/pull state that holds only the events. Members of the reference
 * accept it, and do not queue the event for gossip.
 *
 * One round sends all events that wait at its start. The first event goes out at once. The next
 * round begins when the last one is over, so that events keep their order, but a slow member delays
 * it by one gossip interval at most. It is also delayed according to the bytes of the last one, so
 * that many large events share connections. A member that a round does not reach gets the events by
 * a repair (`event-repair.ts`) or a push/pull.
 *
 * Deviation: in the reference such an event waits for the next push/pull of each member, up to half
 * a minute.
 *
 * Source: Serf specification §3.3, §8.5, §9.
 */
import { TokenBucket } from "@x/swim/core/internal";
import type { SerfContext } from "../serf-context.ts";
import type { RecentUserEvents, UserEventMessage } from "../wire/message.ts";
import { encodeSerfMessage } from "../wire/message-codec.ts";

/** How many members are contacted at the same time. */
const PARALLEL_LIMIT = 16;
/** There is no room while this many bytes of events wait for the next round. */
export const WAITING_BYTES_LIMIT = 262_144;
/** Average limit for the traffic of all rounds, answers included. */
const BYTES_PER_SECOND = 4_194_304;
/** What an exchange costs in addition to its bytes: connection, encryption, work on both sides. */
const EXCHANGE_BYTES = 8_192;

interface Round {
  /** The encoded events. */
  readonly state: Uint8Array;
  /** The members that are still to be contacted. */
  readonly targets: string[];
  runningCount: number;
}

/** Sends events that fit into no packet. */
export class LargeEventSender {
  readonly #context: SerfContext;
  /** Events for the next round. */
  #events: RecentUserEvents[] = [];
  #waitingBytes = 0;
  /** The round that the next one waits for. */
  #round: Round | undefined;
  /** The next round waits until the last one is paid for. All its bytes count from its start. */
  readonly #traffic = new TokenBucket(BYTES_PER_SECOND, { burst: 0 });
  #roundStartMs = 0;

  constructor(context: SerfContext) {
    this.#context = context;
  }

  /** Whether `queue` may be called. */
  get hasRoom(): boolean {
    return this.#waitingBytes < WAITING_BYTES_LIMIT;
  }

  /** Whether all events are on their way to all members. */
  get isIdle(): boolean {
    return this.#events.length === 0 && (this.#round?.targets.length ?? 0) === 0;
  }

  /** Whether the last round is over. */
  get isDone(): boolean {
    return this.#events.length === 0 && this.#round === undefined;
  }

  /** Drops the events that wait for the next round. @returns how many that were. */
  dropQueued(): number {
    this.#waitingBytes = 0;
    return this.#events.splice(0).length;
  }

  /** @param bytes - length of the encoded event. */
  queue(
    { lamportTime, name, payload, serial }: UserEventMessage,
    bytes: number,
    nowMs: number,
  ): void {
    if (this.#context.queues.isAlone) return;
    this.#events.push({ lamportTime, events: [{ name, payload, serial }] });
    this.#waitingBytes += bytes;
    // If a round is planned or running, this event goes into the next one.
    if (this.#events.length === 1 && this.#round === undefined) this.#scheduleRound(nowMs);
  }

  #scheduleRound(nowMs: number): void {
    const dueMs = Math.max(nowMs, this.#traffic.paidMs);
    this.#context.timers.set(dueMs, (atMs) => {
      // Answers that came meanwhile count as traffic too, and may have moved the start.
      if (atMs < this.#traffic.paidMs) this.#scheduleRound(atMs);
      else if (this.#events.length > 0) this.#startRound(atMs);
    });
  }

  #startRound(nowMs: number): void {
    const { clocks, name, registry } = this.#context;
    const state = encodeSerfMessage({
      kind: "push-pull",
      // With 0 the state says nothing about a clock.
      lamportTime: 0n,
      statusTimes: new Map(),
      leftMembers: [],
      eventLamportTime: clocks.event.time,
      events: this.#events,
      queryLamportTime: 0n,
    });
    this.#events = [];
    this.#waitingBytes = 0;
    const targets = registry
      .entries()
      .filter(({ status }) => status === "alive" || status === "leaving")
      .map((entry) => entry.name)
      .filter((other) => other !== name);
    this.#roundStartMs = nowMs;
    this.#round = { state, targets, runningCount: 0 };
    this.#sendToNextTargets(this.#round, nowMs);
  }

  #sendToNextTargets(round: Round, nowMs: number): void {
    const { options, timers } = this.#context;
    const hadTargets = round.targets.length > 0;
    while (round.runningCount < PARALLEL_LIMIT) {
      const name = round.targets.pop();
      if (name === undefined) break;
      this.#send(round, name, nowMs);
    }
    if (round.runningCount === 0) this.#endRound(round, nowMs);
    else if (hadTargets && round.targets.length === 0) {
      timers.set(nowMs + options.swim.gossipIntervalMs, (dueMs) => this.#endRound(round, dueMs));
    }
  }

  #endRound(round: Round, nowMs: number): void {
    if (this.#round !== round) return;
    this.#round = undefined;
    if (this.#events.length > 0) this.#scheduleRound(nowMs);
  }

  #send(round: Round, name: string, nowMs: number): void {
    const entry = this.#context.registry.find(name);
    if (entry === undefined) return;
    const { endpoint } = entry.swimMember;
    round.runningCount += 1;
    this.#context.swim.sendState({ name, endpoint }, round.state, nowMs, ({ replyBytes }) => {
      round.runningCount -= 1;
      this.#traffic.charge(EXCHANGE_BYTES + round.state.length + replyBytes, this.#roundStartMs);
      // A shutdown ends every exchange, and no new one may start.
      if (this.#context.state !== "shutdown") this.#sendToNextTargets(round, this.#context.nowMs);
    });
  }
}
