/** Error responses that suggest alternatives to unsupported Consul endpoints. */
import { HttpProblem } from "../http/problem-details.ts";

/** Maps Consul endpoints to the equivalent `serf` commands. */
const COMMANDS: readonly (readonly [RegExp, string])[] = [
  [/^\/v1\/agent\/reload$/, "reload"],
  [/^\/v1\/agent\/join\//, "join"],
  [/^\/v1\/agent\/leave$/, "leave"],
  [/^\/v1\/agent\/force-leave\//, "force-leave"],
  [/^\/v1\/coordinate\//, "rtt"],
];

/**
 * Creates the error for an unsupported path. Its status is 400, because some clients treat 404 as
 * an empty result and hide the message.
 */
export function unknownPath(path: string): HttpProblem {
  const command = COMMANDS.find(([pattern]) => pattern.test(path))?.[1];
  const advice =
    command === undefined
      ? "Find services with /v1/health/service/NAME, and register them with /v1/agent/service/register. " +
        "There are no sessions, locks, events, ACLs or mesh"
      : `Run 'serf ${command}' instead`;
  return new HttpProblem(400, `Serf does not support ${redactedPath(path)}. ${advice}`);
}

/** @throws {HttpProblem} 405 for a write to the key/value store. */
export function rejectKvWrite(method: string, path: string): void {
  if (!path.startsWith("/v1/kv/") || method === "GET" || method === "HEAD") return;
  const text = "Serf has no key/value store: it is always empty, and cannot be written";
  throw new HttpProblem(405, text, { headers: { allow: "GET, HEAD" } });
}

/** Redacts a path for logging, because ACL paths can end with a token. */
export function redactedPath(path: string): string {
  return path.replace(/^(\/v1\/acl\/[^/]*\/).+/s, "$1…").slice(0, 200);
}
