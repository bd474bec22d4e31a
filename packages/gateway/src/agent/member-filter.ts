/**
 * Filters members by RE2 expressions, as `serf members` and queries do.
 *
 * The gateway filters locally because HashiCorp Serf closes the RPC connection when it receives an
 * invalid expression.
 */
import { RpcError } from "@x/agent/rpc-client";
import { Re2Error, RequestFilters } from "@x/serf/node/internal";
import { anchorTagFilters } from "@x/support";
import type { ClusterMember, ClusterQuery } from "./cluster-agent.ts";

/**
 * The maximum size of a filter's regular expression. Compiling costs CPU time even if the
 * expression turns out to be invalid, and this limit bounds that cost.
 */
const EXPRESSION_BYTE_LIMIT = 4096;

interface MemberFilter {
  /** An empty string matches any name. */
  readonly name?: string;
  /** An empty string matches any status. */
  readonly status?: string;
  /** Expressions that the member's tags must match. A missing tag counts as an empty string. */
  readonly tags?: TagExpressions;
}

/** Expressions by tag name. The array form allows several expressions for one tag. */
type TagExpressions = Readonly<Record<string, string>> | readonly (readonly [string, string])[];

/**
 * Selects the members whose name, status and tags match the filter's regular expressions.
 *
 * Each expression is anchored by adding `^` and `$`. As in HashiCorp Serf, no parentheses are
 * added, so `a|b` becomes `^a|b$` and matches any value that starts with `a` or ends with `b`.
 *
 * Source: RPC specification §5.1, members-filtered.
 *
 * @throws {RpcError} `remote` if an expression is invalid or the CPU budget is exceeded.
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
 * Returns the names of the live members that match a query's name and tag filters. A plain tag
 * filter matches a whole value or list item, and a pattern matches any part of the value.
 *
 * @throws {RpcError} `remote` if an expression is invalid or the CPU budget is exceeded.
 */
export function queryTargets(
  members: readonly ClusterMember[],
  { nodes, tags }: Pick<ClusterQuery, "nodes" | "tags">,
): readonly string[] {
  const named = new Set(nodes);
  const alive = members.filter(
    ({ name, status }) => status === "alive" && (named.size === 0 || named.has(name)),
  );
  return matching(alive, tagTests(anchorTagFilters(tags))).map(({ name }) => name);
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

/**
 * Returns the members that match every regular expression in `tests`. Compiling and matching the
 * expressions draws on a single CPU time budget.
 */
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
