import { describe, expect, it } from "vitest";
import { AgentStats } from "../../src/backend/agent-stats.ts";
import { parseHandlerSpec } from "../../src/handler/handler-spec.ts";
import { FakeSerf } from "../support/fake-serf.ts";

describe("AgentStats (CLI specification §5.10)", () => {
  it("returns the expected groups and keys, with string values", () => {
    const stats = new AgentStats(new FakeSerf().running).read([
      ...parseHandlerSpec("user:d=echo one"),
      ...parseHandlerSpec("echo all"),
    ]);

    expect(Object.keys(stats)).toEqual(["agent", "runtime", "serf", "tags", "event_handlers"]);
    expect(stats["agent"]).toEqual({ name: "foo" });
    expect(Object.keys(stats["runtime"] ?? {}).sort()).toEqual([
      "arch",
      "cpu_count",
      "goroutines",
      "max_procs",
      "os",
      "version",
    ]);
    expect(stats["serf"]).toEqual({ members: "1" });
    expect(stats["tags"]).toEqual({ a: "1" });
    expect(stats["event_handlers"]).toEqual({ "user:d": "echo one", "*:": "echo all" });
    for (const group of Object.values(stats)) {
      for (const value of Object.values(group)) expect(typeof value).toBe("string");
    }
  });

  it("reflects changed tags and handlers", async () => {
    const serf = new FakeSerf();
    const stats = new AgentStats(serf.running);
    stats.read([]);

    await serf.setTags({ b: "2" });

    const { tags, event_handlers: handlers } = stats.read(parseHandlerSpec("echo all"));
    expect({ tags, handlers }).toEqual({ tags: { b: "2" }, handlers: { "*:": "echo all" } });
  });
});
