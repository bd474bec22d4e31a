/**
 * Selects the members for `members-filtered`.
 *
 * Source: RPC specification §5.1, members-filtered.
 */
import { Re2Error, RequestFilters } from "@x/serf/node/internal";
import type { TaggedMember } from "@x/services";
import type { RequestBody } from "../../commands/command.ts";

/**
 * The maximum length of a filter's regular expression, in bytes. RE2 matches in linear time, but
 * just compiling a 1 MiB expression would block the event loop and stall all other clients.
 */
export const EXPRESSION_BYTES_LIMIT = 4096;

/** The length of the `^` and `$` anchors that are added to every expression. */
const ANCHOR_BYTES = 2;

/**
 * Compiles a request's filter into a predicate, which throws if matching takes too long.
 *
 * @throws {Error} `Failed to compile regex: …` followed by the message that HashiCorp Serf's regex
 *   compiler would give.
 */
export function compileMembersFilter(
  request: RequestBody<"members-filtered">,
): (member: TaggedMember) => boolean {
  const filters = new RequestFilters();
  const tags = Object.entries(request.Tags).map(
    ([tag, expression]) => [tag, compileAnchored(filters, expression)] as const,
  );
  const status = request.Status === "" ? undefined : compileAnchored(filters, request.Status);
  const name = request.Name === "" ? undefined : compileAnchored(filters, request.Name);
  return (member) =>
    tags.every(([tag, expression]) => expression(tagOf(member, tag))) &&
    (status === undefined || status(member.status)) &&
    (name === undefined || name(member.name));
}

/** Returns the value of a member's tag, or an empty string if the member does not have that tag. */
function tagOf(member: TaggedMember, tag: string): string {
  return Object.hasOwn(member.tags, tag) ? (member.tags[tag] ?? "") : "";
}

/**
 * Compiles an expression with `^` before it and `$` after it. As in HashiCorp Serf, the expression
 * is not wrapped in a group, so `a|b` means `^a` or `b$`.
 */
function compileAnchored(filters: RequestFilters, expression: string): (text: string) => boolean {
  try {
    return filters.compile(`^${expression}$`, {
      bytesLimit: EXPRESSION_BYTES_LIMIT + ANCHOR_BYTES,
    });
  } catch (error) {
    if (!(error instanceof Re2Error)) throw error;
    throw new Error(`Failed to compile regex: ${error.message}`, { cause: error });
  }
}
