/**
 * Addresses of RPC servers that use a socket file: `unix:/run/serf/serf.sock`,
 * `unix:/run/serf/serf.sock,mode=0660`.
 *
 * The server and its clients accept the same address string, so one setting is enough for both.
 * Only the server uses the mode.
 *
 * Node has no socket files on Windows. On that platform, the path must be a named pipe:
 * `unix:\\.\pipe\serf`.
 */
import { AddressError } from "../formats/host-port.ts";

/**
 * A socket in the file system.
 *
 * @inline
 */
export interface UnixAddress {
  readonly path: string;
  /**
   * The permission bits of the socket file, such as `0o660`. They determine which users can
   * connect.
   */
  readonly mode: number;
}

/**
 * The default permissions of a socket file. Only the owner has access, because anyone who can
 * connect controls the cluster.
 */
const DEFAULT_SOCKET_MODE = 0o600;

const PREFIX = "unix:";

/**
 * Matches the path of a Windows named pipe.
 *
 * Source: "Identifying paths for IPC connections" in Node's documentation of `net`.
 */
const PIPE = /^[\\/]{2}[.?][\\/]pipe[\\/]./i;

/**
 * The maximum path length in bytes. Node rejects a longer path with a bare `EINVAL`.
 * Source: `sun_path` in Linux's unix(7) and the BSDs' unix(4), excluding the final NUL.
 */
const PATH_BYTES_LIMIT = process.platform === "linux" ? 107 : 103;

/**
 * Parses a `unix:` address.
 *
 * @returns `undefined` if the string does not start with `unix:`.
 * @throws {AddressError} if the path is missing or too long, or the mode is invalid. On Windows, it
 *   is thrown if the path is not a named pipe or if a mode is given.
 *
 * @example
 * parseUnixAddress("unix:/run/serf/serf.sock,mode=0660"); // => { path: "/run/serf/serf.sock", mode: 432 }
 */
export function parseUnixAddress(
  text: string,
  platform: NodeJS.Platform = process.platform,
): UnixAddress | undefined {
  if (!text.startsWith(PREFIX)) return undefined;
  const [, path = "", modeText] = /^(.*?)(?:,mode=(.*))?$/s.exec(text.slice(PREFIX.length)) ?? [];
  if (platform === "win32") return pipeAddress(text, path, modeText);
  if (path === "")
    throw new AddressError(
      `address ${text}: missing path: expected an address such as unix:/run/serf/serf.sock`,
    );
  if (Buffer.byteLength(path) > PATH_BYTES_LIMIT) {
    throw new AddressError(
      `address ${text}: path too long: a socket path is limited to ${PATH_BYTES_LIMIT} bytes`,
    );
  }
  if (modeText === undefined) return { path, mode: DEFAULT_SOCKET_MODE };
  if (!/^0?[0-7]{3}$/.test(modeText)) {
    throw new AddressError(
      `address ${text}: invalid mode: expected three octal digits, such as 0660`,
    );
  }
  return { path, mode: Number.parseInt(modeText, 8) };
}

function pipeAddress(text: string, path: string, modeText: string | undefined): UnixAddress {
  if (!PIPE.test(path)) {
    throw new AddressError(
      String.raw`address ${text}: Windows needs a named pipe instead of a file: write unix:\\.\pipe\serf`,
    );
  }
  if (modeText !== undefined)
    throw new AddressError(`address ${text}: named pipes do not support a mode: remove it`);
  return { path, mode: DEFAULT_SOCKET_MODE };
}
