/** Raw TCP and UDP exchanges with the agent. */
import { createSocket } from "node:dgram";
import { connect } from "node:net";

export const HOST = "127.0.0.1";
const DATAGRAM_BYTES_LIMIT = 65_507;
/** How long a request that may never be answered stays open. No assertion depends on it. */
const ABANDON_AFTER_MS = 50;

/**
 * Sends a request on a new connection, and returns all that arrives until the agent closes it.
 *
 * @param ending - `half-close` ends the request with a FIN. `abandon` closes an idle connection.
 */
export function exchange(
  port: number,
  request: Uint8Array,
  ending: "half-close" | "wait" | "abandon",
): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = [];
    const socket = connect(port, HOST);
    socket.on("data", (chunk: Buffer) => chunks.push(chunk));
    socket.on("close", () => resolve(Buffer.concat(chunks)));
    // The agent may reject a request by resetting the connection.
    socket.on("error", (error: NodeJS.ErrnoException) => {
      if (error.syscall === "connect") reject(error);
    });
    if (ending === "abandon") socket.setTimeout(ABANDON_AFTER_MS, () => socket.destroy());
    if (ending === "half-close") socket.end(request);
    else socket.write(request);
  });
}

/** A UDP client, which collects the items that `decode` finds in the agent's datagrams. */
export class DatagramClient<Item> {
  readonly #socket = createSocket("udp4");
  readonly #port: number;
  readonly #items: Item[] = [];
  #onDatagram = (): void => {};

  constructor(port: number, decode: (datagram: Buffer) => readonly Item[]) {
    this.#port = port;
    this.#socket.on("message", (datagram) => {
      this.#items.push(...decode(datagram));
      this.#onDatagram();
    });
  }

  /**
   * Sends an input and then a valid request, and waits for the response to that request. The agent
   * handles datagrams in order, so it has then handled the input too.
   */
  send(input: Uint8Array, barrier: Uint8Array, isResponse: (item: Item) => boolean): Promise<void> {
    return new Promise((resolve) => {
      this.#onDatagram = () => {
        if (this.#items.some(isResponse)) resolve();
      };
      for (const datagram of [input.subarray(0, DATAGRAM_BYTES_LIMIT), barrier]) {
        this.#socket.send(datagram, this.#port, HOST);
      }
    });
  }

  /** Returns the items that have arrived since the last call. */
  take(): readonly Item[] {
    return this.#items.splice(0);
  }

  close(): void {
    this.#socket.close();
  }
}
