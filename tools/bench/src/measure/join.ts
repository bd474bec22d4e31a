/** Measures how long a new cluster takes to converge. */
import type { Program } from "@x/test-support/programs";
import { BenchCluster } from "../bench-cluster.ts";
import type { Measurement } from "./measurement.ts";

export const join: Measurement = {
  name: "join",
  runs: 20,
  runSeconds: 8,
  measure: async ({ program }) => ({
    "first-join": [await joinTime(program, true)],
    join: [await joinTime(program, false)],
  }),
};

function joinTime(program: Program, isFirstStart: boolean): Promise<number> {
  const options = { program, memberCount: 16, isJoinTimed: true, isFirstStart };
  return BenchCluster.during(options, ({ joinedMs }) => Promise.resolve(joinedMs));
}
