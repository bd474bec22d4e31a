/** The requests of Consul that can never work here, and what to do instead. */
import { HttpProblem } from "../http/problem-details.ts";

/** Our commands, by the paths that Consul's commands of the same names ask for. */
const COMMANDS: readonly (readonly [RegExp, string])[] = [
  [/^\/v1\/agent\/reload$/, "reload"],
  [/^\/v1\/agent\/join\//, "join"],
  [/^\/v1\/agent\/leave$/, "leave"],
  [/^\/v1\/agent\/force-leave\//, "force-leave"],
  [/^\/v1\/coordinate\//, "rtt"],
];

/** The answer to a path that we do not have. Some clients take 404 for an empty answer, and hide the text. */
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

/** A path for the log. Those about ACLs may end with a token. */
export function redactedPath(path: string): string {
  return path.replace(/^(\/v1\/acl\/[^/]*\/).+/s, "$1…").slice(0, 200);
}
