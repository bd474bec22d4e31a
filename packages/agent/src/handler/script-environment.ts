/**
 * The environment variables of a script.
 *
 * Source: agent specification §6.
 */
import type { Member } from "@x/serf";
import type { EventOrLoss } from "../events/agent-event.ts";

/** A variable ends at a NUL, so all NULs are removed. */
function withoutNul(text: string): string {
  return text.replaceAll("\0", "");
}

/** `SERF_TAG_MY_TAG_X` for the tag `my-tag.x`. */
export function tagVariable(name: string): string {
  return `SERF_TAG_${name.toUpperCase().replaceAll(/[^A-Z0-9_]/g, "_")}`;
}

/**
 * Only the additional variables. The script also gets the agent's environment.
 *
 * The reference does not have `SERF_SELF_IP` and `SERF_SELF_PORT`.
 *
 * @param self - the current record of this member.
 */
export function scriptEnvironment(event: EventOrLoss, self: Member): Record<string, string> {
  const variables: Record<string, string> = {
    SERF_EVENT: event.kind,
    SERF_SELF_NAME: withoutNul(self.name),
    SERF_SELF_ROLE: withoutNul(self.tags["role"] ?? ""),
    SERF_SELF_IP: self.endpoint.address,
    SERF_SELF_PORT: String(self.endpoint.port),
  };
  for (const name of Object.keys(self.tags).sort()) {
    variables[tagVariable(name)] = withoutNul(self.tags[name] ?? "");
  }
  if (event.kind === "user") {
    variables["SERF_USER_EVENT"] = withoutNul(event.name);
    variables["SERF_USER_LTIME"] = String(event.lamportTime);
  } else if (event.kind === "query") {
    variables["SERF_QUERY_NAME"] = withoutNul(event.name);
    variables["SERF_QUERY_LTIME"] = String(event.lamportTime);
  } else if (event.kind === "user-events-lost") {
    variables["SERF_LOST_COUNT"] = String(event.lostCount ?? "unknown");
  }
  return variables;
}
