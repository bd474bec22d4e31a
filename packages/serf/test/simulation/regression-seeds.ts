/** Seeds that once failed, by scenario. Keep each seed, with a note on the bug that it found. */
export const regressionSeeds = {
  "talk under loss": [],
  "a restart from a snapshot": [],
  "two halves": [],
  "a name conflict": [],
  "a change of keys": [],
  "disks that fail": [],
  "a flapping member": [],
  "faults of every kind": [],
} as const satisfies Readonly<Record<string, readonly number[]>>;
