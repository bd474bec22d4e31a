/**
 * A minimal RPC client that keeps client overhead out of the benchmarks. Requests are encoded in
 * advance, and response bytes are counted without being decoded.
 *
 * Source: RPC specification §3, §5.
 */
import { connect, type Socket } from "node:net";
import { waitTimeoutMs } from "./measurement.ts";

/**
 * The `Seq` of every request. Responses echo this number, so a fixed value keeps their length
 * constant.
 */
const sequenceNumber = 1;
/** A response is considered complete after this long without data. */
const quietMs = 100;

/**
 * Encodes an RPC request as MessagePack.
 *
 * @param body - the already encoded request body, for commands that have one.
 */
export function rpcRequest(command: string, body: Uint8Array = new Uint8Array(0)): Uint8Array {
  const header = [0x82, ...fixstr("Command"), ...fixstr(command), ...fixstr("Seq"), sequenceNumber];
  return Uint8Array.from([...header, ...body]);
}

/**
 * Encodes a `members-filtered` request that selects one member by name.
 *
 * @param name - at most 31 ASCII letters.
 */
export function memberRequest(name: string): Uint8Array {
  const fields = [...fixstr("Tags"), 0x80, ...fixstr("Status"), ...fixstr(""), ...fixstr("Name")];
  return rpcRequest("members-filtered", Uint8Array.from([0x83, ...fields, ...fixstr(name)]));
}

/** Encodes a string of up to 31 bytes as a MessagePack fixstr. */
function fixstr(value: string): number[] {
  return [0xa0 | value.length, ...Buffer.from(value, "latin1")];
}

/**
 * A TCP connection that counts response bytes instead of parsing them. To measure a rate, the
 * caller must know the length of the responses.
 */
export class RawRpc {
  readonly #socket: Socket;
  #onBytes: (count: number) => void = () => {};

  private constructor(port: number) {
    const buffer = Buffer.allocUnsafe(256 * 1024);
    this.#socket = connect({
      port,
      host: "127.0.0.1",
      noDelay: true,
      onread: {
        buffer,
        callback: (count) => {
          this.#onBytes(count);
          return true;
        },
      },
    });
  }

  /**
   * Connects without the RPC handshake. Use this to benchmark another protocol whose responses
   * arrive in request order, such as HTTP/1.1.
   */
  static async open(port: number): Promise<RawRpc> {
    const connection = new RawRpc(port);
    await new Promise<void>((resolve, reject) => {
      connection.#socket.once("connect", resolve).once("error", reject);
    });
    return connection;
  }

  /** Connects to an agent and performs the RPC handshake. */
  static async connect(port: number): Promise<RawRpc> {
    const rpc = await RawRpc.open(port);
    await rpc.responseBytes(
      rpcRequest("handshake", Uint8Array.from([0x81, ...fixstr("Version"), 1])),
    );
    return rpc;
  }

  /** Sends a request and returns the length of its response in bytes. */
  async responseBytes(request: Uint8Array): Promise<number> {
    let received = 0;
    const complete = new Promise<void>((resolve) => {
      let timer: ReturnType<typeof setTimeout> | undefined;
      this.#onBytes = (count) => {
        received += count;
        clearTimeout(timer);
        timer = setTimeout(resolve, quietMs);
      };
    });
    this.#socket.write(request);
    await complete;
    return received;
  }

  /**
   * Sends all requests, pipelining up to `inFlight` at a time.
   *
   * @param responseBytes - length of each response.
   * @returns responses per second.
   * @throws {Error} on timeout.
   */
  async rate(
    requests: readonly Uint8Array[],
    responseBytes: number,
    inFlight: number,
  ): Promise<number> {
    let sent = 0;
    let received = 0;
    const send = (count: number): void => {
      const batch = requests.slice(sent, sent + count);
      sent += batch.length;
      if (batch.length > 0) this.#socket.write(Buffer.concat(batch));
    };
    const startMs = performance.now();
    await new Promise<void>((resolve, reject) => {
      const onTimeout = (): void =>
        reject(new Error(`${received} bytes instead of ${requests.length * responseBytes}`));
      const timer = setTimeout(onTimeout, waitTimeoutMs);
      this.#onBytes = (count) => {
        const completedBefore = Math.floor(received / responseBytes);
        received += count;
        const completed = Math.floor(received / responseBytes);
        if (completed >= requests.length) {
          clearTimeout(timer);
          resolve();
        } else send(completed - completedBefore);
      };
      send(inFlight);
    });
    return (requests.length * 1_000) / (performance.now() - startMs);
  }

  close(): void {
    this.#socket.destroy();
  }
}
