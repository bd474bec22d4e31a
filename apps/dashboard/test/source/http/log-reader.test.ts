/** Tests that changes reported by both the log and the event stream appear only once. */
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { ClusterModel } from "../../../src/model/cluster-model.ts";
import { entryText } from "../../../src/model/timeline-entry-text.ts";
import { HttpSource } from "../../../src/source/http/http-source.ts";
import { LogReader } from "../../../src/source/http/log-reader.ts";
import { crowd, FakeGateway } from "../../support/fake-gateway.ts";
import { fakeSessionStorage } from "../../support/fake-session-storage.ts";

const START_MS = Date.UTC(2020, 0, 1);
const timeAt = (second: number): string => new Date(START_MS + second * 1_000).toISOString();
const lineAt = (second: number, text: string): object => ({
  event: "log",
  time: timeAt(second),
  line: `2020/01/01 00:00:${String(second).padStart(2, "0")} [INFO] serf: ${text}`,
});
const JOIN = lineAt(1, "EventMemberJoin: node-1 10.0.0.1");
const KEY = lineAt(10, "Received install-key query");
const UPDATE = lineAt(30, "EventMemberUpdate: node-2");
const FAILURE = lineAt(50, "EventMemberFailed: node-1 10.0.0.1");

function timelineOf({ timeline }: ClusterModel): readonly string[] {
  return timeline.entries.map(entryText).map(({ subject, verb }) => `${subject} ${verb}`);
}

describe("LogReader", () => {
  it.each([
    ["a restart follows the previous poll", 10_400, 11_000, 10_401],
    ["an earlier restart keeps its time", 11_000, 12_000, 10_000],
    ["a start before the first poll keeps its time", 10_400, 10_400, 10_000],
  ])("%s, although the log has whole seconds", (_, polledMs, nowMs, expectedMs) => {
    const line = "2020/01/01 00:00:10 [INFO] agent: Serf agent starting";
    const record = { event: "log", time: timeAt(10), line };

    const start = new LogReader(new ClusterModel()).read(
      record,
      START_MS + polledMs,
      START_MS + nowMs,
    );

    expect(start).toMatchObject({ kind: "agent-started", atMs: START_MS + expectedMs });
  });

  it("backfills only lines that predate the events", async () => {
    const server = await FakeGateway.start(crowd(3));
    const model = new ClusterModel();
    onTestFinished(() => server.close());
    onTestFinished(new HttpSource(new URL("../", server.url), fakeSessionStorage()).watch(model));
    const until = (isDone: () => boolean): Promise<boolean> => vi.waitUntil(isDone, 20_000);

    server.tell("log", [JOIN, UPDATE, FAILURE]);
    server.tell("events", [
      { event: "member-update", time: timeAt(33), members: [{ name: "node-2" }] },
      { event: "member-failed", time: timeAt(51), members: [{ name: "node-1" }] },
      { event: "user", time: timeAt(55), name: "last" },
    ]);
    await until(() => timelineOf(model).includes("last event"));

    expect(timelineOf(model)).toEqual([
      "node-1 joined",
      "node-2 changed tags or address",
      "node-1 failed",
      "last event",
    ]);
  });

  it("does not backfill a disconnection, since the event stream resumes by ID", () => {
    const model = new ClusterModel();
    const reader = new LogReader(model);
    reader.noteEventStreamStart(START_MS + 20_000);
    reader.noteEventStreamStart(START_MS + 90_000);
    for (const record of [JOIN, UPDATE, FAILURE]) reader.read(record, START_MS);

    expect(timelineOf(model)).toEqual(["node-1 joined"]);
  });

  it("skips lines replayed after a gap but keeps lines that were logged twice", () => {
    const model = new ClusterModel();
    const reader = new LogReader(model);
    reader.noteEventStreamStart(START_MS + 20_000);
    for (const record of [JOIN, KEY, { event: "gap" }, JOIN, KEY, UPDATE, UPDATE]) {
      reader.read(record, START_MS);
    }

    expect(model.log.newestFirst()).toHaveLength(4);
    expect(timelineOf(model)).toEqual(["node-1 joined", "Encryption key installed"]);
  });
});
