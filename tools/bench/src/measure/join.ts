/** Measures how long a new cluster takes to converge. */
import { BenchCluster } from "../bench-cluster.ts";
import type { Measurement } from "./measurement.ts";

export const join: Measurement = {
  name: "join",
  runs: 20,
  runSeconds: 5,
  measure: ({ program }) =>
    BenchCluster.during({ program, memberCount: 16, isJoinTimed: true }, ({ joinedMs }) =>
      Promise.resolve({ join: [joinedMs] }),
    ),
};
