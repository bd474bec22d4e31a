/** The members of the list as text, to paste elsewhere. */
import type { MemberView } from "./member-view.ts";

/** As `serf members -format=json` lists them. */
export function asJson(members: readonly MemberView[]): string {
  const list = members.map(({ name, address, condition, tags }) => {
    return { name, addr: address, status: condition === "suspect" ? "alive" : condition, tags };
  });
  return JSON.stringify(list, null, 2);
}

/**
 * The command that lists the same members.
 *
 * Anybody in the cluster chooses its own name. So every character that could mean something to a
 * shell, a terminal or an expression becomes a dot, which matches any character.
 *
 * @example
 * asCommand([web1, db2], 40); // => "serf members -name='(web-1|db-2)'"
 */
export function asCommand(members: readonly MemberView[], memberCount: number): string {
  if (members.length === memberCount) return "serf members";
  const names = members.map(({ name }) => name.replace(/[^\w-]/gu, "."));
  return `serf members -name='(${names.join("|")})'`;
}
