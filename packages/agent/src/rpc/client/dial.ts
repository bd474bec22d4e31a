/**
 * Opens the socket to an agent. Error messages match HashiCorp Serf's, which scripts rely on, such
 * as `dial tcp 127.0.0.1:7373: connect: connection refused`.
 *
 * Source: command line specification §3.
 */
import { connect } from "node:net";
import type { Socket } from "node:net";
import { joinHostPort, splitAddress } from "@x/swim/address/internal";
import { AddressError, parsePort, splitHostPort } from "../../formats/host-port.ts";
import { parseUnixAddress } from "../unix-address.ts";
import { RpcError } from "./rpc-error.ts";

export interface DialOptions {
  /** The timeout for the connection, in milliseconds. */
  readonly timeoutMs: number;
  readonly signal?: AbortSignal | undefined;
}

/**
 * @param address - `host:port`, IPv6 in brackets. An empty host means this machine.
 * @throws {RpcError} `dial-failed` or `timed-out`; `signal.reason` when aborted.
 */
export function dial(address: string, options: DialOptions): Promise<Socket> {
  options.signal?.throwIfAborted();
  const target = parseTarget(address);
  const place = formatTarget(target);
  return new Promise((resolve, reject) => {
    const { signal, timeoutMs } = options;
    const socket = connect({ ...target, noDelay: true, autoSelectFamily: true });
    const fail = (reason: unknown): void => {
      release();
      socket.destroy();
      reject(reason);
    };
    const onError = (error: Error): void => fail(toDialError(error, target));
    const onAbort = (): void => fail(signal?.reason);
    const timer = setTimeout(() => {
      fail(new RpcError("timed-out", `dial ${place}: i/o timeout`));
    }, timeoutMs);
    const release = (): void => {
      clearTimeout(timer);
      signal?.removeEventListener("abort", onAbort);
      socket.off("error", onError);
      // Later errors, such as that of a destroyed socket, do not change the result.
      socket.on("error", () => {});
    };
    signal?.addEventListener("abort", onAbort);
    socket.once("error", onError);
    socket.once("connect", () => {
      release();
      resolve(socket);
    });
  });
}

/** A port, or a socket file. */
export type DialTarget =
  | { readonly host: string; readonly port: number }
  | { readonly path: string };

/** `tcp 127.0.0.1:7373` or `unix /run/serf.sock`. */
function formatTarget(target: DialTarget): string {
  return "path" in target ? `unix ${target.path}` : `tcp ${joinHostPort(target.host, target.port)}`;
}

function parseTarget(address: string): DialTarget {
  if (address === "") throw new RpcError("dial-failed", "dial tcp: missing address");
  try {
    const unix = parseUnixAddress(address);
    if (unix !== undefined) return { path: unix.path };
    const { host, port } = splitHostPort(address);
    return { host: host === "" ? "127.0.0.1" : host, port: parsePort(port) };
  } catch (error) {
    if (!(error instanceof AddressError)) throw error;
    const network = address.startsWith("unix:") ? "unix" : "tcp";
    throw new RpcError("dial-failed", `dial ${network}: ${error.message}`, { cause: error });
  }
}

/** Go's messages for system error codes. */
const CONNECT_ERRORS: ReadonlyMap<string, string> = new Map([
  ["EACCES", "permission denied"],
  ["EADDRNOTAVAIL", "cannot assign requested address"],
  ["ECONNREFUSED", "connection refused"],
  ["ECONNRESET", "connection reset by peer"],
  ["EHOSTUNREACH", "no route to host"],
  ["EINVAL", "invalid argument"],
  ["ENOENT", "no such file or directory"],
  ["ENOTDIR", "not a directory"],
  ["ENETUNREACH", "network is unreachable"],
  ["ETIMEDOUT", "connection timed out"],
]);

interface SystemError extends Error {
  readonly code?: string;
  readonly syscall?: string;
  readonly address?: string;
  readonly port?: number;
}

/** @returns an error with HashiCorp Serf's message. Its cause is the system error. */
export function toDialError(error: Error, target: DialTarget): RpcError {
  const fault = firstError(error);
  if ("path" in target) {
    const why = CONNECT_ERRORS.get(fault.code ?? "") ?? fault.message;
    return new RpcError("dial-failed", `dial ${formatTarget(target)}: connect: ${why}`, {
      cause: error,
    });
  }
  if (fault.syscall === "getaddrinfo") {
    const text = `dial tcp: lookup ${target.host}${lookupError(fault)}`;
    return new RpcError("dial-failed", text, { cause: error });
  }
  const endpoint = joinHostPort(fault.address ?? target.host, fault.port ?? target.port);
  const why = CONNECT_ERRORS.get(fault.code ?? "") ?? fault.message;
  return new RpcError("dial-failed", `dial tcp ${endpoint}: connect: ${why}`, { cause: error });
}

/** If a name has several addresses, the error of the first one is reported. */
function firstError(error: Error): SystemError {
  // Avoid `instanceof`, which fails for Node's built-in errors under Jest.
  return (error as Partial<AggregateError>).errors?.[0] ?? error;
}

function lookupError(fault: SystemError): string {
  if (fault.code !== "ENOTFOUND") return ": Temporary failure in name resolution";
  // Load `node:dns` lazily, because loading it takes a tenth of a CLI command's run time.
  const [server] = process.getBuiltinModule("node:dns").getServers();
  if (server === undefined) return ": no such host";
  // Node adds the port of a name server only if it is not 53.
  const { host, port = "53" } = splitAddress(server);
  return ` on ${joinHostPort(host, port)}: no such host`;
}
