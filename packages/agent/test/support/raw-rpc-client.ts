import { connect } from "node:net";
import type { Socket } from "node:net";
import { Decoder, encode } from "@msgpack/msgpack";
import { until } from "@x/test-support";

/** A decoded msgpack map, in which 64-bit integers are bigints. */
export type WireValue = Readonly<Record<string, unknown>>;

/** A response header and its body, if any. */
export interface WireRecord {
  readonly header: WireValue;
  readonly body?: WireValue;
}

/** Whether a value is a response header, which has exactly the keys `Error` and `Seq`. */
function isHeader(value: WireValue): boolean {
  return Object.keys(value).toSorted().join() === "Error,Seq";
}

export function toRecords(values: readonly WireValue[]): WireRecord[] {
  const records: WireRecord[] = [];
  for (const value of values) {
    const last = records.at(-1);
    if (isHeader(value) || last === undefined) records.push({ header: value });
    else records[records.length - 1] = { header: last.header, body: value };
  }
  return records;
}

/**
 * A client that sends raw bytes and decodes with an independent codec, so that the server and the
 * test cannot share a codec bug.
 */
export class RawRpcClient {
  readonly socket: Socket;
  readonly values: WireValue[] = [];
  receivedBytes = 0;
  isClosed = false;

  private constructor(socket: Socket) {
    this.socket = socket;
    socket.on("data", (segment: Buffer) => {
      this.receivedBytes += segment.length;
    });
    socket.on("error", () => {
      this.isClosed = true;
    });
    socket.on("close", () => {
      this.isClosed = true;
    });
    void this.#read();
  }

  static async connect(port: number): Promise<RawRpcClient> {
    const socket = connect({ port, host: "127.0.0.1", noDelay: true });
    await new Promise<void>((resolve, reject) => {
      socket.once("connect", resolve);
      socket.once("error", reject);
    });
    return new RawRpcClient(socket);
  }

  /** Connects and performs the handshake. */
  static async open(port: number): Promise<RawRpcClient> {
    const client = await RawRpcClient.connect(port);
    client.send({ Command: "handshake", Seq: 0 }, { Version: 1 });
    await client.receive(1);
    return client;
  }

  get records(): WireRecord[] {
    return toRecords(this.values);
  }

  send(...values: unknown[]): void {
    for (const value of values) this.socket.write(encode(value, { useBigInt64: true }));
  }

  sendBytes(bytes: Uint8Array): void {
    this.socket.write(bytes);
  }

  /** Waits until the given total number of values has been received. */
  async receive(valueCount: number): Promise<readonly WireValue[]> {
    await until(`${valueCount} values came`, () => this.values.length >= valueCount);
    return this.values;
  }

  async closed(): Promise<void> {
    await until("the server closed the connection", () => this.isClosed);
  }

  end(): void {
    this.socket.destroy();
  }

  async #read(): Promise<void> {
    const decoder = new Decoder<undefined>({ useBigInt64: true });
    try {
      for await (const value of decoder.decodeStream(plainBytes(this.socket))) {
        this.values.push(value as WireValue);
      }
    } catch {
      // The stream was destroyed or truncated. Tests observe this through `isClosed` and `values`.
    }
  }
}

/**
 * Yields the socket's data as plain `Uint8Array`s, because bytes decoded from a `Buffer` would not
 * compare equal to the expected values. The data is read through `data` events, so that a test can
 * pause the socket.
 */
async function* plainBytes(socket: Socket): AsyncGenerator<Uint8Array> {
  const segments: Uint8Array[] = [];
  let isOver = false;
  let wake = (): void => {};
  socket.on("data", (segment: Buffer) => {
    segments.push(new Uint8Array(segment));
    wake();
  });
  socket.on("close", () => {
    isOver = true;
    wake();
  });
  for (;;) {
    const segment = segments.shift();
    if (segment !== undefined) yield segment;
    else if (isOver) return;
    else await new Promise<void>((resolve) => (wake = resolve));
  }
}
