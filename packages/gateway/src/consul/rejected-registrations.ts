/**
 * Describes rejected registrations for the log, because some clients ignore the response and never
 * register again. Error messages are not used, because they can quote a secret from the request.
 */
import { ServiceError } from "@x/services";
import { isInstanceName, rawValue, rejectionText } from "@x/services/internal";
import { type HttpProblem, statusTitle } from "../http/problem-details.ts";

const REGISTRATION_PATH = /^\/v1\/agent\/(service|check)\/register$/;

interface RejectedRegistration {
  /** The result of `registrationKind`. */
  readonly kind: string;
  /** The client's IP address. */
  readonly address: string;
  /** `undefined` if the request was rejected before its body was parsed. */
  readonly body: object | undefined;
  readonly error: ServiceError | HttpProblem;
}

/** Returns `service` or `check` for a registration's path, and otherwise `undefined`. */
export function registrationKind(path: string): string | undefined {
  return REGISTRATION_PATH.exec(path)?.[1];
}

/** Builds the log line. It omits the instance ID, so that retries with random IDs look the same. */
export function rejectionLine({ kind, address, body, error }: RejectedRegistration): string {
  const name = rawValue(body, "name");
  // An invalid name may be a misplaced value, such as a URL with a password.
  const what = typeof name === "string" && isInstanceName(name) ? `${kind} "${name}"` : `a ${kind}`;
  return `Rejected the registration of ${what} from ${address} on the Consul API: ${reasonOf(error)}`;
}

function reasonOf(error: ServiceError | HttpProblem): string {
  if (!(error instanceof ServiceError))
    return error.reason ?? `${error.status} ${statusTitle(error.status)}`;
  if (error.rejection !== undefined) return rejectionText(error.rejection);
  // HashiCorp Serf gives a sidecar no structured reason.
  return `the agent responded with '${error.code}': see the HTTP response for details`;
}
