import { describe, expect, it } from "vitest";
import { ClusterModel } from "../../../src/model/cluster-model.ts";
import { LogReader } from "../../../src/source/http/log-reader.ts";

const [JOIN, KEY, UPDATE] = [
  "EventMemberJoin: a",
  "Received key query",
  "EventMemberUpdate: a",
].map((text) => ({ event: "log", line: `2020/01/01 00:00:00 [INFO] serf: ${text}` }));

describe("LogReader", () => {
  it("skips lines replayed after a gap but keeps lines that were logged twice", () => {
    const model = new ClusterModel();
    const reader = new LogReader(model);

    for (const record of [JOIN, KEY, { event: "gap" }, JOIN, KEY, UPDATE, UPDATE])
      reader.read(record);

    expect(model.log.newestFirst()).toHaveLength(4);
  });

  it.each([
    ["overlaps with the known lines", [KEY, UPDATE], [false, false, false]],
    ["begins with an unknown line", [UPDATE, UPDATE], [false, true, false, false]],
  ])("marks a gap only if lines may be lost, when the replay %s", (_, replay, expected) => {
    const model = new ClusterModel();
    const reader = new LogReader(model);

    for (const record of [JOIN, KEY, { event: "gap" }, ...replay]) reader.read(record);

    expect(model.log.newestFirst().map(({ followsGap }) => followsGap)).toEqual(expected);
  });
});
