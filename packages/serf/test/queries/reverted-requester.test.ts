/** A requester that is reverted to a memory snapshot repeats the IDs of its direct queries. */
import { describe, expect, it } from "vitest";
import type { QueryParameters } from "../../src/queries/query-parameters.ts";
import { QueryResponseFlag } from "../../src/wire/message.ts";
import { SerfParts } from "../support/serf-parts.ts";

const TIMEOUT_MS = 5_000;

/** Every requester starts from the same state, including its random numbers. */
const restoreRequester = (): SerfParts => new SerfParts().joined("bar");

function ask(requester: SerfParts, name: string, parameters: QueryParameters = {}) {
  const all = { filterNodes: ["bar"], timeoutMs: TIMEOUT_MS, ...parameters };
  const { id, lamportTime } = requester.queries.send(name, undefined, all, {}, requester.nowMs);
  const reply = (flags: number): SerfParts => {
    const payload = undefined;
    return requester.receive({
      kind: "query-response",
      lamportTime,
      id,
      from: "bar",
      flags,
      payload,
    });
  };
  return { ack: () => reply(QueryResponseFlag.ack), respond: () => reply(0) };
}

/** Returns the distinct IDs of the queries that were sent since the previous call. */
function takeIds(requester: SerfParts): string[] {
  const ids = requester
    .takeSent()
    .flatMap(({ message }) => (message.kind === "query" ? (message.eventId ?? []) : []));
  return [...new Set(ids.map(({ number, sessionId }) => `${sessionId}/${number}`))];
}

const sessionCount = (ids: readonly string[]): number =>
  new Set(ids.map((id) => id.split("/")[0])).size;

describe.each<[string, string, QueryParameters]>([
  ["a query", "load", {}],
  ["a query with acks", "load", { ack: true }],
  ["a built-in query", "serf.instance", {}],
  ["an askMember call", "load", { rerunsAfterRestart: true }],
])("if its target ignores %s", (_, name, parameters) => {
  function idsOfIgnored(count: number, requester = restoreRequester()): string[] {
    for (let index = 0; index < count; index += 1) {
      ask(requester, name, parameters);
      requester.advance(TIMEOUT_MS);
    }
    return takeIds(requester);
  }

  it("the requester keeps that query's ID, and starts a new session for the next", () => {
    const ids = idsOfIgnored(2);

    expect([ids.length, sessionCount(ids)]).toEqual([2, 2]);
  });

  it("the new session differs from the one that an earlier revert has started", () => {
    const [repeated, renewed] = idsOfIgnored(2);

    const later = idsOfIgnored(2, restoreRequester().advance(7));

    expect(later[0]).toBe(repeated);
    expect(later[1]).not.toBe(renewed);
  });

  it("the requester starts at most one session per minute", () => {
    expect(sessionCount(idsOfIgnored(120_000 / TIMEOUT_MS))).toBe(3);
  });
});

describe("a requester keeps its session", () => {
  it("if the target acks a query for which it has no handler", () => {
    const requester = restoreRequester();

    ask(requester, "load").ack().advance(TIMEOUT_MS);
    ask(requester, "load");

    expect(sessionCount(takeIds(requester))).toBe(1);
  });

  it("if the handler of an askMember call is slow", () => {
    const requester = restoreRequester();
    const call = ask(requester, "load", { rerunsAfterRestart: true });

    requester.advance(TIMEOUT_MS / 2);
    call.respond().advance(TIMEOUT_MS);
    ask(requester, "load");

    expect(sessionCount(takeIds(requester))).toBe(1);
  });
});
