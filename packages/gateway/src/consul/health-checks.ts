/**
 * The states of members and instances as Consul's checks.
 *
 * Tools give an instance traffic unless one of its checks, or of its node's, is critical. These checks
 * lead them to the catalogue's decision: an instance has a critical one exactly if it gets no traffic.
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
   * Traefik reads the addresses again only if the list of checks is another one. So this changes with
   * the instance. Unlike Consul's, it does not grow.
   */
  readonly ModifyIndex?: number;
}

/** An instance, with what its checks depend on. */
export interface InstanceHealth {
  readonly member: ClusterMember;
  readonly instance: Instance<ClusterMember>;
  /** Set if the instance gets traffic although it is not usable. */
  readonly lastResort: LastResort | undefined;
  /** It is usable, but doubtful, and others get its traffic. */
  readonly isLeftOut?: boolean;
  /** Empty unless it is on the own agent. */
  readonly ownChecks: readonly OwnCheck[];
  /** The checks of its member itself. Only the own agent's are known. */
  readonly memberChecks?: readonly OwnCheck[];
}

/** A member with all its instances. */
export interface NodeHealth extends Pick<InstanceHealth, "memberChecks"> {
  readonly member: ClusterMember;
  readonly instances: readonly InstanceHealth[];
}

/** A check, apart from what it belongs to. */
type CheckStatus = Pick<OwnCheck, "id" | "name" | "state"> &
  Partial<Pick<OwnCheck, "notes" | "output">> & { readonly kind?: string };

/** The ids of the checks that stand for drains. That of an instance has its id at the end. */
export const MAINTENANCE_IDS = {
  node: "_node_maintenance",
  service: "_service_maintenance:",
} as const;

/** The checks of one instance's node, and its own. */
export function entryChecks(judged: InstanceHealth): readonly HealthCheck[] {
  return [...nodeChecks(judged, judged.lastResort), ...instanceChecks(judged)];
}

/** The checks of a node, and those of all its instances. */
export function allChecksOn(node: NodeHealth): readonly HealthCheck[] {
  const { member, memberChecks = [], instances } = node;
  const isFailing =
    member.status !== "alive" || memberChecks.some(({ state }) => state === "critical");
  const lastResort = isFailing ? instances.find((each) => each.lastResort)?.lastResort : undefined;
  const checksOf = (judged: InstanceHealth): readonly HealthCheck[] => {
    if (lastResort === undefined || judged.lastResort !== undefined) return instanceChecks(judged);
    // The node's check only warns, for the sake of another instance. So this one needs its own.
    const instance = { ...judged.instance, check: "critical" } as const;
    return instanceChecks({ ...judged, instance, ownChecks: [] });
  };
  return [...nodeChecks(node, lastResort), ...instances.flatMap(checksOf)];
}

/** The checks of an instance, without those of its node. */
export function instanceChecks(judged: InstanceHealth): readonly HealthCheck[] {
  const { instance, lastResort, ownChecks, memberChecks = [], isLeftOut } = judged;
  const shown = (finding: CheckStatus): HealthCheck => ({
    ...healthCheck(instance.member.name, finding, instance),
    ModifyIndex: instanceFingerprint(instance),
  });
  if (isLeftOut === true) return [shown(excludedInstanceCheck(instance))];
  // They tell too little if the instance is held, and they may be a moment ahead of the catalogue.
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

/** The own member, as its agent knows it. */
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

/** An instance of the own member, as its agent knows it. */
export interface LocalService extends InstanceFields {
  readonly checks: readonly CheckStatus[];
  readonly ownDrainReason: string | undefined;
}

/** The one check that stands for all checks of an instance. Other members know no more. */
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
