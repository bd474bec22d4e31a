/**
 * Tests the rate limit on large query responses. It must stop small requests from triggering a
 * flood of response data (traffic amplification), without starving legitimate requesters.
 */
import { describe, expect, it } from "vitest";
import { BYTES_PER_SECOND, MEMBER_BYTES_PER_SECOND } from "../../src/core/response-byte-budget.ts";
import { DIRECT_FLAGS } from "../../src/queries/direct-query.ts";
import {
  WAITING_RESPONSE_LIMIT,
  WAITING_BYTES_LIMIT,
} from "../../src/queries/large-response-throttle.ts";
import { nameHash } from "../../src/core/random-id.ts";
import { swimMember } from "../support/scripted-swim.ts";
import { SerfParts } from "../support/serf-parts.ts";

const RESPONSE = new Uint8Array(60_000);

class Responder extends SerfParts {
  /** Receives a query, and sends a large response unless the query is a duplicate. */
  ask(sourceNode: string, id: number, { name = "serf.document", seconds = 30n } = {}): this {
    const { addressBytes: address, endpoint } = swimMember(sourceNode);
    const requester = { sourceNode, address, port: endpoint.port };
    const how = {
      filters: undefined,
      flags: DIRECT_FLAGS,
      relayFactor: 0,
      timeoutNs: seconds * 10n ** 9n,
    };
    this.events.length = 0;
    this.receive({
      kind: "query",
      lamportTime: 1n,
      id,
      eventId: { sessionId: nameHash(sourceNode), number: id },
      name,
      payload: undefined,
      ...requester,
      ...how,
    });
    for (const event of this.events) if (event.kind === "query") event.respond(RESPONSE);
    return this.settle();
  }

  /** Lists the recipients of the responses sent since the last call. */
  takeServed(): readonly (string | undefined)[] {
    return this.swim.sent.splice(0).map(({ recipient }) => recipient.name);
  }
}

function readers(count: number): { member: Responder; names: readonly string[] } {
  const member = new Responder();
  const names = Array.from({ length: count }, (_, index) => `web-${index}`);
  for (const name of names) member.joined(name);
  return { member, names };
}

describe("a large response", () => {
  it("is withheld from unknown and failed members, but sent on a retry once the member is alive", () => {
    const member = new Responder().joined("failed").departed("failed");
    for (let copy = 0; copy < 9; copy += 1) member.ask("stranger", 1).ask("failed", 1);
    expect(member.advance(1_000).takeServed()).toEqual([]);

    member.joined("failed").ask("failed", 1);

    expect(member.takeServed()).toEqual(["failed"]);
  });

  it("is rate-limited per requester, so a flood does not delay other members", () => {
    const member = new Responder().joined("flood").joined("honest");
    for (let id = 0; id < 2_000; id += 1) member.advance(5).ask("flood", id);

    const served = member.ask("honest", 1).advance(50).takeServed();

    expect((served.length * RESPONSE.length) / MEMBER_BYTES_PER_SECOND).toBeCloseTo(10.3, 0);
    expect(served).toContain("honest");
    expect(member.advance(30_000).takeServed().length).toBeLessThanOrEqual(WAITING_RESPONSE_LIMIT);
  });

  it("reaches each of 500 requesters once and in order, despite retries", () => {
    const { member, names } = readers(500);
    for (const name of names) member.ask(name, 1);
    const first = member.advance(1_000).takeServed();

    member.ask("web-499", 1).ask("web-499", 1).advance(4_000);

    expect((first.length * RESPONSE.length) / BYTES_PER_SECOND).toBeCloseTo(1.2, 1);
    expect([...first, ...member.takeServed()]).toEqual(names);
  });

  it("is rejected when 32 MiB are queued, and dropped at its deadline", () => {
    const { member, names } = readers(700);
    for (const name of names) member.ask(name, 1, { seconds: 1n });

    const bytes = member.advance(30_000).takeServed().length * RESPONSE.length;

    expect(names.length * RESPONSE.length).toBeGreaterThan(WAITING_BYTES_LIMIT);
    expect(member.reported("answer-failed")[0]).toMatchObject({
      message: "too many large responses are queued",
    });
    expect(bytes / BYTES_PER_SECOND).toBeCloseTo(1.2, 1);
  });

  it("from an application's handler is not throttled", () => {
    const member = new Responder().joined("cache");

    for (let id = 0; id < 200; id += 1) member.ask("cache", id, { name: "get" });

    expect(member.takeServed()).toHaveLength(200);
  });
});
