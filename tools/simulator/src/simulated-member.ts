/**
 * The driver of one core on a simulated machine.
 *
 * Like the real socket driver, it passes one input to the core, executes the resulting directives,
 * and arms a single timer. Processing takes virtual time, during which further inputs are queued.
 * The driver also simulates process pauses, slow processing and clock drift.
 */
import { LocalClock } from "./local-clock.ts";
import type { Undo } from "./link-rules.ts";
import type { NetworkPort, StreamHandle } from "./network-port.ts";
import type {
  DatagramFailure,
  Directive,
  Endpoint,
  SimulatedCore,
  StreamEvent,
} from "./protocol-core.ts";
import type { SeededRandom } from "./seeded-random.ts";
import { chargedBytes } from "./socket-buffer.ts";
import { Traffic } from "./traffic-counters.ts";
import { TimedEvent, type VirtualClock } from "./virtual-clock.ts";

/** Why a core was called. */
export type StepCause = "datagram" | "datagram-failure" | "stream" | "timeout" | "call";

/** The services that the simulation provides to a member. */
interface MemberEnvironment<Event, Report> {
  readonly clock: VirtualClock;
  /** Carries out one directive. */
  perform(member: NetworkPort, directive: Directive<Event, Report>): void;
  /** Called after each call into the core, once its directives have been executed. */
  stepped(member: NetworkPort, cause: StepCause, input?: Input): void;
}

/** An input for a core. */
export type Input =
  | { readonly kind: "datagram"; readonly bytes: Uint8Array; readonly source: Endpoint }
  | { readonly kind: "datagram-failure"; readonly failure: DatagramFailure }
  | { readonly kind: "stream"; readonly event: StreamEvent; readonly stream: StreamHandle };

interface WaitingInput {
  readonly input: Input;
  readonly sinceMs: number;
}

/**
 * The maximum number of times that a core's timer may fire at one virtual instant. Without this
 * limit, a core that keeps setting deadlines in the past would make the simulation loop forever.
 */
const MAX_TIMEOUTS_AT_ONE_TIME = 10_000;

export class SimulatedMember<
  Core extends SimulatedCore<Event, Report>,
  Event,
  Report,
