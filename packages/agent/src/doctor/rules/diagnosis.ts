/**
 * Applies the rules to the facts, so that each cause has one finding, and what explains most comes
 * first.
 */
import { servicesOf } from "@x/serf/services";
import type { Examination } from "../facts/examination.ts";
import { familyFault } from "./family-finding.ts";
import type { Diagnosis, Finding } from "./finding.ts";
import { hostFindings } from "./host-findings.ts";
import { logFindings } from "./log-findings.ts";
import { memberFindings } from "./member-findings.ts";
import { healthFindings, networkFindings, ownNetworkFindings } from "./network-findings.ts";
import { aloneNotes, clockFindings, joinFindings, ownFault } from "./own-findings.ts";
import { type AgentCommand, agentCommand } from "./remedies.ts";
import { serviceFindings } from "./service-findings.ts";
import { symptomsOf } from "./symptom.ts";

const HOST_UNCHECKED =
  "The agent's files and system limits: run serf doctor on its machine (Linux), as root or as its user.";

/** @param rpcAddress - where the operator reaches the agent. */
export function diagnosisOf(examination: Examination, rpcAddress?: string): Diagnosis {
  const { host, members, self } = examination;
  const serf = agentCommand(rpcAddress);
  const cluster = clusterFindings(examination, serf);
  return {
    findings: [
      ...clockFindings(examination),
      // What this agent sees of services may be wrong because of these.
      ...cluster.filter(({ member }) => member === self.name),
      ...serviceFindings(examination, serf),
      ...cluster.filter(({ member }) => member !== self.name),
      ...hostFindings(examination),
    ],
    memberCount: members.length,
    services: servicesOf(members).map(({ name, instances, usableCount }) => ({
      name,
      usable: usableCount,
      total: instances.length,
    })),
    unchecked: [
      // A finding about a failed join says more.
      ...(cluster.some(({ member }) => member === self.name) ? [] : aloneNotes(examination, serf)),
      ...examination.unchecked,
      ...(host?.unchecked ?? [HOST_UNCHECKED]),
    ],
  };
}

function clusterFindings(examination: Examination, serf: AgentCommand): readonly Finding[] {
  const family = familyFault(examination, serf);
  if (family !== undefined) {
    // Joins at addresses of the other family fail for the same cause.
    const paths = examination.paths.filter((path) => !family.paths.includes(path));
    return [family.finding, ...pathFindings({ ...examination, paths }, serf)];
  }
  const own = ownFault(examination, serf);
  if (own !== undefined) return [own];
  const findings = [...joinFindings(examination, serf), ...pathFindings(examination, serf)];
  return findings.length > 0 ? findings : healthFindings(examination);
}

function pathFindings(examination: Examination, serf: AgentCommand): readonly Finding[] {
  return [
    ...ownNetworkFindings(examination),
    ...[...symptomsOf(examination)].flatMap(([symptom, paths]) =>
      paths.length === 0
        ? []
        : [
            ...memberFindings(examination, symptom, paths, serf),
            ...networkFindings(examination, symptom, paths),
          ],
    ),
    ...logFindings(examination),
  ];
}
