/** Formats the member list for the clipboard. */
import type { MemberView } from "./member-view.ts";

/** The longest filter that an agent accepts. Source: docs/reference/limits.md#filters. */
const FILTER_BYTES_LIMIT = 4_096;
/** More filters of that length in a row could exhaust the agent's CPU budget for filters. */
const COMMAND_LIMIT = 4;

/** Formats members with the field names of `serf members -format=json`. */
export function asJson(members: readonly MemberView[]): string {
  const list = members.map(({ name, address, condition, tags }) => {
    return { name, addr: address, status: condition === "suspect" ? "alive" : condition, tags };
  });
  return JSON.stringify(list, null, 2);
}

/**
 * Builds a `serf members` command that selects these members, or a chain of commands if their
 * names do not fit in one filter. Returns `undefined` if that would take too many commands.
 *
 * Member names are untrusted, so any character that could be special to a shell, terminal or
 * regular expression is escaped.
 *
 * @example
 * asCommand([web1, db2], 40); // => "serf members -name='(web-1|db-2)'"
 */
export function asCommand(members: readonly MemberView[], memberCount: number): string | undefined {
  if (members.length === memberCount) return "serf members";
  const names = members.map(({ name }) => name.replace(/[^\w-]/gu, escapeCharacter));
  const filters: string[] = [];
  for (const name of names) {
    const last = filters.at(-1);
    // Escaped names are ASCII, so their length is their size in bytes.
    if (last === undefined || `(${last}|${name})`.length > FILTER_BYTES_LIMIT) filters.push(name);
    else filters[filters.length - 1] = `${last}|${name}`;
  }
  if (filters.length > COMMAND_LIMIT) return undefined;
  return filters.map((filter) => `serf members -name='(${filter})'`).join(" &&\n");
}

/** Returns an RE2 escape. A byte that was not valid UTF-8 has none, and becomes a wildcard. */
function escapeCharacter(character: string): string {
  if (character === ".") return "\\.";
  if (/[\p{Surrogate}\uFFFD]/u.test(character)) return ".";
  return `\\x{${character.codePointAt(0)?.toString(16)}}`;
}
