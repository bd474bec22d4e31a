/**
 * `@x/agent/formats`: reads and writes values as the users and scripts of `serf` know them. The agent, the
 * gateway and the commands share it, so a duration or an address means the same everywhere.
 *
 * Every command loads this folder. So it needs nothing else of the agent, and loads large modules of Node
 * only when they are used.
 *
 * @packageDocumentation
 */

export { joinHostPort } from "@x/swim/address/internal";
export { type Duration, DurationError, parseDuration } from "@x/swim/words/internal";
export { jsonText } from "./json.ts";
export { parseTag, TagError } from "./parse-tag.ts";

export * from "../compat/formats-names.ts";
