/**
 * The state and send buffer of one end of a simulated TCP connection.
 *
 * Read next: `stream-network.ts`, which moves the bytes.
 */
import type { NetworkPort, StreamHandle } from "./network-port.ts";
import type { Endpoint, StreamEvent, StreamId } from "./protocol-core.ts";
import type { TimedEvent } from "./virtual-clock.ts";

/**
 * The state of one end of a connection:
 *
 * - `dialling`: the handshake is in progress, and writes are buffered.
 * - `open`: the connection is established.
 * - `closing`: the core has closed the stream and gets no more events. Pending data is flushed.
 * - `gone`: the kernel has released the connection, and replies to any packet with a reset.
 */
type StreamState = "dialling" | "open" | "closing" | "gone";

export class StreamSide implements StreamHandle {
  readonly port: NetworkPort;
  readonly streamId: StreamId;
  readonly remote: Endpoint;
  state: StreamState;
  /** The remote end, or `undefined` until the connection is accepted. */
  peer: StreamSide | undefined = undefined;
  /** Bytes that the core has written, but that were not sent yet. */
  pending: Uint8Array[] = [];
  /** Whether to send a FIN after the pending data. */
  isEndPending = false;
  /** The number of inbound bytes that are in flight or buffered but not yet read by the core. */
  unreadBytes = 0;
  /** The arrival time of the last segment sent. Later segments must not arrive earlier. */
  lastArrivalMs = 0;
  /** The time when sending stalled because the peer was unreachable, or `NaN` if not stalled. */
  stalledSinceMs: number = Number.NaN;
  /** The number of retransmissions of the stalled segment. */
  retryCount = 0;
  retry: TimedEvent | undefined = undefined;
  dialDeadline: TimedEvent | undefined = undefined;
  deliversEvents = true;
  readonly #delivered: (side: StreamSide, event: StreamEvent) => void;

  constructor(options: {
    port: NetworkPort;
    streamId: StreamId;
    remote: Endpoint;
    state: StreamState;
    /** Called after the core has handled an event. */
    delivered: (side: StreamSide, event: StreamEvent) => void;
  }) {
    this.port = options.port;
    this.streamId = options.streamId;
    this.remote = options.remote;
    this.state = options.state;
    this.#delivered = options.delivered;
  }

  get isStalled(): boolean {
    return !Number.isNaN(this.stalledSinceMs);
  }

  handleDelivered(event: StreamEvent): void {
    if (event.kind === "failed") this.deliversEvents = false;
    if (event.kind === "data") this.unreadBytes -= event.bytes.length;
    this.#delivered(this, event);
  }

  /** Removes all pending bytes, and returns them as one array. */
  takePending(): Uint8Array {
    const { pending } = this;
    this.pending = [];
    const [only] = pending;
    if (only !== undefined && pending.length === 1) return only;
    const whole = new Uint8Array(pending.reduce((sum, { length }) => sum + length, 0));
    let offset = 0;
    for (const part of pending) {
      whole.set(part, offset);
      offset += part.length;
    }
    return whole;
  }
}
