/**
 * Seeds that have found a bug, by scenario. They run in addition to the usual seeds. When you add a
 * seed, note the bug that it found.
 */
export const regressionSeeds = {
  "talk under loss": [],
  "a restart from a snapshot": [],
  "two halves": [],
  "a name conflict": [],
  // Packet loss defeats three join attempts in a row while the cluster forms.
  "a change of keys": [149, 829],
  "disks that fail": [],
  // A restarted member rejoins through a peer that missed its previous join intent.
  "a flapping member": [210],
  "faults of every kind": [],
} as const satisfies Readonly<Record<string, readonly number[]>>;
