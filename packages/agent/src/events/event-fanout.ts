/**
 * Passes the events of an agent to all listeners, in order.
 *
 * Source: agent specification §4 (`Received event`), §5.
 */
import type { AgentEventHandler, EventOrLoss, LossEvent } from "./agent-event.ts";
import type { LogLevel } from "../log/log-level.ts";
import { LineLimit } from "../log/line-limit.ts";
import { nameForLog } from "../log/log-line.ts";

/**
 * The maximum number of user events and queries logged per `EVENT_WINDOW_MS`. Further events and
 * queries are counted instead of logged.
 */
export const EVENT_LINE_LIMIT = 500;
/**
 * The period, in milliseconds, in which at most `EVENT_LINE_LIMIT` user events and queries are
 * logged.
 */
export const EVENT_WINDOW_MS = 10_000;

/** Formats an event for the log, such as `member-join`, `user-event: deploy` or `query: load`. */
function eventText(event: EventOrLoss): string {
  if (event.kind === "user") return `user-event: ${nameForLog(event.name)}`;
  return event.kind === "query" ? `query: ${nameForLog(event.name)}` : event.kind;
}

/**
 * Logs an agent's events and delivers them to listeners. Listeners are called synchronously, in the
 * order in which they subscribed, and must not throw.
 */
export class EventFanout {
  readonly #handlers = new Set<AgentEventHandler>();
  readonly #lossHandlers = new Set<(event: LossEvent) => void>();
  readonly #log: (level: LogLevel, text: () => string) => void;
  readonly #nowMs: () => number;
  readonly #limit = new LineLimit(EVENT_LINE_LIMIT, EVENT_WINDOW_MS);

  #isClosed = false;
  #isStopping = false;

  /** @param nowMs - reads a monotonic clock, in milliseconds. */
  constructor(
    log: (level: LogLevel, text: () => string) => void,
    nowMs: () => number = () => performance.now(),
  ) {
    this.#log = log;
    this.#nowMs = nowMs;
  }

  /**
   * Subscribes to every event except `user-events-lost`.
   *
   * @returns a function that ends the subscription.
   */
  subscribe(handler: AgentEventHandler): () => void {
    this.#handlers.add(handler);
    return () => {
      this.#handlers.delete(handler);
    };
  }

  /** Subscribes to notifications about lost user events. */
  subscribeLosses(handler: (event: LossEvent) => void): () => void {
    this.#lossHandlers.add(handler);
    return () => void this.#lossHandlers.delete(handler);
  }

  /**
   * Stops delivering member events and queries, because the agent is shutting down. User events and
   * `user-events-lost` events are still delivered, since the agent would not receive them again
   * after a restart.
   */
  beginStop(): void {
    this.#isStopping = true;
  }

  /** Stops delivery. Any later event is ignored. */
  close(): void {
    this.#isClosed = true;
    this.#handlers.clear();
  }

  handle(event: EventOrLoss): void {
    if (this.#isClosed) return;
    // The agent already logs the loss when the member reports it, so deliver this event without
    // logging it again.
    if (event.kind === "user-events-lost") {
      for (const handler of this.#lossHandlers) handler(event);
      return;
    }
    if (this.#isStopping && event.kind !== "user") return;
    // Log suspicions at DEBUG, because packet loss causes many false positives.
    const isSuspicion = event.kind === "member-suspected" || event.kind === "suspicion-refuted";
    const level = isSuspicion ? "DEBUG" : "INFO";
    if (this.#mayLog(event)) {
      // The log's ring buffer retains this callback, so it must not refer to the event's payload.
      const text = `Received event: ${eventText(event)}`;
      this.#log(level, () => text);
    }
    for (const handler of this.#handlers) handler(event);
  }

  /**
   * Whether to log this event. Log lines for user events and queries are rate limited, because
   * members can send them at any rate. Member events are always logged.
   */
  #mayLog(event: EventOrLoss): boolean {
    if (event.kind !== "user" && event.kind !== "query") return true;
    return this.#limit.allows("event", this.#nowMs(), (count) => {
      this.#log("INFO", () => `Received ${count} more events and queries`);
    });
  }
}
