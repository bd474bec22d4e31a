/**
 * Finds problems of a cluster, as plain data for `serf doctor`, the dashboard and other programs.
 *
 * Read `finding.ts` (the result), `examination.ts` (the collected data), then the files with the
 * rules.
 *
 * @packageDocumentation
 */
import type { RpcClient } from "../rpc/client/rpc-client.ts";
import { findAgentProcess } from "./agent-process.ts";
import { examine } from "./examination.ts";
import type { Diagnosis, Finding } from "./finding.ts";
import { hostFindings, readCounters } from "./host-findings.ts";
import { logFindings } from "./log-findings.ts";
import { memberFindings } from "./member-findings.ts";

export type { Diagnosis, Finding, FindingKind, ServiceCount } from "./finding.ts";
export { fetchPrograms } from "./member-programs.ts";
export type { AckedQuery, MemberProgram } from "./member-programs.ts";

export interface DiagnoseOptions {
  /**
   * The address of the agent's RPC port. If it is on this machine, the agent's files and limits are
   * checked too.
   */
  readonly rpcAddress?: string;
  readonly signal?: AbortSignal;
}

/**
 * Examines the cluster for a few seconds. Works with agents of the reference too.
 *
 * @throws the client's error if the agent does not answer.
 */
export async function diagnose(
  client: RpcClient,
  { rpcAddress, signal }: DiagnoseOptions = {},
): Promise<Diagnosis> {
  const agent = rpcAddress === undefined ? undefined : findAgentProcess(rpcAddress);
  const before = agent === undefined ? undefined : readCounters(agent);
  const examination = await examine(client, signal);
  const { members, self } = examination;
  const findings = [
    ...memberFindings(examination),
    ...logFindings(examination),
    ...(agent === undefined || before === undefined
      ? []
      : hostFindings(agent, self, members.length, before)),
  ];
  return { findings: withoutRepetitions(findings), memberCount: members.length };
}

/**
 * Missing answers and the log may show the same problem. Only the first finding for each member and
 * kind is kept.
 */
function withoutRepetitions(findings: readonly Finding[]): readonly Finding[] {
  const first = new Map<string, Finding>();
  for (const finding of findings) {
    const key = `${finding.kind} ${finding.member}`;
    if (!first.has(key)) first.set(key, finding);
  }
  return [...first.values()];
}
