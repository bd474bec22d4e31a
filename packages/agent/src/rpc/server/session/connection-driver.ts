/**
 * The I/O driver that connects a sans-I/O `RpcConnection` to its socket and the backend.
 *
 * Frames are written only while the socket buffer has capacity. A client that stops reading
 * therefore uses bounded memory, and is disconnected after `writeTimeoutMs`.
 */
import type { Socket } from "node:net";
import { setTimeout as delay } from "node:timers/promises";
import type { RunningQuery } from "@x/serf/node";
import { errnoText } from "@x/serf/node/internal";
import { joinHostPort } from "@x/swim/address/internal";
import type { ConnectionLimits } from "../streams/connection-limits.ts";
import type { Authenticator } from "./authenticator.ts";
import type { PublishedEvent } from "../streams/event-stream.ts";
import type { QueryStream } from "../streams/query-stream.ts";
import type { QueryRequest } from "../../commands/command.ts";
import { FrameWriter } from "./frame-writer.ts";
import { runRequest, startQuery, toErrorText } from "../requests/request-runner.ts";
import type { RequestOutcome, RequestPorts } from "../requests/request-runner.ts";
import { RpcConnection } from "./rpc-connection.ts";
import type { ConnectionDirective } from "./connection-directive.ts";

/**
 * The delay between a query's last response and `done`. If both arrive together, HashiCorp Serf's
 * CLI may exit before it has printed every response.
 */
const DONE_GAP_MS = 200;
/** The number of batched stream records that triggers an immediate write. */
const RECORDS_PER_WRITE = 64;
/**
 * The maximum number of responses batched into one write. With 500 events in flight (median of
 * three runs), one write per response took 1.3 times the CPU time at two thirds of the throughput.
 * Batches above 32 brought no measurable gain.
 */
const COMMANDS_PER_WRITE = 32;
/** After running commands for this long, the driver yields so that probes and other clients run. */
const TIME_SLICE_MS = 50;

export interface ConnectionDriverOptions {
  readonly socket: Socket;
  readonly client: string;
  readonly auth: Authenticator;
  readonly limits: ConnectionLimits;
  /** A client that accepts no data for this time is disconnected. Milliseconds. */
  readonly writeTimeoutMs: number;
  readonly ports: RequestPorts;
  readonly now: () => number;
  readonly onClosed: (driver: ConnectionDriver) => void;
}

export class ConnectionDriver {
  /** Resolves when the socket is closed and the owner was informed. */
  readonly closed: Promise<void>;
  readonly #socket: Socket;
  readonly #client: string;
  readonly #connection: RpcConnection;
  readonly #writer: FrameWriter;
  readonly #ports: RequestPorts;
  readonly #writeTimeoutMs: number;
  readonly #now: () => number;
  readonly #runningQueries = new Set<RunningQuery>();
  readonly #waiting = new Set<() => boolean>();
  #timer: NodeJS.Timeout | undefined;
  #timerDueMs = Infinity;
  #lastProgressMs: number;
  #isPumping = false;
  #isPumpDue = false;
  /** True from the end of a time slice until the event loop has processed pending I/O. */
  #isYielding = false;
  #publishedCount = 0;
  /** True once the client has half-closed. Its earlier commands may still be buffered. */
  #isEndDue = false;
  #isEnding = false;
  #isClosed = false;