> implements NetworkPort {
  readonly index: number;
  readonly name: string;
  readonly random: SeededRandom;
  readonly traffic: Traffic = new Traffic();
  endpoint: Endpoint;
  isMachineUp = true;
  isProcessUp = true;
  core: Core;
  readonly #host: MemberEnvironment<Event, Report>;
  readonly #localClock: LocalClock;
  readonly #receiveBufferBytes: number;
  readonly #inputMs: number;
  #inbox: WaitingInput[] = [];
  #inboxHead = 0;
  #bufferedBytes = 0;
  #deadlineLocalMs = Infinity;
  #deadlineMs = Infinity;
  #busyUntilMs = 0;
  #serviceMs = 0;
  /** The active pauses. Each has its own entry, so that overlapping pauses end independently. */
  readonly #pauses = new Map<object, number>();
  readonly #slowdowns = new Map<object, number>();
  readonly #drifts = new Map<object, number>();
  #isPerforming = false;
  #timeoutsAtMs = -1;
  #timeoutCount = 0;
  #armedMs = Infinity;
  readonly #timer = new TimedEvent((nowMs) => this.#wake(nowMs));

  constructor(options: {
    index: number;
    name: string;
    endpoint: Endpoint;
    core: Core;
    random: SeededRandom;
    surroundings: MemberEnvironment<Event, Report>;
    clockOffsetMs: number;
    receiveBufferBytes: number;
    inputMs: number;
  }) {
    this.index = options.index;
    this.name = options.name;
    this.endpoint = options.endpoint;
    this.core = options.core;
    this.random = options.random;
    this.#host = options.surroundings;
    this.#localClock = new LocalClock(options.clockOffsetMs);
    this.#receiveBufferBytes = options.receiveBufferBytes;
    this.#inputMs = options.inputMs;
  }

  /** The time on this member's clock. */
  get localMs(): number {
    return this.#localClock.read(this.#host.clock.nowMs);
  }

  /** Calls the core, even if its process is paused, and carries out its directives. */
  call<Result>(action: (core: Core, nowMs: number) => Result): Result {
    const result = action(this.core, this.localMs);
    this.#finish("call");
    return result;
  }

  receiveDatagram(bytes: Uint8Array, source: Endpoint): boolean {
    if (this.#isIdle) {
      this.#step({ kind: "datagram", bytes, source });
      return true;
    }
    const bufferedBytes = this.#bufferedBytes + chargedBytes(bytes.length);
    if (bufferedBytes > this.#receiveBufferBytes) {
      this.traffic.datagramsOverflowed += 1;
      return false;
    }
    this.#bufferedBytes = bufferedBytes;
    this.#enqueue({ kind: "datagram", bytes, source });
    return true;
  }

  receiveDatagramFailure(failure: DatagramFailure): void {
    // Queue the failure, because the core is still in the middle of sending and should not be
    // re-entered. Real sockets also report send failures asynchronously.
    this.#enqueue({ kind: "datagram-failure", failure });
  }

  receiveStreamEvent(event: StreamEvent, stream: StreamHandle): void {
    if (!this.isProcessUp) return;
    if (this.#isIdle) this.#step({ kind: "stream", event, stream });
    else this.#enqueue({ kind: "stream", event, stream });
  }

  /**
   * Runs the core's expired timer or delivers the oldest queued input, whichever became due first.
   */
  #wake(nowMs: number): void {
    if (this.#pauses.size > 0 || !this.isProcessUp) return;
    const waiting = this.#inbox[this.#inboxHead];
    if (
      this.#deadlineMs <= nowMs &&
      !(waiting !== undefined && waiting.sinceMs < this.#deadlineMs)
    ) {
      this.#timeout(nowMs);
    } else if (waiting !== undefined) {
      this.#dequeue(waiting);
      this.#step(waiting.input);
    } else {
      this.#arm();
    }
  }

  /** Pauses the process, and returns a function that resumes it. */
  pause(): Undo {
    return this.#addFault(this.#pauses, 1, () => this.#arm());
  }

  /** Adds `serviceMs` of processing time to each input and timer. Returns an undo function. */
  slowDown(serviceMs: number): Undo {
    if (!(serviceMs >= 0 && serviceMs < Infinity)) {
      throw new RangeError(`serviceMs must be >= 0, got ${serviceMs}`);
    }
    return this.#addFault(this.#slowdowns, serviceMs, () => {
      this.#serviceMs = [...this.#slowdowns.values()].reduce((sum, extraMs) => sum + extraMs, 0);
      if (this.#serviceMs === 0) this.#busyUntilMs = 0;
      this.#arm();
    });
  }

  /** Multiplies the local clock's speed by `rate`. Returns an undo function. */
  drift(rate: number): Undo {
    if (!(rate > 0 && rate < Infinity)) throw new RangeError(`rate must be above 0, got ${rate}`);
    return this.#addFault(this.#drifts, rate, () => {
      const total = [...this.#drifts.values()].reduce((product, factor) => product * factor, 1);
      this.#localClock.drift(this.#host.clock.nowMs, total);
      this.#deadlineMs = this.#localClock.virtualMs(this.#deadlineLocalMs);
      this.#arm();
    });
  }

  /** Kills the process and discards its queued input. */
  stop(isMachineUp: boolean): void {
    this.isProcessUp = false;
    this.isMachineUp = isMachineUp;
    this.#pauses.clear();
    this.#inbox = [];
    this.#inboxHead = 0;
    this.#bufferedBytes = 0;
    this.#busyUntilMs = 0;
    this.#arm();
  }

  /** Starts a new process with a new core. */
  restart(core: Core): void {
    this.core = core;
    this.isProcessUp = true;
    this.isMachineUp = true;
    this.#finish("call");
  }

  get #isIdle(): boolean {
    return (
      this.#pauses.size === 0 &&
      !this.#isPerforming &&
      this.#inboxHead === this.#inbox.length &&
      this.#busyUntilMs <= this.#host.clock.nowMs
    );
  }

  #addFault(faults: Map<object, number>, amount: number, changed: () => void): Undo {
    const token = {};
    faults.set(token, amount);
    changed();
    return () => {
      if (faults.delete(token)) changed();
    };
  }

  #enqueue(input: Input): void {
    this.#inbox.push({ input, sinceMs: this.#host.clock.nowMs });
    this.#arm();
  }

  #dequeue({ input }: WaitingInput): void {
    this.#inboxHead += 1;
    if (input.kind === "datagram") this.#bufferedBytes -= chargedBytes(input.bytes.length);
    if (this.#inboxHead < this.#inbox.length && this.#inboxHead < 1024) return;
    this.#inbox = this.#inbox.slice(this.#inboxHead);
    this.#inboxHead = 0;
  }

  #step(input: Input): void {
    const nowMs = this.localMs;
    switch (input.kind) {
      case "datagram":
        this.traffic.datagramsReceived += 1;
        this.traffic.datagramBytesReceived += input.bytes.length;
        this.core.handleDatagram({ bytes: input.bytes, source: input.source }, nowMs);
        break;
      case "datagram-failure":
        this.core.handleDatagramFailure(input.failure, nowMs);
        break;
      case "stream":
        if (!input.stream.deliversEvents) return this.#arm();
        this.core.handleStream(input.event, nowMs);
        input.stream.handleDelivered(input.event);
        break;
    }
    this.#finish(input.kind, input);
  }

  #timeout(nowMs: number): void {
    this.#timeoutCount = this.#timeoutsAtMs === nowMs ? this.#timeoutCount + 1 : 1;
    this.#timeoutsAtMs = nowMs;
    if (this.#timeoutCount > MAX_TIMEOUTS_AT_ONE_TIME) {
      throw new Error(
        `${this.name} asked ${this.#timeoutCount} times for a deadline that has passed`,
      );
    }
    const localMs = this.#localClock.readAtLeast(nowMs, this.#deadlineLocalMs);
    this.core.handleTimeout(localMs);
    this.#finish("timeout");
  }

  /** Executes the core's directives and re-arms its timer, after every call into the core. */
  #finish(cause: StepCause, input?: Input): void {
    this.traffic.steps += 1;
    // An `onEvent` or `onReport` callback may call into the core while its directives are being
    // executed. In that case, the outer `#finish` call executes the new directives after the
    // current batch, as the real driver does.
    if (this.#isPerforming) return;
    this.#isPerforming = true;
    try {
      while (this.isProcessUp) {
        const directives = this.core.takeDirectives();
        if (directives.length === 0) break;
        for (const directive of directives) {
          if (this.isProcessUp) this.#host.perform(this, directive);
        }
      }
    } finally {
      this.#isPerforming = false;
    }
    const { nowMs } = this.#host.clock;
    const busyMs = this.#serviceMs + (input === undefined ? 0 : this.#inputMs);
    if (busyMs > 0 && cause !== "call") {
      this.#busyUntilMs = Math.max(this.#busyUntilMs, nowMs) + busyMs;
    }
    const deadlineLocalMs = this.core.nextDeadlineMs();
    if (deadlineLocalMs !== this.#deadlineLocalMs) {
      if (Number.isNaN(deadlineLocalMs)) {
        throw new Error(`${this.name} asked for a deadline that is no number`);
      }
      this.#deadlineLocalMs = deadlineLocalMs;
      this.#deadlineMs = this.#localClock.virtualMs(deadlineLocalMs);
    }
    this.#arm();
    this.#host.stepped(this, cause, input);
  }

  /** Arms the timer for the next queued input or deadline. */
  #arm(): void {
    const { clock } = this.#host;
    let nextMs = Infinity;
    if (this.isProcessUp && this.#pauses.size === 0) {
      nextMs = this.#inboxHead < this.#inbox.length ? clock.nowMs : this.#deadlineMs;
      if (nextMs < this.#busyUntilMs) nextMs = this.#busyUntilMs;
    }
    if (nextMs === this.#armedMs && this.#timer.heapIndex >= 0) return;
    this.#armedMs = nextMs;
    clock.schedule(this.#timer, nextMs);
  }
}
