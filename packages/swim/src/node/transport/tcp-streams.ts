/**
 * The TCP connections of one member. Accepted ones have even numbers; the core gives odd numbers to the
 * others.
 *
 * The core has the time limits of the protocol. This class limits how many connections are open and how
 * many bytes wait to be written. And it makes sure that a closed connection is freed, even if the other
 * side never answers.
 */
import { connect, isIP, type Socket } from "node:net";
import { performance } from "node:perf_hooks";
import { endpointText, unmappedAddress } from "../../address.ts";
import type { Endpoint, StreamEvent, StreamFailure, StreamId } from "../../core/protocol-core.ts";
import { dialTimeout, streamFailure, type StreamPhase } from "./stream-failure.ts";
import type { TransportReport } from "./transport.ts";

/** Limits on connections and their write buffers. */
export interface TcpStreamLimits {
  /** The maximum number of concurrent inbound connections. Default 1,024. */
  readonly inboundStreamLimit: number;
  /** The maximum number of concurrent inbound connections from one IP address. Default 256. */
  readonly inboundStreamPerSourceLimit: number;
  /**
   * The maximum number of unsent bytes per stream. A stream that exceeds it is reset. Default 48
   * MiB, enough for two frames of the maximum size.
   */
  readonly streamWriteLimitBytes: number;
  /** The maximum number of unsent bytes across all streams. Default 256 MiB. */
  readonly totalWriteLimitBytes: number;
  /** How long a closed stream may take to flush. Default 10 s. */
  readonly flushTimeoutMs: number;
  /** After flushing, how long to wait for the other side to close as well. Default 1 s. */
  readonly lingerMs: number;
}

/** The default limits for TCP streams. */
export const defaultTcpStreamLimits: TcpStreamLimits = {
  inboundStreamLimit: 1_024,
  inboundStreamPerSourceLimit: 256,
  streamWriteLimitBytes: 48 * 1024 * 1024,
  totalWriteLimitBytes: 256 * 1024 * 1024,
  flushTimeoutMs: 10_000,
  lingerMs: 1_000,
};

export interface TcpStreamHandler {
  handleStream(event: StreamEvent, nowMs: number): void;
  handleTransportReport(report: TransportReport): void;
}

interface Stream {
  readonly id: StreamId;
  readonly socket: Socket;
  readonly remote: Endpoint;
  /** Key of the per-source count; absent for streams we dialled. */
  readonly source?: string;
  phase: StreamPhase;
  /** While a connection is closing, the core gets no more events of it. */
  isClosing: boolean;
  hasRemoteEnded: boolean;
  /** Dial timeout, later flush or linger timeout. */
  timer: NodeJS.Timeout | undefined;
}

/** Longest wait of a Node timer. */
const LONGEST_TIMER_MS = 0x7fff_ffff;

export class TcpStreams {
  readonly #handler: TcpStreamHandler;
  readonly #limits: TcpStreamLimits;
  readonly #streams = new Map<StreamId, Stream>();
  readonly #inboundBySource = new Map<string, number>();
  #inboundCount = 0;
  /** Closed connections whose failure is reported in the next turn of the event loop. */
  readonly #failing = new Set<StreamId>();
  #nextAcceptedId = 2;
  #isClosed = false;
  #drained: (() => void) | undefined;

  constructor(handler: TcpStreamHandler, limits: Partial<TcpStreamLimits> = {}) {
    this.#handler = handler;
    this.#limits = { ...defaultTcpStreamLimits, ...limits };
  }

  /** Connections whose socket still exists, closing ones included. */
  get openCount(): number {
    return this.#streams.size;
  }

