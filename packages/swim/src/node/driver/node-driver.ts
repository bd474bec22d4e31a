/**
 * Runs one protocol core in real time: passes input to it, and carries out its directives.
 *
 * The driver works with any core. It does the three things that every core needs: it carries out the
 * directives in order after each call, it never lets the time go back, and it calls `handleTimeout` at
 * `nextDeadlineMs`. When nothing happens, it only has one timer.
 *
 * Read next: `transport.ts` (below it), `start-swim.ts` (above it).
 */
import type { Directive } from "../../core/directive.ts";
import type { TrafficQuantity } from "../../core/metrics.ts";
import { InvariantError } from "../../errors.ts";
import type { Endpoint, ProtocolCore } from "../../core/protocol-core.ts";
import { systemClock, systemTimeOf, type Clock } from "../runtime/clock.ts";
import type { LongTimer } from "../runtime/long-timer.ts";
import { markCoreError } from "./core-error.ts";
import { LoopDelayMeter, type LoopDelay } from "./event-loop-delay.ts";
import { PauseDetector } from "./pause-detector.ts";
import type { Transport, TransportHandler, TransportReport } from "../transport/transport.ts";

/**
 * Receives the events and reports of the core. It is never called during a call of the core, so it may use
 * `call`. An error that it throws becomes an uncaught exception of the process.
 *
 * @internal
 */
export interface DriverListener<Event, Report> {
  onEvent?(event: Event): void;
  onReport?(report: Report): void;
  onTransportReport?(report: TransportReport): void;
  /** Numbers for metrics; see `core/metrics.ts`. */
  onMeasure?(quantity: TrafficQuantity, value: number): void;
}

/** Something for the listener. */
type Notice<Event, Report> =
  | Extract<Directive<Event, Report>, { readonly kind: "emit" | "report" }>
  | { readonly kind: "transport"; readonly report: TransportReport };

/** The longest time of a Node timer. A longer one would fire at once. */
const MAX_TIMER_MS = 0x7fff_ffff;

/** If the next deadline is at most this much later than the timer, the timer is not moved. */
const NEGLIGIBLE_WAIT_MS = 100;

/** If a timer fires this much too late, the sockets are read before the core handles its timeouts. */
const STALL_MS = 10;

/**
 * Connects a core to a transport.
 *
 * Bind the transport first, because the core must know its port to announce it.
 *
 * @internal
 * @example
 * const transport = await SocketTransport.bind({ bindAddress: "127.0.0.1", bindPort: 0 });
 * const core = makeCore(transport.localEndpoint);
 * const driver = new NodeDriver(core, transport, { onEvent: (event) => console.log(event) });
 */
export class NodeDriver<Event, Report> implements AsyncDisposable {
  /** The time that the core gets: real, or that of a simulated transport. */
  readonly clock: Clock;
  readonly pauses: PauseDetector;
  readonly #core: ProtocolCore<Event, Report>;
  readonly #transport: Transport;
  readonly #listener: DriverListener<Event, Report>;
  readonly #loopDelay = new LoopDelayMeter();
  /** The time of the current call, for the core. */
  #lastNowMs: number;
  /**
   * How many calls of the core are running, one inside the other. Above 0 its directives are not complete.
   */
  #callDepth = 0;
  #isPerforming = false;
  #isClosed = false;
  #timer: NodeJS.Timeout | undefined;
  #immediate: NodeJS.Immediate | undefined;
  #simulatedTimer: LongTimer | undefined;
  /** When the timer fires. Never later than the next deadline of the core. */
  #timerDueMs = Infinity;

