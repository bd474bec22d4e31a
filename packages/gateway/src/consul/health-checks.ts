/**
 * Represents member and instance states as Consul health checks.
 *
 * Consul clients route to an instance unless the instance or its node has a critical check. We
 * therefore report a critical check exactly when the catalogue excludes the instance from traffic.
 */
import type { OwnCheck } from "@x/agent/services";
import {
  type CheckState,
  drainReason,
  type Instance,
  instanceAddress,
  type InstanceFields,
  type LastResort,
  lastResortText,
  shownState,
} from "@x/serf/services";
import { describeDoubt, worstState } from "@x/services/internal";
import type { ClusterMember } from "../agent/cluster-agent.ts";
import { instanceFingerprint } from "./consul-json.ts";

/** A check as Consul shows it. */
export interface HealthCheck {
  readonly Node: string;
  readonly CheckID: string;
  readonly Name: string;
  readonly Status: CheckState;
  readonly Notes: string;
  readonly Output: string;
  readonly ServiceID: string;
  readonly ServiceName: string;
  readonly ServiceTags: readonly string[];
  readonly Type: string;
  readonly Definition: object;
  /**
   * A fingerprint of the instance, because Traefik reloads addresses only when the checks change.
   * Unlike Consul's index, this value is not monotonic.
   */
  readonly ModifyIndex?: number;
}

/** An instance and the inputs from which its checks are derived. */
export interface InstanceHealth {
  readonly member: ClusterMember;
  readonly instance: Instance<ClusterMember>;
  /** Set if the instance gets traffic although it is not usable. */
  readonly lastResort: LastResort | undefined;
  /** Whether the instance is usable but excluded in favour of more trusted instances. */
  readonly isLeftOut?: boolean;
  /** The instance's individual checks, which are known only for local instances. */
  readonly ownChecks: readonly OwnCheck[];
  /** Member-level checks, which are known only for the local member. */
  readonly memberChecks?: readonly OwnCheck[];
}

/** A member with all its instances. */
export interface NodeHealth extends Pick<InstanceHealth, "memberChecks"> {
  readonly member: ClusterMember;
  readonly instances: readonly InstanceHealth[];
}

/** A check without its node and service fields. */
type CheckStatus = Pick<OwnCheck, "id" | "name" | "state"> &
  Partial<Pick<OwnCheck, "notes" | "output">> & { readonly kind?: string };

/** The IDs of the checks that represent drains. The instance ID is appended to `service`. */
export const MAINTENANCE_IDS = {
  node: "_node_maintenance",
  service: "_service_maintenance:",
} as const;

/** Returns the node's checks followed by the instance's checks. */
export function entryChecks(health: InstanceHealth): readonly HealthCheck[] {
  return [...nodeChecks(health, health.lastResort), ...instanceChecks(health)];
}

/** The checks of a node, and those of all its instances. */
export function allChecksOn(node: NodeHealth): readonly HealthCheck[] {
  const { member, memberChecks = [], instances } = node;
  const isFailing =
    member.status !== "alive" || memberChecks.some(({ state }) => state === "critical");
  const lastResort = isFailing ? instances.find((each) => each.lastResort)?.lastResort : undefined;
  const checksOf = (health: InstanceHealth): readonly HealthCheck[] => {
    if (lastResort === undefined || health.lastResort !== undefined) return instanceChecks(health);
    // The node's check was downgraded to a warning for a last-resort instance, so every other
    // instance needs a critical check of its own.
    const instance = { ...health.instance, check: "critical" } as const;
    return instanceChecks({ ...health, instance, ownChecks: [] });
  };
  return [...nodeChecks(node, lastResort), ...instances.flatMap(checksOf)];
}

/** The checks of an instance, without those of its node. */
export function instanceChecks(health: InstanceHealth): readonly HealthCheck[] {
  const { instance, lastResort, ownChecks, memberChecks = [], isLeftOut } = health;
  const shown = (finding: CheckStatus): HealthCheck => ({
    ...healthCheck(instance.member.name, finding, instance),
    ModifyIndex: instanceFingerprint(instance),
  });
  if (isLeftOut === true) return [shown(excludedInstanceCheck(instance))];
  // Show the local checks only if they agree with the catalogue. They can disagree during flap
  // damping, or just before the catalogue is updated.
  const worst =
    ownChecks.length === 0
      ? undefined
      : worstState([...ownChecks, ...memberChecks].map(({ state }) => state));
  const isExplained = worst === instance.check || (worst && instance.drainReason !== undefined);
  const findings = (isExplained ? ownChecks : [summary(instance)]).map((finding) =>
    lastResort === undefined ? finding : asLastResort(finding, lastResort),
  );
  return [...findings, ...instanceDrain(instance.id, instance.ownDrainReason)].map(shown);
}

