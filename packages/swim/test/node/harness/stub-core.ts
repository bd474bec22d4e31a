/** A minimal `ProtocolCore` that records its input, for testing the driver in isolation. */
import type { Directive } from "../../../src/core/directive.ts";
import type {
  Datagram,
  DatagramFailure,
  ProtocolCore,
  StreamEvent,
} from "../../../src/core/protocol-core.ts";

type StubDirective = Directive<string, string>;

export class StubCore implements ProtocolCore<string, string> {
  readonly datagrams: Datagram[] = [];
  readonly failures: DatagramFailure[] = [];
  readonly streamEvents: StreamEvent[] = [];
  readonly timesMs: number[] = [];
  timeoutCount = 0;
  deadlineMs = Infinity;
  /** A hook that lets a test react to input. Each `handle…` method calls it synchronously. */
  onInput: (kind: "datagram" | "failure" | "stream" | "timeout") => void = () => undefined;
  #outbox: StubDirective[] = [];

  want(...directives: StubDirective[]): void {
    this.#outbox.push(...directives);
  }

  emit(...events: string[]): void {
    this.want(...events.map((event) => ({ kind: "emit", event }) as const));
  }

  handleDatagram(datagram: Datagram, nowMs: number): void {
    this.timesMs.push(nowMs);
    this.datagrams.push(datagram);
    this.onInput("datagram");
  }

  handleDatagramFailure(failure: DatagramFailure, nowMs: number): void {
    this.timesMs.push(nowMs);
    this.failures.push(failure);
    this.onInput("failure");
  }

  handleStream(event: StreamEvent, nowMs: number): void {
    this.timesMs.push(nowMs);
    this.streamEvents.push(event);
    this.onInput("stream");
  }

  handleTimeout(nowMs: number): void {
    this.timesMs.push(nowMs);
    if (nowMs < this.deadlineMs) return;
    this.deadlineMs = Infinity;
    this.timeoutCount += 1;
    this.onInput("timeout");
  }

  nextDeadlineMs(): number {
    return this.deadlineMs;
  }

  takeDirectives(): readonly StubDirective[] {
    const taken = this.#outbox;
    this.#outbox = [];
    return taken;
  }
}
