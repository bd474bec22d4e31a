/**
 * User messages that wait for a TCP connection of their own.
 *
 * If each message opened its connection at once, a burst would use up the sockets, and the work for all of them
 * would delay our answers to pings. So only a few connections are open at a time, and the other messages wait.
 *
 * The receiver's system accepts connections and bytes faster than its program reads them. If we filled its backlog,
 * it would miss the connections of all other members. So while messages wait, a connection counts until the
 * receiver has closed it, which it does when it has read the message.
 *
 * Deviation: the reference opens a connection for every call at once.
 */
import type { CoreContext } from "../core-context.ts";
import type { StreamFailure } from "../core/protocol-core.ts";
import type { Endpoint } from "../endpoint.ts";
import { StreamExchange, CANCELLED, type ExchangeFailure } from "./stream-exchange.ts";
import type { StreamTable } from "./stream-table.ts";

/** The most bytes of all messages that wait or are being sent. A further message fails at once. */
export const RELIABLE_BYTES_LIMIT: number = 64 * 1_048_576;
/** What a waiting message needs besides its payload. So at most 65,536 can wait. */
const MESSAGE_OVERHEAD_BYTES = 1_024;
/** The most open connections: to one receiver, and to all. */
const CONNECTIONS_PER_TARGET = 8;
const CONNECTION_LIMIT = 128;

/** Called once: when the message was written, or with the reason why not. */
type Settled = (failure?: StreamFailure) => void;

/** A message for one receiver. */
export interface ReliableMessage {
  readonly payload: Uint8Array;
  /** Asked when its turn has come, and again when its connection is open. */
  readonly isWanted?: (() => boolean) | undefined;
}

interface WaitingMessage extends ReliableMessage {
  readonly settled: Settled;
}

/** The messages for one receiver. */
interface Lane {
  readonly target: Endpoint;
  readonly waiting: WaitingMessage[];
  openCount: number;
}

/** Sends the reliable messages of one core. Each receiver has its own line, and the lines take turns. */
export class ReliableQueue {
  readonly #context: CoreContext;
  readonly #streams: StreamTable;
  readonly #lanes = new Map<string, Lane>();
  /** The lanes that have a message and may open a connection, in the order of their turns. */
  readonly #ready = new Set<Lane>();
  #bytes = 0;
  #openCount = 0;

  constructor(context: CoreContext, streams: StreamTable) {
    this.#context = context;
    this.#streams = streams;
  }

  send(
    target: Endpoint,
    { isWanted, payload }: ReliableMessage,
    nowMs: number,
    settled: Settled,
  ): void {
    const bytes = payload.length + MESSAGE_OVERHEAD_BYTES;
    if (this.#bytes > 0 && this.#bytes + bytes > RELIABLE_BYTES_LIMIT) {
      const message = `${this.#bytes} bytes are already queued: wait for earlier messages to be sent`;
      return settled({ code: "aborted", message });
    }
    this.#bytes += bytes;
    const lane = this.#lanes.get(keyOf(target)) ?? { target, waiting: [], openCount: 0 };
    this.#lanes.set(keyOf(target), lane);
    lane.waiting.push({
      payload,
      isWanted,
      settled: (failure) => {
        this.#bytes -= bytes;
        settled(failure);
      },
    });
    this.#update(lane);
    this.#openMore(nowMs);
  }

  /** Fails all messages that have no connection yet. */
  abandon(): void {
    const failure = { code: "aborted", message: "this member is shutting down" } as const;
    this.#ready.clear();
    for (const { waiting } of this.#lanes.values()) {
      for (const { settled } of waiting.splice(0)) settled(failure);
    }
  }

  #openMore(nowMs: number): void {
    for (const lane of this.#ready) {
      if (this.#openCount >= CONNECTION_LIMIT) return;
      this.#ready.delete(lane);
      const message = lane.waiting.shift();
      if (message?.isWanted?.() === false) message.settled(CANCELLED);
      else if (message !== undefined) this.#open(lane, message, nowMs);
      this.#update(lane);
    }
  }

  #open(lane: Lane, { isWanted, payload, settled }: WaitingMessage, nowMs: number): void {
    lane.openCount += 1;
    this.#openCount += 1;
    const finish = (failure: StreamFailure | undefined, finishedMs: number): void => {
      lane.openCount -= 1;
      this.#openCount -= 1;
      // Otherwise a long line for a machine that is gone would wait for one timeout after the other.
      const alsoFailed = failure?.code === "timed-out" ? lane.waiting.splice(0) : [];
      this.#update(lane);
      this.#openMore(finishedMs);
      settled(failure);
      for (const message of alsoFailed) message.settled(failure);
    };
    const request = {
      target: lane.target,
      message: () => ({ kind: "user", payload }) as const,
      isWanted,
      timeoutMs: this.#context.options.streamTimeoutMs,
      expectsReply: lane.waiting.length > 0,
      completed: (_reply: unknown, completedMs: number) => finish(undefined, completedMs),
      failed: (failure: ExchangeFailure, failedMs: number) => finish(failureOf(failure), failedMs),
    };
    void new StreamExchange(this.#context, this.#streams, request, nowMs);
  }

  #update(lane: Lane): void {
    if (lane.waiting.length > 0) {
      if (lane.openCount < CONNECTIONS_PER_TARGET) this.#ready.add(lane);
    } else if (lane.openCount === 0) this.#lanes.delete(keyOf(lane.target));
  }
}

/** @returns nothing if the receiver has closed the connection without an answer, as it should. */
function failureOf({ code, message }: ExchangeFailure): StreamFailure | undefined {
  if (code === "closed") return undefined;
  const isOfStream =
    code === "refused" || code === "timed-out" || code === "unreachable" || code === "aborted";
  return { code: isOfStream ? code : "reset", message };
}

function keyOf({ address, port }: Endpoint): string {
  return `${address} ${port}`;
}
