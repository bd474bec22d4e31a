/** Calls as people write them in plain JavaScript, where no compiler tells them of a mistake. */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { SerfEvent } from "@x/serf";
import { startSerf, type RunningSerf } from "@x/serf/node";
import { until } from "@x/test-support";

/** What plain JavaScript sees: anything may be given. */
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

  it("sends text as UTF-8, in events, queries and answers", async () => {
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

  it("takes tags from a Map", async () => {
    expect(serf.localMember.tags).toEqual({ role: "web" });

    await serf.setTags(new Map([["role", "db"]]));

    expect(serf.localMember.tags).toEqual({ role: "db" });
  });

  it.each([
    ["join", [5], "addresses is 5: give text, or an array of texts"],
    ["join", [["a:1", 5]], 'addresses is ["a:1", 5]: give text, or an array of texts'],
    ["forceLeave", [undefined], "name of the member is undefined: give text"],
    ["forceLeave", ["x", true], 'argument "options" of forceLeave is true: give an object'],
    ["setTags", [{ port: 80 }], 'tags["port"] is 80: give text'],
    ["userEvent", [7], "name of the event is 7: give text"],
    ["userEvent", ["x", 7], "payload is 7: give text or a Uint8Array"],
    ["query", [undefined], "name of the query is undefined: give text"],
    ["query", ["x", "y", { timeoutMs: "5s" }], 'timeoutMs is "5s": give a number'],
    ["query", ["x", "y", { filterNodes: "a" }], 'filterNodes is "a": give an array of texts'],
    ["query", ["x", "y", { filterTags: ["a"] }], 'filterTags is ["a"]: give an object or a Map'],
    ["query", ["x", "y", { signal: 5 }], "signal is 5: give an AbortSignal"],
    ["coordinate", [5], "name is 5: give text"],
    ["rtt", [undefined], "from is undefined: give text"],
  ])("refuses a mistaken %s(%j)", async (call, given, message) => {
    const unchecked = serf as unknown as Unchecked;

    await expect((async () => unchecked[call]?.(...given))()).rejects.toThrow(message);
  });

  it("refuses a key that is no text", async () => {
    const unchecked = serf.keys as unknown as Unchecked;

    await expect((async () => unchecked["install"]?.(5))()).rejects.toThrow("key is 5: give text");
  });

  it.each([
    [{ name: 5 }, "name is 5: give text"],
    [{ tags: { port: 80 } }, 'tags["port"] is 80: give text'],
    [{ disableCoordinates: "no" }, 'disableCoordinates is "no": give true or false'],
    [{ memberCoalesce: { quiescentPeriodMs: 1 } }, "coalescePeriodMs must be positive"],
    [{ onEvent: "log" }, 'onEvent is "log": give a function'],
  ])("refuses to start with %j", async (options, message) => {
    const start = startSerf as (options: unknown) => Promise<RunningSerf>;

    await expect(start({ bind: "127.0.0.1:0", ...options })).rejects.toThrow(message);
  });
});
