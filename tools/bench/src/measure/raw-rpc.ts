/**
 * An RPC client that needs very little time, so that the agent is measured and not the client.
 * Requests are encoded in advance, and the bytes of the answers are only counted.
 *
 * Source: RPC specification §3, §5.
 */
import { connect, type Socket } from "node:net";
import { waitTimeoutMs } from "./measurement.ts";

/** Every request has the same number, so that the length of its answer does not change. */
const sequenceNumber = 1;
/** After this time without data, an answer is complete. */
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

/** Encodes a short text in MessagePack. */
function text(words: string): number[] {
  return [0xa0 | words.length, ...Buffer.from(words, "latin1")];
}

/** A connection for requests whose answers have a known length. */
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

  /** Connects to an agent, and makes the handshake. */
  static async connect(port: number): Promise<RawRpc> {
    const rpc = await RawRpc.open(port);
    await rpc.answerBytes(rpcRequest("handshake", Uint8Array.from([0x81, ...text("Version"), 1])));
    return rpc;
  }

  /** Measures the length of the answer to a request. */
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
   * Sends all requests. At most `inFlight` wait for their answers at the same time.
   *
   * @param answerBytes - length of each answer.
   * @returns answers per second.
   * @throws {Error} if some answers are missing.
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
      const giveUp = (): void =>
        reject(new Error(`${received} bytes instead of ${requests.length * answerBytes}`));
      const timer = setTimeout(giveUp, waitTimeoutMs);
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
