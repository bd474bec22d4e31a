import { describe, expect, it } from "vitest";
import { entryText } from "../../src/model/timeline-entry-text.ts";
import { Timeline, TIMELINE_LIMIT } from "../../src/model/timeline.ts";
import type { Activity, MemberActivityKind } from "../../src/source/cluster-source.ts";

describe("Timeline", () => {
  it("coalesces member events of the same kind within one second", () => {
    const timeline = new Timeline();
    for (let index = 0; index < 12; index += 1) {
      const atMs = 1_000 + index * 50;
      timeline.add({ kind: "member-failed", atMs, names: [`m${index}`] });
      timeline.add({ kind: "member-join", atMs, names: [`n${index}`] });
    }

    const texts = timeline.entries.map(entryText);
    expect(texts).toEqual([
      { subject: "12 members", verb: "failed" },
      { subject: "12 members", verb: "joined" },
    ]);
  });

  it("does not coalesce events with different payloads", () => {
    const timeline = new Timeline();
    for (const payload of ["v1", "v1", "v2"]) {
      timeline.add({ kind: "user", atMs: 1_000, name: "deploy", payload });
    }

    expect(timeline.entries.map(entryText)).toEqual([
      { subject: "deploy", verb: "event (2 times)" },
      { subject: "deploy", verb: "event" },
    ]);
  });

  it("inserts late events in chronological order", () => {
    const timeline = new Timeline();
    timeline.add({ kind: "member-failed", atMs: 60_000, names: ["b"] });
    timeline.add({ kind: "member-join", atMs: 10_000, names: ["b"] });

    expect(timeline.entries.map(({ kind }) => kind)).toEqual(["member-join", "member-failed"]);
  });

  it("evicts the oldest entry when full", () => {
    const timeline = new Timeline();
    for (let index = 0; index <= TIMELINE_LIMIT; index += 1) {
      timeline.add({ kind: "member-join", atMs: index * 5_000, names: [`m${index}`] });
    }

    expect(timeline.entries).toHaveLength(TIMELINE_LIMIT);
    expect(timeline.entries[0]?.atMs).toBe(5_000);
  });
});

describe("an incident in the timeline", () => {
  const texts = (happenings: readonly Activity[]): readonly string[] => {
    const timeline = new Timeline();
    for (const happening of happenings) timeline.add(happening);
    return timeline.entries.map(entryText).map(({ subject, verb }) => `${subject} ${verb}`);
  };
  const at = (second: number, kind: MemberActivityKind, ...names: string[]): Activity => ({
    kind,
    atMs: second * 1_000,
    names,
  });

  it("has one entry each for the partition and the heal, including members detected late", () => {
    const split = [
      at(1, "member-suspected", "a"),
      at(3, "member-suspected", "b"),
      at(6, "member-failed", "a"),
      at(7, "member-suspected", "c"),
      at(8, "member-failed", "b"),
      at(13, "member-partition", "a", "b"),
      at(15, "member-failed", "c"),
      at(90, "member-join", "a"),
      at(93, "member-join", "b"),
      at(98, "member-partition-healed", "a", "b"),
      at(99, "member-join", "c"),
    ];

    expect(texts(split)).toEqual([
      "3 members failed together: possible network partition",
      "3 members recovered together",
    ]);
  });

  it("shows each failure of a flapping member", () => {
    const flapping = [
      at(1, "member-failed", "a"),
      at(4, "member-join", "a"),
      at(9, "member-failed", "a"),
    ];

    expect(texts(flapping)).toEqual(["a failed", "a joined", "a failed"]);
  });

  it("keeps a suspicion until the member fails or refutes it", () => {
    const silent = [
      at(1, "member-suspected", "a", "b", "c"),
      at(2, "suspicion-refuted", "a"),
      at(6, "member-failed", "b"),
    ];

    expect(texts(silent)).toEqual(["c not responding", "a responding again", "b failed"]);
  });

  it.each([
    [["install", "use", "remove"], "rotated"],
    [["install"], "installed"],
    [["install", "use", "refused"], "installed; not changed, see the log"],
  ] as const)("combines the key operations %j into one entry", (steps, verb) => {
    const keyEvents = steps.map(
      (step, index) => ({ kind: "key", atMs: index * 5_000, step }) as const,
    );

    expect(texts(keyEvents)).toEqual([`Encryption key ${verb}`]);
  });
});