  constructor(options: ConnectionDriverOptions) {
    const { socket, ports, now } = options;
    this.#socket = socket;
    this.#client = options.client;
    this.#ports = ports;
    this.#writeTimeoutMs = options.writeTimeoutMs;
    this.#now = now;
    this.#lastProgressMs = now();
    this.#connection = new RpcConnection({
      client: options.client,
      auth: options.auth,
      limits: options.limits,
      recentLogLines: () => ports.backend.recentLogLines(),
      nowMs: now(),
    });
    this.#writer = new FrameWriter(socket, this.#connection, () => {
      this.#lastProgressMs = this.#now();
      this.#pump();
    });
    socket.on("data", (segment: Buffer) => {
      this.#connection.handleBytes(segment, this.#now());
      this.#pump();
    });
    socket.on("end", () => {
      this.#isEndDue = true;
      this.#pump();
    });
    // Capture the local address now, because it is unavailable after a connection reset.
    const local = joinHostPort(socket.localAddress ?? "", socket.localPort ?? 0);
    socket.on("error", (error: NodeJS.ErrnoException) => {
      const { syscall = "read" } = error;
      const path =
        options.client === "unix"
          ? `${syscall} unix`
          : `${syscall} tcp ${local}->${options.client}`;
      this.#connection.handleFailure(`${path}: ${syscall}: ${errnoText(error)}`);
      this.#pump();
    });
    this.closed = new Promise((resolve) => {
      socket.once("close", () => {
        this.#abandon();
        options.onClosed(this);
        resolve();
      });
    });
    this.#armTimer();
  }

  /** Whether the handshake, and the authentication if needed, are complete. */
  get isOpen(): boolean {
    return this.#connection.isOpen;
  }

  /** Whether the client has sent the services token. */
  get hasServicesToken(): boolean {
    return this.#connection.access === "services";
  }

  get droppedRecordCount(): number {
    return this.#connection.droppedRecordCount;
  }

  /** @returns how many of this client's streams had no room for the event. */
  publishEvent(published: PublishedEvent): number {
    if (!this.#connection.hasEventStreams) return 0;
    const droppedBefore = this.droppedRecordCount;
    this.#connection.publishEvent(published);
    const droppedCount = this.droppedRecordCount - droppedBefore;
    this.#schedulePump();
    return droppedCount;
  }

  publishLog(entry: { readonly line: string }): void {
    if (!this.#connection.hasMonitor) return;
    this.#connection.publishLog(entry.line);
    this.#schedulePump();
  }

  /** Resolves when all responses are sent, the socket is closed, or the time is over. */
  async flush(timeoutMs: number): Promise<void> {
    const isFlushed = (): boolean =>
      this.#isClosed || (!this.#connection.hasUnsentReplies && this.#socket.writableLength === 0);
    if (isFlushed()) return;
    await new Promise<void>((resolve) => {
      const timer = setTimeout(resolve, timeoutMs);
      this.#waiting.add(() => {
        if (!isFlushed()) return false;
        clearTimeout(timer);
        resolve();
        return true;
      });
    });
  }

  /** Closes the connection gracefully, after sending the data already written. */
  close(): void {
    if (this.#isClosed) return;
    this.#connection.abandon();
    this.#endSocket();
  }

  /** Closes the connection at once. */
  destroy(): void {
    this.#socket.destroy();
  }

  /**
   * Batches the records from one event loop turn into one write. A large burst is flushed early, so
   * that it does not overflow the client's queues while the socket has capacity.
   */
  #schedulePump(): void {
    this.#publishedCount += 1;
    if (this.#publishedCount >= RECORDS_PER_WRITE) {
      this.#pump();
    } else if (!this.#isPumpDue) {
      this.#isPumpDue = true;
      setImmediate(() => {
        this.#isPumpDue = false;
        this.#pump();
      });
    }
  }

  /** Processes new input, replies, and free room in the socket. */
  #pump(): void {
    // Guard against re-entry: a directive may log a line that is published to this client's
    // monitor.
    if (this.#isPumping || this.#isClosed) return;
    this.#isPumping = true;
    this.#publishedCount = 0;
    const sliceEndMs = this.#now() + TIME_SLICE_MS;
    for (let isBusy = true; isBusy;) {
      const nowMs = this.#now();
      this.#performBatch(nowMs, sliceEndMs);
      // The write timeout runs only while the socket has unsent data.
      if (this.#socket.writableLength === 0 && !this.#socket.writableEnded)
        this.#lastProgressMs = nowMs;
      // Batch the responses, because a socket write costs more than most commands.
      const hasSent = this.#writer.pump(nowMs);
      this.#connection.advance(nowMs);
      if (this.#isEndDue && this.#connection.wantsInput && !this.#connection.hasDirectives) {
        this.#connection.handleEnd();
      }
      isBusy = hasSent || (this.#connection.hasDirectives && !this.#isYielding);
    }
    this.#isPumping = false;
    if (this.#isEnding && !this.#connection.hasUnsentReplies) this.#endSocket();
    this.#applyBackpressure();
    for (const check of this.#waiting) if (check()) this.#waiting.delete(check);
    this.#armTimer();
  }

  /** Reads and answers commands until a limit is reached or the answers should be written. */
  #performBatch(nowMs: number, sliceEndMs: number): void {
    for (let count = 0; count < COMMANDS_PER_WRITE && !this.#isYielding; count += 1) {
      const directives = this.#connection.takeDirectives();
      if (directives.length === 0) return;
      for (const directive of directives) this.#perform(directive);
      this.#connection.advance(nowMs);
      if (this.#now() >= sliceEndMs) this.#yieldToEventLoop();
    }
  }

  #yieldToEventLoop(): void {
    this.#isYielding = true;
    setImmediate(() => {
      this.#isYielding = false;
      this.#pump();
    });
  }

  #perform(directive: ConnectionDirective): void {
    switch (directive.kind) {
      case "run":
        this.#answer(directive.seq, runRequest(this.#ports, directive.request, directive.access));
        return;
      case "respond":
        this.#answer(directive.seq, this.#respond(directive));
        return;
      case "query":
        this.#query(directive.seq, directive.request, directive.stream);
        return;
      case "close":
        if (directive.when === "now") this.#socket.destroy();
        else this.#isEnding = true;
        return;
      case "log":
        this.#ports.backend.log(directive.level, directive.text);
        return;
      case "count-command":
        this.#ports.backend.count("agent.ipc.command");
        return;
    }
  }

  /** Replies immediately to synchronous commands, so that their responses stay in order. */
  #answer(seq: bigint, outcome: RequestOutcome | Promise<RequestOutcome>): void {
    if (!(outcome instanceof Promise)) {
      this.#connection.reply(seq, outcome.error, outcome.body);
      return;
    }
    void outcome.then(({ error, body }) => {
      this.#connection.reply(seq, error, body);
      this.#pump();
    });
  }

  #respond(directive: Extract<ConnectionDirective, { kind: "respond" }>): RequestOutcome {
    try {
      this.#ports.backend.respond(directive.event, directive.payload);
      return { error: "" };
    } catch (error) {
      return { error: toErrorText(error) };
    }
  }

  #query(seq: bigint, request: QueryRequest, stream: QueryStream): void {
    try {
      const running = startQuery(this.#ports.backend, request);
      this.#connection.reply(seq, "");
      this.#connection.openQuery(stream);
      void this.#relayAnswers(running, stream);
    } catch (error) {
      this.#connection.forgetQuery(stream);
      this.#connection.reply(seq, toErrorText(error));
    }
  }

  async #relayAnswers(running: RunningQuery, stream: QueryStream): Promise<void> {
    this.#runningQueries.add(running);
    let lastAnswerMs = -Infinity;
    try {
      for await (const answer of running) {
        if (!this.#connection.awaitsAnswers(stream)) break;
        stream.offer(answer);
        lastAnswerMs = this.#now();
        this.#schedulePump();
        if (stream.isFull) await this.#waitForCapacity(stream);
      }
    } catch (error) {
      this.#ports.backend.log("ERR", `agent.ipc: query failed: ${toErrorText(error)}`);
    }
    running.close();
    this.#runningQueries.delete(running);
    const gapMs = lastAnswerMs + DONE_GAP_MS - this.#now();
    if (gapMs > 0) await delay(gapMs);
    stream.end();
    this.#pump();
  }

  #waitForCapacity(stream: QueryStream): Promise<void> {
    return new Promise((resolve) => {
      this.#waiting.add(() => {
        if (stream.isFull && this.#connection.awaitsAnswers(stream)) return false;
        resolve();
        return true;
      });
    });
  }

  #applyBackpressure(): void {
    if (this.#isEnding || this.#isClosed) return;
    if (!this.#connection.wantsInput || this.#isYielding) this.#socket.pause();
    else if (this.#socket.isPaused()) this.#socket.resume();
  }

  /** Closes this side of the connection, and waits a limited time for the client to do the same. */
  #endSocket(): void {
    this.#isEnding = true;
    if (this.#socket.writableEnded) return;
    this.#socket.end();
    this.#socket.resume();
    // Later data from the client is ignored. But it must be read, since otherwise the end of the
    // connection is not noticed.
    this.#socket.removeAllListeners("data");
    this.#socket.on("data", () => {});
    this.#lastProgressMs = this.#now();
    this.#armTimer();
  }

  /** Arms a single timer for the earlier of the connection deadline and the write deadline. */
  #armTimer(): void {
    if (this.#isClosed) return;
    const dueMs = Math.min(this.#connection.nextDeadlineMs(), this.#writeDeadlineMs());
    if (dueMs >= this.#timerDueMs) return;
    clearTimeout(this.#timer);
    this.#timerDueMs = dueMs;
    // `setImmediate` lets pending I/O run first, so a stalled process does not cause false
    // timeouts.
    this.#timer = setTimeout(
      () => setImmediate(() => this.#handleTimer()),
      Math.max(0, Math.ceil(dueMs - this.#now())),
    );
  }

  #writeDeadlineMs(): number {
    const isWaiting = this.#isEnding || this.#socket.writableLength > 0;
    return isWaiting ? this.#lastProgressMs + this.#writeTimeoutMs : Infinity;
  }

  #handleTimer(): void {
    if (this.#isClosed) return;
    this.#timerDueMs = Infinity;
    const nowMs = this.#now();
    if (this.#writeDeadlineMs() <= nowMs) {
      const why = this.#isEnding
        ? "timed out waiting for the client to close the connection"
        : "the client is not reading";
      this.#ports.backend.log("WARN", `agent.ipc: Closing client: ${this.#client}: ${why}`);
      this.#socket.destroy();
      return;
    }
    this.#connection.handleTimeout(nowMs);
    this.#pump();
    this.#armTimer();
  }

  #abandon(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    this.#connection.abandon();
    for (const running of this.#runningQueries) running.close();
    for (const check of this.#waiting) check();
    this.#waiting.clear();
  }
}
