/**
 * Filters members by RE2 expressions, as `serf members` and queries do.
 *
 * The gateway does this itself, because an agent of the reference closes the connection after an
 * invalid expression.
 */
import { RpcError } from "@x/agent/rpc-client";
import { compileRe2, Re2Error } from "@x/serf";
import type { ClusterMember, ClusterQuery } from "./gateway-agent.ts";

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
 * @throws {RpcError} `remote`, with the error in the expression.
 */
export function filterMembers(
  members: readonly ClusterMember[],
  { name = "", status = "", tags = {} }: MemberFilter,
): readonly ClusterMember[] {
  const tests = tagTests(tags, (expression) => `^${expression}$`);
  if (name !== "") {
    const matches = compile(`^${name}$`);
    tests.push((member) => matches(member.name));
  }
  if (status !== "") {
    const matches = compile(`^${status}$`);
    tests.push((member) => matches(member.status));
  }
  return tests.length === 0
    ? members
    : members.filter((member) => tests.every((test) => test(member)));
}

/**
 * The names of the members that a query asks: those that are alive and match its filters. These
 * expressions may match any part of a tag.
 *
 * @throws {RpcError} `remote`, with the error in the expression.
 */
export function askedMembers(
  members: readonly ClusterMember[],
  { nodes, tags }: Pick<ClusterQuery, "nodes" | "tags">,
): readonly string[] {
  const tests = tagTests(tags, (expression) => expression);
  const named = new Set(nodes);
  return members
    .filter(({ name, status }) => status === "alive" && (named.size === 0 || named.has(name)))
    .filter((member) => tests.every((test) => test(member)))
    .map(({ name }) => name);
}

function tagTests(
  tags: TagExpressions,
  whole: (expression: string) => string,
): ((member: ClusterMember) => boolean)[] {
  const pairs: readonly (readonly [string, string])[] = Array.isArray(tags)
    ? tags
    : Object.entries(tags);
  return pairs.map(([tag, expression]) => {
    const matches = compile(whole(expression));
    return (member) => matches(Object.hasOwn(member.tags, tag) ? (member.tags[tag] ?? "") : "");
  });
}

function compile(expression: string): (text: string) => boolean {
  try {
    const compiled = compileRe2(expression, { bytesLimit: EXPRESSION_BYTE_LIMIT });
    return (text) => compiled.test(text);
  } catch (error) {
    if (!(error instanceof Re2Error)) throw error;
    throw new RpcError("remote", `No RE2 expression: ${error.message}`, { cause: error });
  }
}
