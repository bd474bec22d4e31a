/**
 * The interface through which a driver sends and receives datagrams and streams.
 *
 * `SocketTransport` is the implementation for real networks. This package works with any other implementation
 * too, such as a proxy, a tunnel or memory. All implementations must pass the same test suite.
 *
 * Rules for an implementation:
 *
 * - No method throws because of the network. Failures are reported to the handler.
 * - The handler is never called during a method call of the driver.
 * - Accepted streams get even numbers, each only once: 2, 4, 6 and so on. The member opens streams with odd ones.
 *   The handler throws a `RangeError` for a number that is taken.
 * - After `closeStream`, `resetStream` or a `failed` event, no event of that stream follows.
 */
import type {
  Datagram,
  DatagramFailure,
  Endpoint,
  StreamEvent,
  StreamId,
} from "../../core/protocol-core.ts";
import type { JoinTarget } from "../../exchange/join.ts";
import type { Clock } from "../runtime/clock.ts";

/** Receives everything that happens on a transport. All times come from `performance.now()`, or
 * from the clock of its simulation. */
export interface TransportHandler {
  /** @param receivedAtMs - when the packet was read, before it was decoded. */
  handleDatagram(datagram: Datagram, receivedAtMs: number): void;
  handleDatagramFailure(failure: DatagramFailure, nowMs: number): void;
  handleStream(event: StreamEvent, nowMs: number): void;
  handleTransportReport(report: TransportReport): void;
}

/** A diagnostic report about the sockets, for logs and metrics. */
export type TransportReport =
  /** A connection was closed unread because a limit was reached. */
  | {
      readonly kind: "stream-refused";
      readonly remote: Endpoint;
      readonly reason: "inbound-stream-limit" | "inbound-stream-per-source-limit";
    }
  /** A connection could not be accepted. The listener opens again after `retryMs`. */
  | { readonly kind: "accept-failed"; readonly message: string; readonly retryMs: number }
  /** The UDP socket has an error. It may still send and receive datagrams. */
  | { readonly kind: "datagram-socket-failed"; readonly message: string };

/**
 * The clock, random number generator and DNS resolver that a simulated network substitutes for the
 * system's.
 */
export interface TransportSimulation {
  readonly clock: Clock;
  /** Returns a random number in [0, 1). It is never used for keys or nonces. */
  readonly random: () => number;
  /** @throws {SwimError} if `[name/]host[:port]` is no address of the network. */
  resolve(text: string): readonly JoinTarget[];
}

/** The network transport for a member's datagrams and streams. */
export interface Transport {
  /** Absent on a real network. */
  readonly simulation?: TransportSimulation;
  /** The address, and the port for both datagrams and streams. */
  readonly localEndpoint: Endpoint;
  /** Sets the handler and starts delivering to it. Called once. */
  start(handler: TransportHandler): void;
  /** @param isCopy - if true, a failure need not be reported (`core/directive.ts`). */
  sendDatagram(target: Endpoint, bytes: Uint8Array, isCopy?: boolean): void;
  /** Opens a connection. An `opened` or `failed` event follows. */
  openStream(streamId: StreamId, target: Endpoint, timeoutMs: number): void;
  /**
   * Writes to a stream. Unknown stream IDs are ignored, because the stream may already have failed.
   */
  writeStream(streamId: StreamId, bytes: Uint8Array): void;
  /** Sends all written bytes, then closes the connection. */
  closeStream(streamId: StreamId): void;
  /** Closes the connection at once. Bytes that are not sent yet are lost. */
  resetStream(streamId: StreamId): void;
  /** Stops at once and frees everything. Closed streams may still send their last bytes. Idempotent. */
  close(): Promise<void>;
}
