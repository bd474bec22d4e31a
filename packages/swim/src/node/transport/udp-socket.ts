/**
 * A UDP socket for IPv4 or IPv6. Bound to `::`, it is for both.
 *
 * Callers always see IPv4 addresses in their plain form (`10.0.0.1`), even if the socket uses another one
 * (`::ffff:10.0.0.1`). So a member never has two addresses.
 */
import { createSocket, type RemoteInfo, type Socket } from "node:dgram";
import { once } from "node:events";
import { isIPv4, isIPv6 } from "node:net";
import { performance } from "node:perf_hooks";
import { endpointText, unmappedAddress } from "../../address.ts";
import type { Datagram, DatagramFailure, Endpoint } from "../../core/protocol-core.ts";

export interface UdpSocketOptions {
  /** IP address; a zone may follow `%`. */
  readonly bindAddress: string;
  /** 0 lets the system choose. */
  readonly bindPort: number;
  /** Bound to `::`, it leaves IPv4 to another socket. Default false. */
  readonly isIpv6Only?: boolean;
  /**
   * The size of the kernel's buffer for datagrams that wait while the event loop is busy. Halved until the
   * system accepts it. Default 2 MiB (behaviour specification §14).
   */
  readonly receiveBufferBytes?: number;
  /** The most bytes that wait to be sent. Above it, sending fails. Default 4 MiB. */
  readonly sendQueueLimitBytes?: number;
}

export interface UdpSocketHandler {
  handleDatagram(datagram: Datagram, receivedAtMs: number): void;
  handleDatagramFailure(failure: DatagramFailure, nowMs: number): void;
  /** The socket itself has an error. */
  handleSocketFailure(error: Error): void;
}

const DEFAULT_RECEIVE_BUFFER_BYTES = 2 * 1024 * 1024;
const DEFAULT_SEND_QUEUE_LIMIT_BYTES = 4 * 1024 * 1024;
/** The smallest buffer that we ask for. */
const LEAST_RECEIVE_BUFFER_BYTES = 4 * 1024;

export class UdpSocket {
  readonly #socket: Socket;
  readonly #isIpv6: boolean;
  readonly #sendQueueLimitBytes: number;
  #handler: UdpSocketHandler | undefined;
  #isClosed = false;

  private constructor(socket: Socket, isIpv6: boolean, sendQueueLimitBytes: number) {
    this.#socket = socket;
    this.#isIpv6 = isIpv6;
    this.#sendQueueLimitBytes = sendQueueLimitBytes;
    socket.on("error", (error) => this.#handler?.handleSocketFailure(error));
  }

  /** @throws the system's error if the address cannot be bound. */
  static async bind(options: UdpSocketOptions): Promise<UdpSocket> {
    const { bindAddress, bindPort } = options;
    const isIpv6 = bindAddress.includes(":");
    const socket = createSocket({
      type: isIpv6 ? "udp6" : "udp4",
      ipv6Only: options.isIpv6Only === true,
      // All targets are IP addresses, so no DNS is needed.
      lookup: (hostname, _options, callback) => callback(null, hostname, isIpv6 ? 6 : 4),
    });
    try {
      // With this `lookup`, `bind` may finish at once. So wait for the event before calling it.
      const listening = once(socket, "listening");
      // A worker of node:cluster must not share the port: each member has its own.
      socket.bind({ address: bindAddress, port: bindPort, exclusive: true });
      await listening;
    } catch (error) {
      socket.close();
      throw error;
    }
    enlargeReceiveBuffer(socket, options.receiveBufferBytes ?? DEFAULT_RECEIVE_BUFFER_BYTES);
    return new UdpSocket(
      socket,
      isIpv6,
      options.sendQueueLimitBytes ?? DEFAULT_SEND_QUEUE_LIMIT_BYTES,
    );
  }

  get port(): number {
    return this.#socket.address().port;
  }

  /** The size of the kernel's buffer, as the kernel counts it. */
  get receiveBufferBytes(): number {
    return this.#socket.getRecvBufferSize();
  }

  /** Sets the handler, and begins to receive. */
  start(handler: UdpSocketHandler): void {
    this.#handler = handler;
    this.#socket.on("message", (bytes: Buffer, remote: RemoteInfo) => {
      const receivedAtMs = performance.now();
      // Node allocates new memory for every datagram, so the core may keep it.
      const address = this.#isIpv6 ? unmappedAddress(remote.address) : remote.address;
      const source = { address, port: remote.port };
      handler.handleDatagram({ bytes, source }, receivedAtMs);
    });
  }

  /**
   * Sends one packet. Failures are reported to the handler later.
   *
   * @param isCopy - if true, the system is not asked for the result, which Node would deliver in an extra turn.
   */
  send(target: Endpoint, bytes: Uint8Array, isCopy: boolean = false): void {
    if (this.#isClosed) return;
    const address = this.#socketAddress(target.address);
    if (address === undefined) {
      this.#fail(target, `no ${this.#isIpv6 ? "IPv6" : "IPv4"} path: address family not supported`);
      return;
    }
    if (!(target.port >= 1 && target.port <= 65_535)) {
      this.#fail(target, "cannot send to port 0");
      return;
    }
    // Deno does not tell the size of its queue.
    const queuedBytes = (this.#socket as Partial<Socket>).getSendQueueSize?.() ?? 0;
    if (queuedBytes + bytes.length > this.#sendQueueLimitBytes) {
      this.#fail(target, `send queue is full (${this.#sendQueueLimitBytes} bytes)`);
      return;
    }
    if (isCopy) return this.#socket.send(bytes, target.port, address);
    this.#socket.send(bytes, target.port, address, (error) => {
      if (error !== null && !this.#isClosed) this.#report(target, error.message);
    });
  }

  /** Idempotent. */
  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#handler = undefined;
    this.#socket.removeAllListeners("message");
    await new Promise<void>((resolve) => this.#socket.close(resolve));
  }

  #socketAddress(address: string): string | undefined {
    if (isIPv4(address)) return this.#isIpv6 ? `::ffff:${address}` : address;
    if (!isIPv6(address)) return undefined;
    if (this.#isIpv6) return address;
    const plain = unmappedAddress(address);
    return isIPv4(plain) ? plain : undefined;
  }

  /** Reports a failure later, because a driver must not be called during its own call. */
  #fail(target: Endpoint, message: string): void {
    setImmediate(() => {
      if (!this.#isClosed) this.#report(target, message);
    });
  }

  #report(target: Endpoint, message: string): void {
    this.#handler?.handleDatagramFailure(
      { target, message: `write udp ${endpointText(target)}: ${message}` },
      performance.now(),
    );
  }
}

/**
 * Asks for `wantedBytes`, then for half of it, until the system accepts.
 *
 * Source: behaviour specification §14.
 */
export function enlargeReceiveBuffer(
  socket: Pick<Socket, "setRecvBufferSize">,
  wantedBytes: number,
): void {
  for (
    let bytes = wantedBytes;
    bytes >= LEAST_RECEIVE_BUFFER_BYTES;
    bytes = Math.floor(bytes / 2)
  ) {
    try {
      socket.setRecvBufferSize(bytes);
      return;
    } catch {
      // The size is above the system's limit: try half of it.
    }
  }
}
