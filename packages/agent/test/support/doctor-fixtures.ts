/** Fixtures for testing the doctor's diagnostic rules without a network. */
import type { DoctorFacts, Path, ObservedMember } from "../../src/doctor/facts/doctor-facts.ts";
import { readLog } from "../../src/doctor/facts/log-parser.ts";
import { diagnosisOf } from "../../src/doctor/rules/diagnosis.ts";
import type { Diagnosis, Finding } from "../../src/doctor/rules/finding.ts";

export function member(
  name: string,
  number: number,
  change: Partial<ObservedMember> = {},
): ObservedMember {
  return { name, address: `10.0.0.${number}`, port: 7946, status: "alive", tags: {}, ...change };
}

export const NOW_MS = Date.UTC(2026, 11, 18, 10);
export const self = member("a", 1);
export const [b, c, d] = [member("b", 2), member("c", 3), member("d", 4)];
export const network = {
  interfaces: new Map([["10.0.0.1", "ens5"]]),
  tcp: "answers",
  sourceAddress: "10.0.0.1",
  chains: [],
} as const;

export function path(to: ObservedMember, change: Partial<Path> = {}): Path {
  return { member: to, tcp: "answers", udp: "works", delayMs: 1, ...change };
}

export const all = (change: Partial<Path>): Path[] => [b, c, d].map((to) => path(to, change));
export const onlyB = (change: Partial<Path>): Path[] => [path(b, change), path(c), path(d)];

/** Builds a log of recent lines. A line may start with its own time. */
export function logOf(...lines: readonly string[]): Pick<DoctorFacts, "log"> {
  const timed = lines.map((line) => (/^\d/.test(line) ? line : `10:00:00 ${line}`));
  return {
    log: readLog([...timed, "10:00:05 [DEBUG] agent: now"].map((line) => `2026/12/18 ${line}`)),
  };
}

/**
 * Returns the doctor's diagnosis for member `a` in a healthy four-member cluster. `change`
 * overrides parts of what the doctor has observed.
 */
export function diagnosis(change: Partial<DoctorFacts> = {}, rpcAddress?: string): Diagnosis {
  const { paths = all({}) } = change;
  const facts: DoctorFacts = {
    nowMs: NOW_MS,
    self,
    members: [
      self,
      ...paths.map((each) => each.member).filter(({ status }) => status !== "missing"),
    ],
    paths,
    unsavedKeyHolders: [],
    isEncrypted: true,
    lamportTime: 12,
    healthScore: 0,
    readiness: undefined,
    joinAttempts: [],
    respondingAddresses: new Set(),
    unknownTcpPeers: [],
    network,
    host: { isLinux: true, pid: 1, userId: 0, unwritable: [], unchecked: [] },
    settings: { bind: "0.0.0.0", advertise: "", keyringFile: "" },
    log: [],
    services: [],
    missingDocuments: [],
    unchecked: [],
    ...change,
  };
  return diagnosisOf(facts, rpcAddress);
}

export function find(change?: Partial<DoctorFacts>, rpcAddress?: string): readonly Finding[] {
  return diagnosis(change, rpcAddress).findings;
}

/** Runs the diagnosis, and summarises each finding as its kind, member and suggested command. */
export function brief(change: Partial<DoctorFacts>, rpcAddress?: string): string[] {
  return find(change, rpcAddress).map(
    ({ kind, member: who, fix }) => `${kind} ${who}: ${fix.split("    # ")[0]}`,
  );
}
