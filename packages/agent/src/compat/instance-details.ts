/** The deprecated functions that fetch only a part of an instance's details. */
import type { Drain, ServiceInstance } from "@x/services";
import type { AskCluster } from "../rpc/client/check-output-query.ts";
import { fetchDetails, hasDocument, queryDetails } from "../services/instance-details-query.ts";

/**
 * Fetches the check output of non-passing instances on alive members. It covers at most 32 services
 * declared by port tags, and 64 instances declared in service documents. Resolves when all members
 * have responded, or after two seconds.
 *
 * The output is untrusted, so escape it before display.
 *
 * @returns the output by instance, omitting instances that were skipped or got no response.
 * @throws what `ask` throws.
 */
export async function fetchCheckOutputs<Instance extends ServiceInstance>(
  instances: readonly Instance[],
  ask: AskCluster,
): Promise<ReadonlyMap<Instance, string>> {
  const unhealthy = instances.filter(({ check }) => check !== "passing");
  const details = await fetchDetails(unhealthy, unhealthy.filter(hasDocument), ask);
  return new Map(
    [...details].flatMap(([each, { output }]) => (output === undefined ? [] : [[each, output]])),
  );
}

/**
 * Fetches a member-wide drain. Returns `undefined` if the member is not drained or does not
 * respond.
 */
export async function fetchMemberDrain(
  member: string,
  ask: AskCluster,
): Promise<Drain | undefined> {
  return (await queryDetails(member, "", ask))?.drain;
}
