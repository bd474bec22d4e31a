/**
 * What a client with the token for services may do: read, and register, report and drain on this
 * agent. It gets nothing about keys or membership, no log, and none of the agent's commands.
 */
import { type Request, commands } from "../../commands/command.ts";
import { SERVICE_QUERIES } from "../../commands/service-queries.ts";

/** What a token allows. */
export type Access = "full" | "services";

/** Of queries, it may send those that fetch documents and the outputs of checks, and confirm a drain. */
export function isAllowedForServices(request: Request): boolean {
  if (request.command === "query") return SERVICE_QUERIES.includes(request.body.Name);
  const { needs } = commands[request.command];
  return needs === "read" || needs === "services";
}
