/**
 * Converts errors of sockets to failures for the protocol core.
 *
 * The messages have the same form as those of the reference, so that operators find them in their logs:
 * `dial tcp 127.0.0.1:7946: connect: connection refused`.
 */
import { endpointText } from "../../address.ts";
import type { Endpoint, StreamFailure } from "../../core/protocol-core.ts";
import { errorCode } from "../runtime/error-inspection.ts";

/** For each error code of the system: our code, and the usual message. */
const FAILURE_BY_ERROR_CODE: Readonly<Record<string, readonly [StreamFailure["code"], string]>> = {
  ECONNREFUSED: ["refused", "connection refused"],
  ETIMEDOUT: ["timed-out", "connection timed out"],
  EHOSTUNREACH: ["unreachable", "no route to host"],
  EHOSTDOWN: ["unreachable", "host is down"],
  ENETUNREACH: ["unreachable", "network is unreachable"],
  ENETDOWN: ["unreachable", "network is down"],
  EADDRNOTAVAIL: ["unreachable", "cannot assign requested address"],
  EAFNOSUPPORT: ["unreachable", "address family not supported by protocol"],
  EINVAL: ["unreachable", "invalid argument"],
  EACCES: ["unreachable", "permission denied"],
  ECONNRESET: ["reset", "connection reset by peer"],
  EPIPE: ["reset", "broken pipe"],
  ECONNABORTED: ["reset", "software caused connection abort"],
};

/** What the connection did when it failed. */
export type StreamPhase = "dial" | "read" | "write";

/** @returns the failure an error of a socket means. */
export function streamFailure(error: Error, phase: StreamPhase, remote: Endpoint): StreamFailure {
  const [code, words] = FAILURE_BY_ERROR_CODE[errorCode(error)] ?? ["aborted", error.message];
  const step = phase === "dial" ? "connect: " : `${phase}: `;
  return { code, message: `${phase} tcp ${endpointText(remote)}: ${step}${words}` };
}

/** @returns the failure of a dial that took too long. */
export function dialTimeout(remote: Endpoint): StreamFailure {
  return { code: "timed-out", message: `dial tcp ${endpointText(remote)}: i/o timeout` };
}
