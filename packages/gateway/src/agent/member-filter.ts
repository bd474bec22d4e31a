/**
 * Filters members by RE2 expressions, as `serf members` and queries do.
 *
 * The gateway does this itself, because an agent of the reference closes the connection after an
 * invalid expression.
 */
import { RpcError } from "@x/agent/rpc-client";
import { Re2Error } from "@x/serf/internal";
import { RequestFilters } from "@x/serf/node/internal";
import type { ClusterMember, ClusterQuery } from "./cluster-agent.ts";

/** Longest expression, in bytes. An expression must be compiled before it can be refused. */
export const EXPRESSION_BYTE_LIMIT = 4096;

export interface MemberFilter {
  /** Empty = any. */
  readonly name?: string;
  /** Empty = any. */
  readonly status?: string;
  /** A missing tag counts as empty. */
  readonly tags?: TagExpressions;
}

/** Tag → expression. As a list of pairs, it may name a tag several times. */
type TagExpressions = Readonly<Record<string, string>> | readonly (readonly [string, string])[];

/**
 * Selects members whose values match the expressions completely.
 *
 * The anchors are added without a group, so `a|b` means `^a` or `b$`, as in the reference. Source:
 * RPC specification §5.1, members-filtered.
 *
 * @throws {RpcError} `remote`, with the error in an expression, or if all together cost too much.
 */
export function filterMembers(
  members: readonly ClusterMember[],
  { name = "", status = "", tags = {} }: MemberFilter,
): readonly ClusterMember[] {
  const tests = tagTests(tags);
  if (name !== "") tests.push({ expression: name, textOf: (member) => member.name });
  if (status !== "") tests.push({ expression: status, textOf: (member) => member.status });
  const anchored = tests.map((test) => ({ ...test, expression: `^${test.expression}$` }));
  return tests.length === 0 ? members : matching(members, anchored);
}

/**
 * The names of the members that a query asks: those that are alive and match its filters. These
 * expressions may match any part of a tag.
 *
 * @throws {RpcError} `remote`, with the error in an expression, or if all together cost too much.
 */
export function queryTargets(
  members: readonly ClusterMember[],
  { nodes, tags }: Pick<ClusterQuery, "nodes" | "tags">,
): readonly string[] {
  const named = new Set(nodes);
  const alive = members.filter(
    ({ name, status }) => status === "alive" && (named.size === 0 || named.has(name)),
  );
  return matching(alive, tagTests(tags)).map(({ name }) => name);
}

interface StringPredicate {
  readonly expression: string;
  readonly textOf: (member: ClusterMember) => string;
}

function tagTests(tags: TagExpressions): StringPredicate[] {
  const pairs: readonly (readonly [string, string])[] = Array.isArray(tags)
    ? tags
    : Object.entries(tags);
  return pairs.map(([tag, expression]) => ({
    expression,
    textOf: (member) => (Object.hasOwn(member.tags, tag) ? (member.tags[tag] ?? "") : ""),
  }));
}

/** All tests of one call share one budget for compiling and matching. */
function matching(
  members: readonly ClusterMember[],
  tests: readonly StringPredicate[],
): readonly ClusterMember[] {
  const filters = new RequestFilters();
  try {
    const compiled = tests.map(({ expression, textOf }) => {
      return {
        textOf,
        matches: filters.compile(expression, { bytesLimit: EXPRESSION_BYTE_LIMIT }),
      };
    });
    return members.filter((member) =>
      compiled.every(({ matches, textOf }) => matches(textOf(member))),
    );
  } catch (error) {
    if (!(error instanceof Re2Error)) throw error;
    throw new RpcError("remote", `Invalid filter (RE2 syntax): ${error.message}`, {
      cause: error,
    });
  }
}
