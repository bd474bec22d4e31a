/**
 * A minimal RPC client that keeps client overhead out of the benchmarks. Requests are encoded in
 * advance, and response bytes are counted without being decoded.
 *
 * Source: RPC specification §3, §5.
 */
import { connect, type Socket } from "node:net";
import { waitTimeoutMs } from "./measurement.ts";

/** All requests share a sequence number, so that their responses have a constant length. */
const sequenceNumber = 1;
/** A response is considered complete after this long without data. */
const quietMs = 100;

/** @param body - the encoded map after the header, for commands that have one. */
export function rpcRequest(command: string, body: Uint8Array = new Uint8Array(0)): Uint8Array {
  const header = [0x82, ...text("Command"), ...text(command), ...text("Seq"), sequenceNumber];
  return Uint8Array.from([...header, ...body]);
}

/** A request for one member by its name. @param name - at most 31 ASCII letters. */
export function memberRequest(name: string): Uint8Array {
  const fields = [...text("Tags"), 0x80, ...text("Status"), ...text(""), ...text("Name")];
  return rpcRequest("members-filtered", Uint8Array.from([0x83, ...fields, ...text(name)]));
}

/** Encodes a string of up to 31 bytes as a MessagePack fixstr. */
function text(words: string): number[] {
  return [0xa0 | words.length, ...Buffer.from(words, "latin1")];
}

/** A connection for requests whose responses have a known length. */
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

  /** Connects without a handshake, for other protocols that answer in order, such as HTTP. */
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
    await rpc.answerBytes(rpcRequest("handshake", Uint8Array.from([0x81, ...text("Version"), 1])));
    return rpc;
  }

  /** Sends a request and returns the length of its response in bytes. */
  async answerBytes(request: Uint8Array): Promise<number> {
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
   * @param answerBytes - length of each response.
   * @returns responses per second.
   * @throws {Error} on timeout.
   */
  async rate(
    requests: readonly Uint8Array[],
    answerBytes: number,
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
        reject(new Error(`${received} bytes instead of ${requests.length * answerBytes}`));
      const timer = setTimeout(onTimeout, waitTimeoutMs);
      this.#onBytes = (count) => {
        const answeredBefore = Math.floor(received / answerBytes);
        received += count;
        const answered = Math.floor(received / answerBytes);
        if (answered >= requests.length) {
          clearTimeout(timer);
          resolve();
        } else send(answered - answeredBefore);
      };
      send(inFlight);
    });
    return (requests.length * 1_000) / (performance.now() - startMs);
  }

  close(): void {
    this.#socket.destroy();
  }
}
