/**
 * Decides which requests are allowed with the restricted services token. The token permits reading
 * cluster state, and registering, heartbeating and draining local instances. It gives no access to
 * keys, membership changes, the log or the agent's shell commands.
 */
import { type Request, commands } from "../../commands/command.ts";
import { SERVICE_QUERIES } from "../../commands/service-queries.ts";

/**
 * A client's access level: `full` with the agent's RPC token (or if the agent has none), and
 * `services` with the restricted services token.
 */
export type Access = "full" | "services";

/** Whether the services token permits a request. Queries are limited to `SERVICE_QUERIES`. */
export function isAllowedForServices(request: Request): boolean {
  if (request.command === "query") return SERVICE_QUERIES.includes(request.body.Name);
  const { needs } = commands[request.command];
  return needs === "read" || needs === "services";
}