  /** Starts the transport, and carries out the directives that the core already has. */
  constructor(
    core: ProtocolCore<Event, Report>,
    transport: Transport,
    listener: DriverListener<Event, Report> = {},
  ) {
    this.clock = transport.simulation?.clock ?? systemClock;
    this.#lastNowMs = this.clock.nowMs();
    this.#core = core;
    this.pauses = new PauseDetector(core, this.clock);
    this.#transport = transport;
    this.#listener = listener;
    transport.start(this.#transportHandler());
    this.#drainDirectives();
  }

  /** The address and port of the sockets. */
  get localEndpoint(): Endpoint {
    return this.#transport.localEndpoint;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** The event loop delay of this process. */
  get loopDelay(): LoopDelay {
    return this.#loopDelay.stats;
  }

  /** The current time, as the core gets it. */
  nowMs(): number {
    return this.#advance(this.clock.nowMs());
  }

  /**
   * Calls the core, then carries out its directives. All other code must call the core this way. During a
   * call from a listener or a hook, the directives wait until the outer call ends.
   *
   * @throws {InvariantError} after `close`; and any error of `enter`, after the directives are carried out.
   */
  call<Result>(enter: (nowMs: number) => Result): Result {
    if (this.#isClosed) throw new InvariantError("call after close: the driver has stopped");
    return this.#enter(this.clock.nowMs(), enter);
  }

  /**
   * Stops the driver. Connections that the core has closed may still send their last bytes for a moment.
   * Idempotent. Shut down the core before.
   */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#disarm();
    await this.#transport.close();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  /** The functions that the transport calls. After `close` they do nothing. */
  #transportHandler(): TransportHandler {
    const core = this.#core;
    const input = (timeMs: number, enter: (nowMs: number) => void): void => {
      if (this.#isClosed) return;
      this.#enterFromEventLoop(this.clock === systemClock ? systemTimeOf(timeMs) : timeMs, enter);
    };
    return {
      handleDatagram: (datagram, receivedAtMs) => {
        this.#listener.onMeasure?.("datagram-received-bytes", datagram.bytes.length);
        input(receivedAtMs, (nowMs) => core.handleDatagram(datagram, nowMs));
      },
      handleDatagramFailure: (failure, timeMs) =>
        input(timeMs, (nowMs) => core.handleDatagramFailure(failure, nowMs)),
      handleStream: (event, timeMs) => {
        if (event.kind === "accepted") this.#listener.onMeasure?.("stream-accepted", 1);
        input(timeMs, (nowMs) => core.handleStream(event, nowMs));
      },
      handleTransportReport: (report) => {
        if (!this.#isClosed) this.#notify({ kind: "transport", report });
      },
    };
  }

  /** For input and time, where no caller can catch an error. */
  #enterFromEventLoop(timeMs: number, enter: (nowMs: number) => void): void {
    try {
      this.#enter(timeMs, enter);
    } catch (error) {
      throw markCoreError(error);
    }
  }

  #enter<Result>(timeMs: number, enter: (nowMs: number) => Result): Result {
    this.#callDepth += 1;
    try {
      return enter(this.#advance(timeMs));
    } finally {
      this.#callDepth -= 1;
      this.#drainDirectives();
    }
  }

  /** Times come from several places. This makes sure that they never go back for the core. */
  #advance(timeMs: number): number {
    this.#lastNowMs = Math.max(this.#lastNowMs, timeMs);
    this.pauses.observe(this.#lastNowMs);
    return this.#lastNowMs;
  }

  /** Carries out all directives, also those that listeners cause by calling the core. */
  #drainDirectives(): void {
    if (this.#callDepth > 0 || this.#isPerforming) return;
    this.#isPerforming = true;
    try {
      for (;;) {
        const directives = this.#core.takeDirectives();
        if (directives.length === 0) break;
        for (const directive of directives) {
          if (!this.#isClosed) this.#perform(directive);
        }
      }
    } finally {
      this.#isPerforming = false;
    }
    this.#arm();
  }

  #perform(directive: Directive<Event, Report>): void {
    switch (directive.kind) {
      case "send-datagram":
        this.#listener.onMeasure?.("datagram-sent-bytes", directive.bytes.length);
        this.#transport.sendDatagram(directive.target, directive.bytes, directive.isCopy);
        return;
      case "open-stream":
        this.#listener.onMeasure?.("stream-dialled", 1);
        this.#transport.openStream(directive.streamId, directive.target, directive.timeoutMs);
        return;
      case "write-stream":
        this.#listener.onMeasure?.("stream-sent-bytes", directive.bytes.length);
        this.#transport.writeStream(directive.streamId, directive.bytes);
        return;
      case "close-stream":
        this.#transport.closeStream(directive.streamId);
        return;
      case "reset-stream":
        this.#transport.resetStream(directive.streamId);
        return;
      case "emit":
      case "report":
        this.#notify(directive);
        return;
    }
  }

  #notify(notice: Notice<Event, Report>): void {
    try {
      if (notice.kind === "emit") this.#listener.onEvent?.(notice.event);
      else if (notice.kind === "report") this.#listener.onReport?.(notice.report);
      else this.#listener.onTransportReport?.(notice.report);
    } catch (error) {
      // Carry out the other directives first, and do not hide the error.
      queueMicrotask(() => {
        throw error;
      });
    }
  }

  /**
   * Sets the timer for the next deadline. A timer that is only slightly too early stays: to fire it for
   * nothing costs less than to move it at every datagram. A timer that is much too early is moved, as after
   * the answer to a ping. Otherwise it would wake up an idle process for nothing, which took a twelfth of
   * its processor time.
   */
  #arm(): void {
    if (this.#isClosed) return;
    const dueMs = this.#core.nextDeadlineMs();
    const timerDueMs = this.#timerDueMs;
    if (dueMs === timerDueMs) return;
    if (dueMs > timerDueMs && dueMs < timerDueMs + NEGLIGIBLE_WAIT_MS) return;
    this.#disarm();
    if (dueMs === Infinity) return;
    // Node's timers also count from the beginning of the current turn of the event loop.
    const waitMs = dueMs - this.#lastNowMs;
    this.#timerDueMs = dueMs;
    if (this.clock !== systemClock) {
      this.#simulatedTimer = this.clock.startTimer(() => this.#fire(), Math.ceil(waitMs));
      return;
    }
    if (waitMs <= 0) {
      // Sockets that are ready come first, so that they never wait for a core with much work.
      this.#immediate = setImmediate(() => this.#fire());
      return;
    }
    if (waitMs > MAX_TIMER_MS) this.#timerDueMs = dueMs - waitMs + MAX_TIMER_MS;
    this.#timer = setTimeout(() => this.#fire(), Math.min(Math.ceil(waitMs), MAX_TIMER_MS));
  }

  #disarm(): void {
    clearTimeout(this.#timer);
    clearImmediate(this.#immediate);
    this.#simulatedTimer?.cancel();
    this.#timer = undefined;
    this.#immediate = undefined;
    this.#timerDueMs = Infinity;
  }

  #fire(): void {
    const nowMs = this.nowMs();
    if (this.#timer !== undefined) {
      const lateMs = nowMs - this.#timerDueMs;
      this.#timer = undefined;
      this.#loopDelay.observe(lateMs);
      if (lateMs > STALL_MS) {
        // In each turn the event loop runs timers before sockets. If this process was blocked, answers have
        // arrived but are not read yet. Read them first, so that no member is suspected by mistake.
        this.#immediate = setImmediate(() => this.#fire());
        return;
      }
    }
    this.#disarm();
    this.pauses.noteOnTime(nowMs);
    if (this.#core.nextDeadlineMs() > nowMs) this.#arm();
    else this.#enterFromEventLoop(nowMs, (now) => this.#core.handleTimeout(now));
  }
}
