/**
 * The environment variables of a script.
 *
 * Source: agent specification §6.
 */
import type { Member } from "@x/serf";
import type { EventOrLoss } from "../events/agent-event.ts";

/** Removes NUL characters, which an environment variable cannot contain. */
function withoutNul(text: string): string {
  return text.replaceAll("\0", "");
}

/** Converts a tag name to a variable name, for example `my-tag.x` to `SERF_TAG_MY_TAG_X`. */
function tagVariable(name: string): string {
  return `SERF_TAG_${name.toUpperCase().replaceAll(/[^A-Z0-9_]/g, "_")}`;
}

/**
 * Returns the variables that a script gets in addition to the agent's environment.
 *
 * HashiCorp Serf does not set `SERF_SELF_IP` and `SERF_SELF_PORT`.
 *
 * @param self - the local member, with its current tags.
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
