/**
 * Lists members, or the instances of a service, for Prometheus' HTTP service discovery.
 *
 * Source: https://prometheus.io/docs/prometheus/latest/http_sd/
 */
import { joinHostPort, sortedKeys } from "@x/agent/flags";
import { readPort } from "@x/serf/services";
import type { ClusterMember, TrustedList } from "../agent/gateway-agent.ts";
import { filterMembers } from "../agent/member-filter.ts";
import { aliveOrLastResort, instancesOnAlive } from "../agent/service-lists.ts";

/** The port of Prometheus' node exporter, which most machines run. */
export const NODE_EXPORTER_PORT = 9100;

/** One member, with the labels that Prometheus can use for relabelling. */
export interface TargetGroup {
  readonly targets: readonly [string];
  readonly labels: Readonly<Record<string, string>>;
}

/** Which targets are wanted. */
export interface TargetChoice {
  /** `undefined` = all alive members. */
  readonly service: string | undefined;
  /** Tag → RE2 expression. */
  readonly tags: Readonly<Record<string, string>>;
  /** The port of members without `portTag`. */
  readonly port: number | undefined;
  /** The tag that contains the port; empty = none. */
  readonly portTag: string;
}

/**
 * The targets that have a port.
 *
 * @throws {RpcError} `remote`, with the error in an expression.
 */
export function prometheusTargets(list: TrustedList, choice: TargetChoice): readonly TargetGroup[] {
  const { service, tags } = choice;
  if (service === undefined) {
    return aliveOrLastResort(list, (members) =>
      filterMembers(members, { tags }).flatMap((member) =>
        targetGroup(member, portOf(member, choice, NODE_EXPORTER_PORT), {}),
      ),
    );
  }
  const instances = instancesOnAlive(list, service);
  const members = instances.map(({ member }) => member);
  const matching = new Set(filterMembers(members, { tags }));
  return instances
    .filter(({ member }) => matching.has(member))
    .flatMap((instance) =>
      targetGroup(instance.member, portOf(instance.member, choice, instance.port), {
        __meta_serf_service: instance.service,
        __meta_serf_service_state: instance.state,
      }),
    );
}

/** With a tag for the port, members without this tag are left out, unless `port` says more. */
function portOf(
  { tags }: ClusterMember,
  { port, portTag }: TargetChoice,
  usualPort: number | undefined,
): number | undefined {
  if (portTag === "") return port ?? usualPort;
  return Object.hasOwn(tags, portTag) ? readPort(tags[portTag] ?? "") : port;
}

function targetGroup(
  member: ClusterMember,
  port: number | undefined,
  moreLabels: Readonly<Record<string, string>>,
): readonly TargetGroup[] {
  if (port === undefined) return [];
  const tags = Object.entries(sortedKeys(member.tags)).map(([key, value]): [string, string] => [
    `__meta_serf_tag_${key.replaceAll(/[^a-zA-Z0-9_]/g, "_")}`,
    value,
  ]);
  const labels = { __meta_serf_node: member.name, ...moreLabels, ...Object.fromEntries(tags) };
  return [{ targets: [joinHostPort(member.address, port)], labels }];
}
