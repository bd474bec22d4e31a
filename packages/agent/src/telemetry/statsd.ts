/**
 * Sends metrics to a statsd (UDP) or statsite (TCP) daemon.
 *
 * Source: agent specification §12.
 */
import { createSocket, type Socket as DatagramSocket } from "node:dgram";
import type { LookupAddress } from "node:dns";
import { connect, isIP, type Socket } from "node:net";
import { AddressError, parsePort, splitHostPort } from "../formats/host-port.ts";
import type { MetricKind, MetricSink } from "./metrics.ts";

/** Lines are combined in packets of at most this many bytes. */
export const STATSD_PACKET_BYTES = 1400;
const FLUSH_INTERVAL_MS = 100;
/** How many bytes may wait while a statsite daemon is away. Further lines are dropped. */
export const STATSITE_PENDING_LIMIT: number = 1024 * 1024;
const RECONNECT_DELAY_MS = 5_000;
/** How long the address of a statsd daemon's name is used before the name is looked up again. */
const LOOKUP_INTERVAL_MS = 5_000;
/** How many packets may wait for the first lookup. Further ones are dropped. */
export const STATSD_WAITING_LIMIT = 64;

const SUFFIXES: Readonly<Record<MetricKind, string>> = { counter: "c", sample: "ms", gauge: "g" };

/** `name:1.000000|c` and a newline. */
export function formatMetric(kind: MetricKind, name: string, value: number): string {
  return `${name}:${value.toFixed(6)}|${SUFFIXES[kind]}\n`;
}

/** Collects lines, and passes them on at most once every `FLUSH_INTERVAL_MS`. */
class LineBatch {
  readonly #send: (text: string) => void;
  readonly #limitBytes: number;
  #lines: string[] = [];
  #bytes = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(limitBytes: number, send: (text: string) => void) {
    this.#limitBytes = limitBytes;
    this.#send = send;
  }

  push(line: string): void {
    const bytes = Buffer.byteLength(line);
    if (this.#bytes > 0 && this.#bytes + bytes > this.#limitBytes) this.flush();
    this.#lines.push(line);
    this.#bytes += bytes;
    this.#timer ??= setTimeout(() => this.flush(), FLUSH_INTERVAL_MS).unref();
  }

  flush(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    const text = this.#lines.join("");
    this.#lines = [];
    this.#bytes = 0;
    if (text !== "") this.#send(text);
  }
}

/** @throws {AddressError} if the text is not `host:port`. */
export function daemonAddress(address: string): { readonly host: string; readonly port: number } {
  const { host, port } = splitHostPort(address);
  const number = parsePort(port);
  if (number === 0) throw new AddressError(`address ${address}: missing port in address`);
  return { host: host === "" ? "localhost" : host, port: number };
}

/** What a sink needs besides its address. */
export interface SinkOptions {
  /**
   * Called when metrics start being dropped. It is not called again until the daemon has been
   * reached.
   */
  readonly onFault?: (text: string) => void;
  /** Finds the addresses of a statsd daemon. Default: the system's resolver. */
  readonly lookup?: (host: string) => Promise<readonly LookupAddress[]>;
}

/** Tells of a fault once, however long it lasts. */
class OutageReporter {
  readonly #report: (error: NodeJS.ErrnoException) => void;
  #isReported = false;

  constructor(daemon: string, { onFault }: SinkOptions) {
    // If a name has several addresses and all fail, the error has only a code.
    this.#report = ({ message, code }) =>
      onFault?.(`Failed to send metrics to ${daemon}: ${message || code}`);
  }

  begin(error: Error): void {
    if (!this.#isReported) this.#report(error);
    this.#isReported = true;
  }

  end(): void {
    this.#isReported = false;
  }
}

/**
 * Sends packets to a name or an address. Node would look a name up for each packet, and with a slow
 * resolver these lookups would pile up before those of a join.
 */
class PacketSender {
  readonly #host: string;
  readonly #port: number;
  readonly #outage: OutageReporter;
  readonly #lookup: NonNullable<SinkOptions["lookup"]>;
  readonly #sockets = new Map<number, DatagramSocket>();
  readonly #waiting: string[] = [];
  #target: LookupAddress | undefined;
  /** `Infinity` while a lookup runs, or if none is needed any more. */
  #nextLookupMs = 0;
  #isClosed = false;

