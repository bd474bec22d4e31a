/**
 * The format of Linux's TCP socket tables, `/proc/net/tcp` and `/proc/net/tcp6`.
 *
 * Source: proc_net_tcp in the kernel's networking documentation.
 */
import { addressBytes } from "@x/support";

/** The code of the state `LISTEN`. */
const LISTENING = "0A";

/** A row of a socket table. */
export interface TcpSocket {
  /** The local endpoint, in the format of `procEndpoint`. */
  readonly local: string;
  readonly isListening: boolean;
  readonly userId: number;
  /** The inode, or 0 if the socket's process has closed it. */
  readonly inode: number;
}

/**
 * Parses the rows of a socket table, or of any complete lines from it.
 *
 * @param text - selects the rows that contain it, without the cost of parsing the others.
 */
export function* socketsIn(table: string, text = ":"): Generator<TcpSocket> {
  for (let at = table.indexOf(text); at >= 0;) {
    const lineEnd = table.indexOf("\n", at);
    const end = lineEnd < 0 ? table.length : lineEnd;
    const row = table.slice(table.lastIndexOf("\n", at) + 1, end);
    // Columns have no fixed width. For example, gVisor pads the inode and Linux does not.
    const [, local = "", , state, , , , userId, , inode] = row.trim().split(/ +/);
    if (inode !== undefined)
      yield {
        local,
        isListening: state === LISTENING,
        userId: Number(userId),
        inode: Number(inode),
      };
    at = table.indexOf(text, end);
  }
}

/** Whether the socket listens on the port, and on the address or a wildcard. */
export function listensAt(socket: TcpSocket, address: string, port: number): boolean {
  const served = [address, "0.0.0.0", "::"];
  return socket.isListening && served.some((each) => socket.local === procEndpoint(each, port));
}

/** Formats an endpoint as the tables do. An address is hexadecimal words in host byte order. */
export function procEndpoint(address: string, port: number): string {
  const words = new Uint32Array(Uint8Array.from(addressBytes(address)).buffer);
  return `${[...words].map((word) => hex(word, 8)).join("")}:${hex(port, 4)}`;
}

function hex(value: number, digitCount: number): string {
  return value.toString(16).toUpperCase().padStart(digitCount, "0");
}
