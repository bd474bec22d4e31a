/** Tests argument validation for JavaScript callers, whose mistakes no compiler catches. */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { SerfEvent } from "@x/serf";
import { startSerf, type RunningSerf } from "@x/serf/node";
import { until } from "@x/test-support";

/** An untyped view of the API that accepts any arguments. */
type Unchecked = Record<string, (...given: unknown[]) => unknown>;

const events: SerfEvent[] = [];
let serf: RunningSerf;
let other: RunningSerf;

beforeAll(async () => {
  const common = { bind: "127.0.0.1:0", profile: "local" } as const;
  other = await startSerf({ name: "other", ...common });
  serf = await startSerf({
    name: "self",
    ...common,
    tags: new Map([["role", "web"]]),
    join: addressOf(other),
    onEvent: (event) => events.push(event),
  });
});
afterAll(() => Promise.all([serf.close(), other.close()]));

function addressOf(member: RunningSerf): string {
  const { address, port } = member.localMember.endpoint;
  return `${address}:${port}`;
}

describe("a member called from plain JavaScript", () => {
  it("joins a single address, at the start and later", async () => {
    expect(await serf.join(addressOf(other))).toBe(1);
    await until(() => serf.members.length === 2);
  });

  it("encodes strings as UTF-8 in events, queries and responses", async () => {
    serf.userEvent("deploy", "v1.2.3 ✓");
    const query = serf.query("load", "now?", { filterNodes: ["self"], timeoutMs: 60_000 });
    await until(() => events.some(({ kind }) => kind === "query"));
    const payloads = new Map<string, string>();
    for (const event of events) {
      if (event.kind === "user" || event.kind === "query") {
        payloads.set(event.name, new TextDecoder().decode(event.payload));
      }
      if (event.kind === "query") event.respond("busy");
    }
    for await (const answer of query) {
      if (answer.kind === "response") {
        payloads.set("answer", new TextDecoder().decode(answer.payload));
      }
    }

    expect(Object.fromEntries(payloads)).toEqual({
      deploy: "v1.2.3 ✓",
      load: "now?",
      answer: "busy",
    });
  });

  it("accepts tags as a Map", async () => {
    expect(serf.localMember.tags).toEqual({ role: "web" });

    await serf.setTags(new Map([["role", "db"]]));

    expect(serf.localMember.tags).toEqual({ role: "db" });
  });

  it.each([
    ["join", [5], "addresses must be a string or an array of strings, got 5"],
    ["join", [["a:1", 5]], 'addresses must be a string or an array of strings, got ["a:1", 5]'],
    ["forceLeave", [undefined], "member name must be a string, got undefined"],
    ["forceLeave", ["x", true], 'argument "options" of forceLeave must be an object, got true'],
    ["setTags", [{ port: 80 }], 'tags["port"] must be a string, got 80'],
    ["userEvent", [7], "event name must be a string, got 7"],
    ["userEvent", ["x", 7], "payload must be a string or a Uint8Array, got 7"],
    ["query", [undefined], "query name must be a string, got undefined"],
    ["query", ["x", "y", { timeoutMs: "5s" }], 'timeoutMs must be a number, got "5s"'],
    ["query", ["x", "y", { filterNodes: "a" }], 'filterNodes must be an array of strings, got "a"'],
    [
      "query",
      ["x", "y", { filterTags: ["a"] }],
      'filterTags must be an object or a Map, got ["a"]',
    ],
    ["query", ["x", "y", { signal: 5 }], "signal must be an AbortSignal, got 5"],
    ["coordinate", [5], "name must be a string, got 5"],
    ["rtt", [undefined], "from must be a string, got undefined"],
  ])("rejects the invalid call %s(%j)", async (call, given, message) => {
    const unchecked = serf as unknown as Unchecked;

    await expect((async () => unchecked[call]?.(...given))()).rejects.toThrow(message);
  });

  it("rejects a key that is not a string", async () => {
    const unchecked = serf.keys as unknown as Unchecked;

    await expect((async () => unchecked["install"]?.(5))()).rejects.toThrow(
      "key must be a string, got a value of type Number",
    );
  });

  it.each([
    [{ name: 5 }, "name must be a string, got 5"],
    [{ tags: { port: 80 } }, 'tags["port"] must be a string, got 80'],
    [{ disableCoordinates: "no" }, 'disableCoordinates must be true or false, got "no"'],
    [{ memberCoalesce: { quiescentPeriodMs: 1 } }, "coalescePeriodMs must be positive"],
    [{ onEvent: "log" }, 'onEvent must be a function, got "log"'],
  ])("rejects the start options %j", async (options, message) => {
    const start = startSerf as (options: unknown) => Promise<RunningSerf>;

    await expect(start({ bind: "127.0.0.1:0", ...options })).rejects.toThrow(message);
  });
});
