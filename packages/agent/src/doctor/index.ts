/**
 * Cluster diagnostics, returned as plain data for `serf doctor`, the dashboard and other
 * applications.
 *
 * `collect/` does all I/O and gathers the observations defined in `facts/doctor-facts.ts`. `rules/`
 * turns those observations into findings, starting in `diagnosis.ts`.
 *
 * @packageDocumentation
 */
import type { RpcClient } from "../rpc/client/rpc-client.ts";
import { type DiagnoseOptions, diagnoseOverRpc } from "./rpc-doctor.ts";
import type { Diagnosis } from "./rules/finding.ts";

export type { DiagnoseOptions } from "./rpc-doctor.ts";
export type { Diagnosis, Finding, FindingKind, ServiceCount } from "./rules/finding.ts";
export { fetchPrograms } from "./collect/member-versions.ts";
export type { AckedQuery, MemberProgram } from "./collect/member-versions.ts";

/**
 * Runs diagnostics on the cluster, which takes a few seconds if something is wrong. A TypeScript
 * Serf agent runs the checks itself. With a HashiCorp Serf agent, some checks cannot run, and
 * `unchecked` lists them.
 *
 * @throws the client's error if the agent does not answer.
 */
export async function diagnose(
  client: RpcClient,
  options: DiagnoseOptions = {},
): Promise<Diagnosis> {
  const { rpcAddress = "", signal } = options;
  const own = await client.selfDiagnosis(rpcAddress, signal === undefined ? {} : { signal });
  return (own as Diagnosis | undefined) ?? diagnoseOverRpc(client, options);
}
