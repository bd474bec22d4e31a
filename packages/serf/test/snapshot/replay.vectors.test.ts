import { describe, expect, it } from "vitest";
import { replaySnapshot } from "../../src/snapshot/snapshot-state.ts";
import { readVectorFile, readVectors, record, type VectorCase } from "../support/vectors.ts";

const cases = readVectors("snapshot/replay.json");

/**
 * The query clock that we expect in the cases where it differs from the recorded result.
 *
 * Deviation: we keep the query clock after a leave, whereas HashiCorp Serf resets it to 0.
 */
const KEPT_QUERY_CLOCKS: Readonly<Record<string, string>> = {
  "08-left.snap rejoin=false": "6",
  "09-restarted-after-leave.snap rejoin=false": "6",
  "leave rejoin=false": "30",
};

function contentOf({ input }: VectorCase): Uint8Array {
  const { file, content } = input;
  return typeof file === "string"
    ? readVectorFile(`snapshot/${file}`)
    : new Uint8Array(Buffer.from(String(content), "utf8"));
}

describe("replaySnapshot", () => {
  // Deviation: the CRLF cases are skipped, because HashiCorp Serf loses the members in such a file.
  const compared = cases.filter(({ name }) => !name.startsWith("crlf"));

  it("is compared with 66 of the 68 replays recorded from HashiCorp Serf", () => {
    expect(cases).toHaveLength(68);
    expect(compared).toHaveLength(66);
  });

  it.each(compared.map((vector) => [vector.name, vector] as const))(
    "%s: recovers the same state and logs the same messages as HashiCorp Serf",
    (_name, vector) => {
      const wanted = record(vector.output);
      const rejoinAfterLeave = vector.input["rejoinAfterLeave"] === true;

      const { state } = replaySnapshot(contentOf(vector), { rejoinAfterLeave });

      const alive = Array.from(state.alive, ([name, addr]) => ({ name, addr }));
      expect(alive.toSorted((left, right) => (left.name < right.name ? -1 : 1))).toEqual(
        wanted["aliveNodes"],
      );
      expect(String(state.lamportTime)).toBe(wanted["lastClock"]);
      expect(String(state.eventLamportTime)).toBe(wanted["lastEventClock"]);
      const queryClock = KEPT_QUERY_CLOCKS[vector.name] ?? wanted["lastQueryClock"];
      expect(String(state.queryLamportTime)).toBe(queryClock);
      const log = [
        ...state.problems.map((problem) => `[WARN] serf: ${problem}`),
        ...(state.hasIgnoredLeave ? ["[INFO] serf: Ignoring previous leave in snapshot"] : []),
      ];
      expect(log).toEqual(wanted["log"]);
    },
  );
});
