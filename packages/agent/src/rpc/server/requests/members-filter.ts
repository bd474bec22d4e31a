/**
 * Selects the members for `members-filtered`.
 *
 * Source: RPC specification §5.1, members-filtered.
 */
import { Re2Error } from "@x/serf/internal";
import { RequestFilters } from "@x/serf/node/internal";
import type { TaggedMember } from "@x/services/internal";
import type { RequestBody } from "../../commands/command.ts";

/**
 * Longest expression, in bytes. RE2 matches in linear time, but compiling an expression of one MiB
 * would delay all other clients before it could be refused.
 */
export const EXPRESSION_BYTES_LIMIT = 4096;

/** For `^` and `$`. */
const ANCHOR_BYTES = 2;

/**
 * The filter of one request. It throws when matching has taken too long (`RequestFilters`).
 *
 * @throws {Error} `Failed to compile regex: …` with the text of the reference's compiler.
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

/** A missing tag counts as an empty one. */
function tagOf(member: TaggedMember, tag: string): string {
  return Object.hasOwn(member.tags, tag) ? (member.tags[tag] ?? "") : "";
}

/** The anchors are added without a group, as in the reference, so `a|b` means `^a` or `b$`. */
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
