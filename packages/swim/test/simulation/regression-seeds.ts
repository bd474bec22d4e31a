/** Regression seeds for each scenario, annotated with the bug that each seed exposed. */
export const keptSeeds = {
  "a crash": [],
  "a partition": [],
  // Seed 126 exposed the same bug as seed 133 below.
  "a slow member": [126],
  "a mass join": [],
  "a flapping member": [
    // A healthy member was declared dead because its timely refutation never reached the accuser.
    133,
  ],
  "faults of every kind": [],
} as const satisfies Readonly<Record<string, readonly number[]>>;
