/**
 * Seeds that have found a bug, by scenario. They run in addition to the usual seeds. When you add a
 * seed, note the bug that it found.
 */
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
