/** Formats the member list for the clipboard. */
import type { MemberView } from "./member-view.ts";

/** Formats members with the field names of `serf members -format=json`. */
export function asJson(members: readonly MemberView[]): string {
  const list = members.map(({ name, address, condition, tags }) => {
    return { name, addr: address, status: condition === "suspect" ? "alive" : condition, tags };
  });
  return JSON.stringify(list, null, 2);
}

/**
 * Builds a `serf members` command that selects these members.
 *
 * Member names are untrusted, so any character that could be special to a shell, terminal or
 * regular expression is escaped.
 *
 * @example
 * asCommand([web1, db2], 40); // => "serf members -name='(web-1|db-2)'"
 */
export function asCommand(members: readonly MemberView[], memberCount: number): string {
  if (members.length === memberCount) return "serf members";
  const names = members.map(({ name }) => name.replace(/[^\w-]/gu, escapeCharacter));
  return `serf members -name='(${names.join("|")})'`;
}

/** Returns an RE2 escape. A byte that was not valid UTF-8 has none, and becomes a wildcard. */
function escapeCharacter(character: string): string {
  if (character === ".") return "\\.";
  if (/[\p{Surrogate}\uFFFD]/u.test(character)) return ".";
  return `\\x{${character.codePointAt(0)?.toString(16)}}`;
}
