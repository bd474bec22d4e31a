/**
 * What a client with the token for services may do: read, and register, report and drain on this
 * agent. It gets nothing about keys or membership, no log, and none of the agent's commands.
 */
import { hasJoinCommand, withoutJoinCommand } from "../../../formats/hidden-commands.ts";
import type { Readiness } from "../../../readiness.ts";
import { SERVICE_QUERIES } from "../../../services/instance-query.ts";
import type { CommandName, Request } from "../../codec/command.ts";

/** What a token allows. */
export type Access = "full" | "services";

/** Every command is listed, so that the compiler asks for a decision about a new one. */
const IS_ALLOWED: Readonly<Record<Exclude<CommandName, "query">, boolean>> = {
  handshake: true,
  auth: true,
  members: true,
  "members-filtered": true,
  stream: true,
  stop: true,
  stats: true,
  "get-coordinate": true,
  readiness: true,
  catalogue: true,
  register: true,
  deregister: true,
  "deregister-check": true,
  heartbeat: true,
  drain: true,
  "end-drain": true,
  instances: true,
  event: false,
  respond: false,
  tags: false,
  join: false,
  leave: false,
  "force-leave": false,
  "install-key": false,
  "use-key": false,
  "remove-key": false,
  "list-keys": false,
  monitor: false,
  reload: false,
  config: false,
  doctor: false,
};

/** Of queries, it may send those that fetch documents and the outputs of checks, and confirm a drain. */
export function isAllowedForServices(request: Request): boolean {
  return request.command === "query"
    ? SERVICE_QUERIES.includes(request.body.Name)
    : IS_ALLOWED[request.command];
}

/** Readiness without the `exec:` entries of `retry_join`, and without their errors. */
export function withoutJoinCommands(readiness: Readiness): Readiness {
  return {
    ...readiness,
    reason: withoutJoinCommand(readiness.reason),
    joinAddresses: readiness.joinAddresses.map((outcome) => ({
      ...outcome,
      text: withoutJoinCommand(outcome.text),
      message: hasJoinCommand(outcome.text) ? "" : withoutJoinCommand(outcome.message),
    })),
  };
}