/** The local member with its checks and instances. */
export interface LocalNode {
  readonly member: ClusterMember;
  readonly memberChecks: readonly OwnCheck[];
  readonly instances: readonly LocalService[];
}

/** The checks that an agent runs itself, and its drains. */
export function agentChecks({
  member,
  memberChecks,
  instances,
}: LocalNode): readonly HealthCheck[] {
  return [
    ...[...memberChecks, ...memberDrain(member)].map((finding) =>
      healthCheck(member.name, finding),
    ),
    ...instances.flatMap((instance) =>
      [...instance.checks, ...instanceDrain(instance.id, instance.ownDrainReason)].map((finding) =>
        healthCheck(member.name, finding, instance),
      ),
    ),
  ];
}

/** A local instance with its checks. */
export interface LocalService extends InstanceFields {
  readonly checks: readonly CheckStatus[];
  readonly ownDrainReason: string | undefined;
}

/** Summarises an instance's health as one check, which is all that remote members know. */
export function summary(instance: Instance): CheckStatus {
  return {
    id: `service:${instance.id}`,
    name: `Service '${instance.service}' check`,
    state: instance.state === "critical" ? "critical" : instance.check,
    output: `${instanceAddress(instance)} is ${shownState(instance)}`,
  };
}

function excludedInstanceCheck(instance: Instance): CheckStatus {
  const output = `${instanceAddress(instance)} is excluded: ${describeDoubt(instance)}`;
  return { ...summary(instance), state: "critical", output };
}

function nodeChecks(
  { member, memberChecks = [] }: Pick<NodeHealth, "member" | "memberChecks">,
  lastResort: LastResort | undefined,
): readonly HealthCheck[] {
  const serfHealth: CheckStatus = {
    id: "serfHealth",
    name: "Serf Health Status",
    ...(member.status === "alive"
      ? { state: "passing", output: "Agent alive and reachable" }
      : { state: "critical", output: "Agent not live or unreachable" }),
  };
  const findings = [serfHealth, ...memberChecks].map((finding) =>
    lastResort === undefined ? finding : asLastResort(finding, lastResort),
  );
  return [...findings, ...memberDrain(member)].map((finding) => healthCheck(member.name, finding));
}

function asLastResort(finding: CheckStatus, lastResort: LastResort): CheckStatus {
  if (finding.state !== "critical") return finding;
  const why = `Last resort: no instance is usable, so ${lastResortText(lastResort)}.`;
  return { ...finding, state: "warning", output: `${why} ${finding.output ?? ""}`.trim() };
}

function memberDrain({ tags }: ClusterMember): readonly CheckStatus[] {
  return maintenance(
    { id: MAINTENANCE_IDS.node, name: "Node Maintenance Mode" },
    drainReason(tags),
  );
}

function instanceDrain(id: string, reason: string | undefined): readonly CheckStatus[] {
  return maintenance(
    { id: MAINTENANCE_IDS.service + id, name: "Service Maintenance Mode" },
    reason,
  );
}

function maintenance(
  check: Pick<CheckStatus, "id" | "name">,
  reason: string | undefined,
): readonly CheckStatus[] {
  if (reason === undefined) return [];
  return [{ ...check, state: "critical", kind: "maintenance", notes: reason }];
}

function healthCheck(node: string, finding: CheckStatus, instance?: InstanceFields): HealthCheck {
  return {
    Node: node,
    CheckID: finding.id,
    Name: finding.name,
    Status: finding.state,
    Notes: finding.notes ?? "",
    Output: finding.output ?? "",
    ServiceID: instance?.id ?? "",
    ServiceName: instance?.service ?? "",
    ServiceTags: instance?.serviceTags ?? [],
    Type: finding.kind ?? "",
    Definition: {},
  };
}