  constructor(address: string, options: SinkOptions) {
    ({ host: this.#host, port: this.#port } = daemonAddress(address));
    this.#outage = new OutageReporter(`statsd at ${address}`, options);
    this.#lookup = options.lookup ?? lookUpAll;
    const family = isIP(this.#host);
    if (family === 0) return;
    this.#target = { address: this.#host, family };
    this.#nextLookupMs = Number.POSITIVE_INFINITY;
  }

  send(text: string): void {
    if (this.#isClosed) return;
    if (performance.now() >= this.#nextLookupMs) void this.#findTarget();
    if (this.#target === undefined) {
      if (this.#waiting.length < STATSD_WAITING_LIMIT) this.#waiting.push(text);
      return;
    }
    this.#socket(this.#target.family).send(text, this.#port, this.#target.address, (error) => {
      if (error) this.#outage.begin(error);
      else this.#outage.end();
    });
  }

  close(): void {
    this.#isClosed = true;
    // Closing at once would drop the last packet.
    setImmediate(() => {
      for (const socket of this.#sockets.values()) socket.close();
      this.#sockets.clear();
    });
  }

  /** While lookups fail, the last address is used. */
  async #findTarget(): Promise<void> {
    this.#nextLookupMs = Number.POSITIVE_INFINITY;
    try {
      const found = await this.#lookup(this.#host);
      // Nothing tells whether a daemon listens, and most listen on IPv4.
      this.#target = found.find(({ family }) => family === 4) ?? found[0];
    } catch (error) {
      if (this.#target === undefined) this.#outage.begin(error as Error);
    }
    this.#nextLookupMs = performance.now() + LOOKUP_INTERVAL_MS;
    for (const text of this.#waiting.splice(0)) this.send(text);
  }

  #socket(family: number): DatagramSocket {
    const known = this.#sockets.get(family);
    if (known !== undefined) return known;
    const socket = createSocket(family === 6 ? "udp6" : "udp4").unref();
    socket.on("error", (error) => this.#outage.begin(error));
    this.#sockets.set(family, socket);
    return socket;
  }
}

function lookUpAll(host: string): Promise<readonly LookupAddress[]> {
  return process.getBuiltinModule("node:dns").promises.lookup(host, { all: true });
}

/**
 * Opens a sink that sends metrics to a statsd server over UDP.
 *
 * @param address - `host:port`.
 * @throws {AddressError} if it is invalid. Deviation: the reference reports that only when it
 *   sends.
 */
export function openStatsd(address: string, options: SinkOptions = {}): MetricSink {
  const sender = new PacketSender(address, options);
  const batch = new LineBatch(STATSD_PACKET_BYTES, (text) => sender.send(text));
  return {
    write: (kind, name, value) => batch.push(formatMetric(kind, name, value)),
    close: () => {
      batch.flush();
      sender.close();
    },
  };
}

/**
 * Opens a sink that sends metrics in statsd format to a statsite server over TCP. A lost connection
 * is opened again.
 *
 * @param address - `host:port`.
 * @throws {AddressError} if it is invalid.
 */
export function openStatsite(address: string, options: SinkOptions = {}): MetricSink {
  const { host, port } = daemonAddress(address);
  const outage = new OutageReporter(`statsite at ${address}`, options);
  let socket: Socket | undefined;
  let retry: NodeJS.Timeout | undefined;
  let isClosed = false;
  const dial = (): void => {
    const dialled = connect({ host, port });
    dialled.unref();
    // Unread bytes would hide that the daemon has closed the connection.
    dialled.resume();
    dialled.once("connect", () => outage.end());
    dialled.on("error", (error) => outage.begin(error));
    dialled.once("close", () => {
      socket = undefined;
      if (!isClosed) retry = setTimeout(dial, RECONNECT_DELAY_MS).unref();
    });
    socket = dialled;
  };
  dial();
  const batch = new LineBatch(STATSITE_PENDING_LIMIT, (text) => {
    if (socket !== undefined && socket.writableLength + text.length <= STATSITE_PENDING_LIMIT) {
      socket.write(text);
    }
  });
  return {
    write: (kind, name, value) => batch.push(formatMetric(kind, name, value)),
    close: () => {
      isClosed = true;
      clearTimeout(retry);
      batch.flush();
      socket?.end();
    },
  };
}
