import { Catalogue } from "@x/services";
import { describe, expect, it, onTestFinished } from "vitest";
import type { ClusterMember } from "../../src/agent/cluster-agent.ts";
import { eventRecord, lossRecord } from "../../src/agent/event-record.ts";
import { HistoryRecorder } from "../../src/agent/history-recorder.ts";
import { RecordFeed } from "../../src/records/record-feed.ts";
import { member } from "../support/members.ts";

function start() {
  const [catalogue, events] = [new Catalogue<ClusterMember>(), new RecordFeed(1)];
  const clock = { ms: 0, waitedMs: 0 };
  const times = { clockMs: () => clock.ms, waitedMs: () => clock.waitedMs };
  const recorder = new HistoryRecorder({ recorder: "agent", catalogue, events, ...times });
  onTestFinished(() => recorder.close());
  const { cursor } = recorder.history.after("");
  return {
    catalogue,
    events,
    clock,
    recorder,
    records: () => recorder.history.after(cursor).records,
  };
}

const query = (name: string) => ({ event: "query", name, fields: { payload: "" } });

describe("HistoryRecorder", () => {
  it("takes user events, users' queries and gaps from the feed, but no member events", () => {
    const { events, records } = start();

    events.push(eventRecord({ kind: "member-failed", members: [member("a")] }));
    events.push({ event: "user", name: "deploy", fields: { payloadBase64: "/w==" } });
    events.push(query("serf.document"));
    events.push(query("uptime"));
    events.push(lossRecord(3));

    expect(records()).toMatchObject([
      { kind: "user", name: "deploy", payload: "base64:/w==" },
      { kind: "query", name: "uptime" },
      { kind: "gap" },
    ]);
  });

  it("marks a user event of the feed that coalescing may have delayed", () => {
    const { events, records } = start();
    const event = { kind: "user", name: "deploy", lamportTime: 1n, payload: Buffer.of() } as const;

    events.push(eventRecord({ ...event, coalesce: true }));
    events.push(eventRecord({ ...event, coalesce: false }));

    expect(records()).toMatchObject([{ kind: "coalesced" }, { kind: "user" }]);
  });

  it("records a pause once, before the changes that the waking process finds", () => {
    const { catalogue, events, clock, records } = start();

    clock.ms += 23_000;
    catalogue.update({ members: [member("a")] }, 0);
    clock.ms += 1_500;
    events.push(query("uptime"));

    const atMs = records()[0]?.atMs ?? NaN;
    expect(records()).toMatchObject([
      { kind: "paused", fromMs: atMs - 23_000 },
      { kind: "first-seen" },
      { kind: "query" },
    ]);
  });

  it("records a pause once, before an event that overtakes the agent's response", () => {
    const { catalogue, events, clock, records } = start();

    Object.assign(clock, { ms: 30_000, waitedMs: 29_900 });
    events.push(query("uptime"));
    clock.waitedMs = 0;
    catalogue.update({ members: [member("a")] }, 0);

    expect(records()).toMatchObject([
      { kind: "paused" },
      { kind: "query", mayBeLate: true },
      { kind: "first-seen" },
    ]);
  });

  it("does not take a stream of events for a response", () => {
    const { events, clock, records } = start();

    for (const ms of [2_000, 4_000]) {
      Object.assign(clock, { ms, waitedMs: ms });
      events.push(query("uptime"));
    }

    expect(records().map(({ kind }) => kind)).toEqual(["query", "paused", "query"]);
  });

  it("records a pause during which nothing has changed", async () => {
    const { clock, records } = start();

    clock.ms += 23_000;

    await expect.poll(records).toMatchObject([{ kind: "paused" }]);
  });

  it("records nothing after it is closed", () => {
    const { catalogue, events, recorder, records } = start();

    recorder.close();
    catalogue.update({ members: [member("a")] }, 0);
    events.push(query("uptime"));

    expect(records()).toEqual([]);
  });
});
