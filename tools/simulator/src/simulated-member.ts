/**
 * The driver of one core on a simulated machine.
 *
 * It does the same as a driver with real sockets, in the same order: it passes one input to the core,
 * carries out the directives, and sets one timer. Each input takes some time, in which the next ones wait
 * in the socket. The process may be paused (its kernel still receives data, and its timers are late), or
 * slow (inputs and timers take longer). Its clock may run at another rate.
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

/** What a member needs from its simulation. */
export interface MemberSurroundings<Event, Report> {
  readonly clock: VirtualClock;
  /** Carries out one directive. */
  perform(member: NetworkPort, directive: Directive<Event, Report>): void;
  /** Called after each call of the core, when its directives are carried out. */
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

/** A core that always sets a deadline in the past would stop virtual time. So this is the limit. */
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
  readonly #around: MemberSurroundings<Event, Report>;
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
  /** All current pauses. Several faults of one kind may overlap, and each ends separately. */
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
    surroundings: MemberSurroundings<Event, Report>;
    clockOffsetMs: number;
    receiveBufferBytes: number;
    inputMs: number;
  }) {
    this.index = options.index;
    this.name = options.name;
    this.endpoint = options.endpoint;
    this.core = options.core;
    this.random = options.random;
    this.#around = options.surroundings;
    this.#localClock = new LocalClock(options.clockOffsetMs);
    this.#receiveBufferBytes = options.receiveBufferBytes;
    this.#inputMs = options.inputMs;
  }

  /** The time on this member's clock. */
  get localMs(): number {
    return this.#localClock.read(this.#around.clock.nowMs);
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
    this.#wait({ kind: "datagram", bytes, source });
    return true;
  }

  receiveDatagramFailure(failure: DatagramFailure): void {
    // Pass it to the core later, as a socket does, because the core is being called now.
    this.#wait({ kind: "datagram-failure", failure });
  }

  receiveStreamEvent(event: StreamEvent, stream: StreamHandle): void {
    if (!this.isProcessUp) return;
    if (this.#isIdle) this.#step({ kind: "stream", event, stream });
    else this.#wait({ kind: "stream", event, stream });
  }

  /** Runs what is due: a deadline of the core, or an input that waited. */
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

  /** Pauses the process. @returns a function that continues it. */
  pause(): Undo {
    return this.#suffer(this.#pauses, 1, () => this.#arm());
  }

  /** Makes each input take this much longer. @returns a function that ends this. */
  slowDown(serviceMs: number): Undo {
    if (!(serviceMs >= 0 && serviceMs < Infinity)) {
      throw new RangeError(`serviceMs must be >= 0, got ${serviceMs}`);
    }
    return this.#suffer(this.#slowdowns, serviceMs, () => {
      this.#serviceMs = [...this.#slowdowns.values()].reduce((sum, extraMs) => sum + extraMs, 0);
      if (this.#serviceMs === 0) this.#busyUntilMs = 0;
      this.#arm();
    });
  }

  /** Makes its clock run at this rate. @returns a function that ends this. */
  drift(rate: number): Undo {
    if (!(rate > 0 && rate < Infinity)) throw new RangeError(`rate must be above 0, got ${rate}`);
    return this.#suffer(this.#drifts, rate, () => {
      const total = [...this.#drifts.values()].reduce((product, factor) => product * factor, 1);
      this.#localClock.drift(this.#around.clock.nowMs, total);
      this.#deadlineMs = this.#localClock.virtualMs(this.#deadlineLocalMs);
      this.#arm();
    });
  }

  /** Ends the process. All data that waited for it is lost. */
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
      this.#busyUntilMs <= this.#around.clock.nowMs
    );
  }

  #suffer(troubles: Map<object, number>, amount: number, changed: () => void): Undo {
    const token = {};
    troubles.set(token, amount);
    changed();
    return () => {
      if (troubles.delete(token)) changed();
    };
  }

  #wait(input: Input): void {
    this.#inbox.push({ input, sinceMs: this.#around.clock.nowMs });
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
        if (!input.stream.isHeard) return this.#arm();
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

  /** Called after every call of the core: carries out its directives and sets its timer. */
  #finish(cause: StepCause, input?: Input): void {
    this.traffic.steps += 1;
    // A hook of the user may call the core while directives are carried out. The directives of that call
    // come after the current ones, as with a real driver.
    if (this.#isPerforming) return;
    this.#isPerforming = true;
    try {
      while (this.isProcessUp) {
        const directives = this.core.takeDirectives();
        if (directives.length === 0) break;
        for (const directive of directives) {
          if (this.isProcessUp) this.#around.perform(this, directive);
        }
      }
    } finally {
      this.#isPerforming = false;
    }
    const { nowMs } = this.#around.clock;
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
    this.#around.stepped(this, cause, input);
  }

  /** Sets the timer for what is due next. */
  #arm(): void {
    const { clock } = this.#around;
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
