/**
 * The interface of every protocol core: bytes, time and random numbers come in, directives go out.
 *
 * A core never reads a clock, never opens a socket and never waits. A driver passes it all input and carries
 * out its directives, with real sockets (`node/`) or in a simulated network. So tests can run thousands of
 * members in one process, in virtual time, with the same code as in production.
 *
 * What a driver must do: after *every* call of a core it takes the directives, carries them out in order, and
 * sets one timer for `nextDeadlineMs()`.
 *
 * Read next: `directive.ts`.
 */
import type { Directive } from "./directive.ts";
import type { Endpoint, StreamId } from "../endpoint.ts";

export type { Endpoint, StreamId } from "../endpoint.ts";

/** One received UDP packet. */
export interface Datagram {
  /** Belongs to the core: the driver must not use this memory again. */
  readonly bytes: Uint8Array;
  readonly source: Endpoint;
}

/** Why a stream could not be opened, or broke. */
export interface StreamFailure {
  readonly code: "refused" | "timed-out" | "unreachable" | "reset" | "aborted";
  /** A human-readable message. Use `code` for programmatic handling. */
  readonly message: string;
}

/** What can happen to a TCP connection. */
export type StreamEvent =
  | { readonly kind: "accepted"; readonly streamId: StreamId; readonly remote: Endpoint }
  | { readonly kind: "opened"; readonly streamId: StreamId }
  | { readonly kind: "data"; readonly streamId: StreamId; readonly bytes: Uint8Array }
  /** The peer has half-closed the connection. Writing is still possible. */
  | { readonly kind: "ended"; readonly streamId: StreamId }
  /** The connection is closed. No further events follow for this stream ID. */
  | { readonly kind: "failed"; readonly streamId: StreamId; readonly failure: StreamFailure };

/** The operating system refused to send a datagram. */
export interface DatagramFailure {
  readonly target: Endpoint;
  readonly message: string;
}

/**
 * The interface that a sans-I/O state machine exposes to its driver. The `handle…` methods never
 * throw because of data from the network.
 */
export interface ProtocolCore<Event, Report> {
  /** @param nowMs - monotonic milliseconds, with fractions; never less than in the previous call. */
  handleDatagram(datagram: Datagram, nowMs: number): void;
  handleDatagramFailure(failure: DatagramFailure, nowMs: number): void;
  handleStream(event: StreamEvent, nowMs: number): void;
  /** Runs all timers that are due at `nowMs`. It may be called too early. */
  handleTimeout(nowMs: number): void;
  /** When `handleTimeout` must be called next, in monotonic milliseconds; `Infinity` if no timer is set. */
  nextDeadlineMs(): number;
  /** Takes all waiting directives, in order. */
  takeDirectives(): readonly Directive<Event, Report>[];
}