  /** Takes a connection the listener accepted, or refuses it at a limit. */
  accept(socket: Socket): void {
    const remote = {
      address: unmappedAddress(socket.remoteAddress ?? ""),
      port: socket.remotePort ?? 0,
    };
    const reason = this.#refusal(socket, remote);
    if (reason !== undefined) {
      socket.on("error", ignoreError);
      socket.resetAndDestroy();
      if (reason !== "gone") {
        this.#handler.handleTransportReport({ kind: "stream-refused", remote, reason });
      }
      return;
    }
    const id = this.#nextAcceptedId;
    this.#nextAcceptedId += 2;
    this.#inboundCount += 1;
    this.#inboundBySource.set(remote.address, (this.#inboundBySource.get(remote.address) ?? 0) + 1);
    const stream = this.#add({ id, socket, remote, source: remote.address, phase: "read" });
    this.#emit({ kind: "accepted", streamId: id, remote });
    // Read data only now, because the core must know the connection first.
    this.#listen(stream);
  }

  /** Dials an IP address. Answered by `opened` or `failed`. */
  open(id: StreamId, target: Endpoint, timeoutMs: number): void {
    if (this.#isClosed) return;
    if (isIP(target.address) === 0 || !(target.port >= 1 && target.port <= 65_535)) {
      this.#failLater(id, {
        code: "unreachable",
        message: `dial tcp ${endpointText(target)}: invalid destination address`,
      });
      return;
    }
    const socket = connect({
      host: target.address,
      port: target.port,
      allowHalfOpen: true,
      noDelay: true,
    });
    const stream = this.#add({ id, socket, remote: target, phase: "dial" });
    stream.timer = setTimeout(
      () => this.#fail(stream, dialTimeout(target)),
      Math.min(timeoutMs, LONGEST_TIMER_MS),
    );
    socket.once("connect", () => {
      clearTimeout(stream.timer);
      stream.phase = "read";
      if (!stream.isClosing) this.#emit({ kind: "opened", streamId: id });
    });
    this.#listen(stream);
  }

  /** Queues bytes. A stream whose reader is too slow to stay within the limits is reset. */
  write(id: StreamId, bytes: Uint8Array): void {
    const stream = this.#streams.get(id);
    if (stream === undefined || stream.isClosing || bytes.length === 0) return;
    const waitingBytes = stream.socket.writableLength + bytes.length;
    if (
      waitingBytes > this.#limits.streamWriteLimitBytes ||
      this.#totalWaitingBytes() + bytes.length > this.#limits.totalWriteLimitBytes
    ) {
      const message = `write tcp ${endpointText(stream.remote)}: ${waitingBytes} buffered bytes would exceed the limit`;
      this.#discard(stream);
      this.#failLater(id, { code: "aborted", message });
      return;
    }
    stream.socket.write(bytes);
  }

  /** Sends the waiting bytes, closes the connection, and makes sure that the socket is freed. */
  end(id: StreamId): void {
    this.#failing.delete(id);
    const stream = this.#streams.get(id);
    if (stream === undefined || stream.isClosing) return;
    stream.isClosing = true;
    const { socket } = stream;
    clearTimeout(stream.timer);
    stream.timer = setTimeout(() => this.#discard(stream), this.#limits.flushTimeoutMs);
    // Read and ignore what still arrives. If a socket is closed with unread bytes, the system resets the
    // connection, and the other side could lose our answer.
    socket.resume();
    socket.end(() => {
      if (stream.hasRemoteEnded) {
        this.#discard(stream);
        return;
      }
      clearTimeout(stream.timer);
      stream.timer = setTimeout(() => this.#discard(stream), this.#limits.lingerMs);
    });
  }

  /** Drops the connection. */
  reset(id: StreamId): void {
    this.#failing.delete(id);
    const stream = this.#streams.get(id);
    if (stream !== undefined) this.#discard(stream);
  }

  /** Ends everything; streams that are closing may flush for `graceMs`. */
  async close(graceMs: number): Promise<void> {
    this.#isClosed = true;
    for (const stream of this.#streams.values()) {
      if (!stream.isClosing) this.#discard(stream);
    }
    if (this.#streams.size === 0) return;
    await new Promise<void>((resolve) => {
      const timer = setTimeout(() => {
        for (const stream of this.#streams.values()) this.#discard(stream);
      }, graceMs);
      this.#drained = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }

  #refusal(socket: Socket, remote: Endpoint): RefusalReason | undefined {
    // If the other side has already closed the connection, its address is unknown.
    if (this.#isClosed || socket.remoteAddress === undefined) return "gone";
    if (this.#inboundCount >= this.#limits.inboundStreamLimit) return "inbound-stream-limit";
    const fromSource = this.#inboundBySource.get(remote.address) ?? 0;
    if (fromSource >= this.#limits.inboundStreamPerSourceLimit) {
      return "inbound-stream-per-source-limit";
    }
    return undefined;
  }

  #add(fields: Pick<Stream, "id" | "socket" | "remote" | "source" | "phase">): Stream {
    const stream: Stream = { ...fields, isClosing: false, hasRemoteEnded: false, timer: undefined };
    this.#streams.set(stream.id, stream);
    return stream;
  }

  #listen(stream: Stream): void {
    const { socket, id } = stream;
    socket.on("data", (bytes: Buffer) => {
      if (!stream.isClosing) this.#emit({ kind: "data", streamId: id, bytes });
    });
    socket.on("end", () => {
      stream.hasRemoteEnded = true;
      if (!stream.isClosing) this.#emit({ kind: "ended", streamId: id });
      else if (socket.writableFinished) this.#discard(stream);
    });
    socket.on("error", (error) =>
      this.#fail(stream, streamFailure(error, stream.phase, stream.remote)),
    );
    socket.on("close", () => {
      const message = `${stream.phase} tcp ${endpointText(stream.remote)}: connection closed`;
      this.#fail(stream, { code: "reset", message });
    });
  }

  /** Removes the stream and tells the core, unless it has closed it itself. */
  #fail(stream: Stream, failure: StreamFailure): void {
    if (!this.#streams.has(stream.id)) return;
    const isUnexpected = !stream.isClosing;
    this.#discard(stream);
    if (isUnexpected) this.#emit({ kind: "failed", streamId: stream.id, failure });
  }

  /** Reports the failure later, because a driver must not be called during its own call. */
  #failLater(streamId: StreamId, failure: StreamFailure): void {
    this.#failing.add(streamId);
    setImmediate(() => {
      // If the core has closed the connection in the meantime, it must get no more events of it.
      if (this.#failing.delete(streamId)) this.#emit({ kind: "failed", streamId, failure });
    });
  }

  /** Every connection ends here: frees its socket and timer, and updates the counts. */
  #discard(stream: Stream): void {
    if (!this.#streams.delete(stream.id)) return;
    stream.isClosing = true;
    clearTimeout(stream.timer);
    if (stream.source !== undefined) {
      this.#inboundCount -= 1;
      const left = (this.#inboundBySource.get(stream.source) ?? 1) - 1;
      if (left === 0) this.#inboundBySource.delete(stream.source);
      else this.#inboundBySource.set(stream.source, left);
    }
    const { socket } = stream;
    // Ignore all further events. Without a listener, an error would throw.
    socket.removeAllListeners();
    socket.on("error", ignoreError);
    if (socket.writableFinished || socket.connecting) socket.destroy();
    else socket.resetAndDestroy();
    if (this.#streams.size === 0) this.#drained?.();
  }

  #totalWaitingBytes(): number {
    let bytes = 0;
    for (const stream of this.#streams.values()) bytes += stream.socket.writableLength;
    return bytes;
  }

  #emit(event: StreamEvent): void {
    if (!this.#isClosed) this.#handler.handleStream(event, performance.now());
  }
}

type RefusalReason = Extract<TransportReport, { kind: "stream-refused" }>["reason"] | "gone";

function ignoreError(): void {
  // Nothing to do: the connection was closed before, and that was reported.
}
