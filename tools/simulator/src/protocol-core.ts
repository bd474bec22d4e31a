/**
 * The interface that a sans-I/O protocol state machine (a "core") implements to be simulated.
 *
 * The types are redeclared here so that the simulator does not depend on the packages it tests. The
 * production cores satisfy them through structural typing.
 */

/** An IP address and port. */
export interface Endpoint {
  readonly address: string;
  readonly port: number;
}

/** One received UDP packet. */
export interface Datagram {
  readonly bytes: Uint8Array;
  readonly source: Endpoint;
}

/** A connection ID. Outbound connections have odd IDs, and inbound connections have even IDs. */
export type StreamId = number;

/** The reason why a connection attempt or an established stream failed. */
export interface StreamFailure {
  readonly code: "refused" | "timed-out" | "unreachable" | "reset" | "aborted";
  readonly message: string;
}

/** An event on a TCP connection. */
export type StreamEvent =
  | { readonly kind: "accepted"; readonly streamId: StreamId; readonly remote: Endpoint }
  | { readonly kind: "opened"; readonly streamId: StreamId }
  | { readonly kind: "data"; readonly streamId: StreamId; readonly bytes: Uint8Array }
  | { readonly kind: "ended"; readonly streamId: StreamId }
  | { readonly kind: "failed"; readonly streamId: StreamId; readonly failure: StreamFailure };

/** Describes a datagram that the simulated operating system could not send. */
export interface DatagramFailure {
  readonly target: Endpoint;
  readonly message: string;
}

/** A side effect that a core asks its driver to perform. */
export type Directive<Event, Report> =
  | { readonly kind: "send-datagram"; readonly target: Endpoint; readonly bytes: Uint8Array }
  | {
      readonly kind: "open-stream";
      readonly streamId: StreamId;
      readonly target: Endpoint;
      readonly timeoutMs: number;
    }
  | { readonly kind: "write-stream"; readonly streamId: StreamId; readonly bytes: Uint8Array }
  | { readonly kind: "close-stream"; readonly streamId: StreamId }
  | { readonly kind: "reset-stream"; readonly streamId: StreamId }
  | { readonly kind: "emit"; readonly event: Event }
  | { readonly kind: "report"; readonly report: Report };

/** A protocol state machine. The simulator drives it just as the real socket driver does. */
export interface SimulatedCore<Event, Report> {
  handleDatagram(datagram: Datagram, nowMs: number): void;
  handleDatagramFailure(failure: DatagramFailure, nowMs: number): void;
  handleStream(event: StreamEvent, nowMs: number): void;
  handleTimeout(nowMs: number): void;
  nextDeadlineMs(): number;
  takeDirectives(): readonly Directive<Event, Report>[];
}
