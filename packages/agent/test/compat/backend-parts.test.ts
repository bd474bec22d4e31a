import { SerfError } from "@x/serf";
import { describe, expect, it } from "vitest";
import { AgentBackend as CurrentBackend } from "../../src/backend/agent-backend.ts";
import { AgentBackend } from "../../src/compat/backend-parts.ts";
import { EventFanout } from "../../src/events/event-fanout.ts";
import { AgentLog } from "../../src/log/agent-log.ts";
import { Metrics } from "../../src/telemetry/metrics.ts";
import { FakeSerf } from "../support/fake-serf.ts";

function start() {
  const serf = new FakeSerf();
  const log = new AgentLog({
    level: "TRACE",
    format: "text",
    writeTerminal: () => {},
    now: () => new Date(0),
  });
  const files: Readonly<Record<string, string>>[] = [];
  let fileFailure: Error | undefined;
  const backend = new AgentBackend({
    serf,
    log,
    metrics: new Metrics(() => 0, "host"),
    events: new EventFanout(() => {}),
    handlers: () => [],
    persistTags: (tags) => {
      if (fileFailure !== undefined) throw fileFailure;
      files.push(tags);
    },
    leave: () => serf.leave(),
    shutdown: () => {},
  });
  return {
    backend,
    serf,
    files,
    failFile: (error: Error) => {
      fileFailure = error;
    },
    lines: () => log.ring.entries().map(({ line }) => line.slice(20)),
  };
}

it("treats an agent's backend as an instance of AgentBackend, but not of a subclass", () => {
  class Subclass extends AgentBackend {}
  const backend: unknown = Object.create(CurrentBackend.prototype);

  expect(backend).toBeInstanceOf(AgentBackend);
  expect(backend).not.toBeInstanceOf(Subclass);
  expect(start().backend).toBeInstanceOf(AgentBackend);
});

describe("the tags of an AgentBackend without changeTags", () => {
  it("applies deletions before additions, and writes the file before broadcasting", async () => {
    const { backend, serf, files } = start();

    await backend.updateTags({ set: { b: "2", c: "3" }, deleted: ["a", "c"] });

    expect(files).toEqual([{ b: "2", c: "3" }]);
    expect(serf.asked).toEqual([["setTags", { b: "2", c: "3" }]]);
  });

  it("changes nothing when the file cannot be written, and logs it", async () => {
    const { backend, serf, failFile, lines } = start();
    failFile(new Error("Failed to write tags file: disk full"));

    await expect(backend.updateTags({ set: { b: "2" }, deleted: [] })).rejects.toThrow(
      "Failed to write tags file: disk full",
    );

    expect(serf.asked).toEqual([]);
    expect(lines()).toEqual(["[ERR] agent: Failed to write tags file: disk full"]);
  });

  it("rolls the file back when the new tags are rejected", async () => {
    const { backend, serf, files } = start();
    serf.failure = new SerfError(
      "tags-too-large",
      "Encoded length of tags exceeds limit of 512 bytes",
    );

    await expect(backend.updateTags({ set: { b: "2" }, deleted: [] })).rejects.toThrow(
      "Encoded length of tags exceeds limit of 512 bytes",
    );

    expect(files).toEqual([{ a: "1", b: "2" }, { a: "1" }]);
  });

  it("applies both of two concurrent changes", async () => {
    const { backend, serf, files } = start();

    await Promise.all([
      backend.updateTags({ set: { b: "2" }, deleted: [] }),
      backend.updateTags({ set: { c: "3" }, deleted: [] }),
    ]);

    expect(serf.localMember.tags).toEqual({ a: "1", b: "2", c: "3" });
    expect(files.at(-1)).toEqual({ a: "1", b: "2", c: "3" });
  });

  it("keeps the new tags if only the announcement times out", async () => {
    const { backend, serf, files } = start();
    serf.failure = new SerfError("broadcast-timeout", "x");

    await expect(backend.updateTags({ set: { b: "2" }, deleted: [] })).rejects.toThrow(
      "timeout waiting for update broadcast",
    );

    expect(files).toEqual([{ a: "1", b: "2" }]);
  });
});
