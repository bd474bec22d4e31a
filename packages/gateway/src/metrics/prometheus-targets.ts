/**
 * Lists members, or the instances of a service, for Prometheus' HTTP service discovery.
 *
 * Source: https://prometheus.io/docs/prometheus/latest/http_sd/
 */
import { joinHostPort } from "@x/agent/formats";
import { sortedKeys } from "@x/agent/formats/internal";
import { readPort, exhaustiveFields } from "@x/services/internal";
import type { ClusterCatalogue, ClusterMember } from "../agent/cluster-agent.ts";
import { filterMembers } from "../agent/member-filter.ts";
import { asServed, type ClusterInstance, lastResortMembers } from "../agent/last-resort-view.ts";

/** The port of Prometheus' node exporter, which most machines run. */
export const NODE_EXPORTER_PORT = 9100;

/** One member, with the labels that Prometheus can use for relabelling. */
export interface TargetGroup {
  readonly targets: readonly [string];
  readonly labels: Readonly<Record<string, string>>;
}

/** The criteria for selecting targets. */
export interface TargetChoice {
  /** The service to list, or `undefined` to list all live members. */
  readonly service: string | undefined;
  /** Tag → RE2 expression. */
  readonly tags: Readonly<Record<string, string>>;
  /** The port of members without `portTag`. */
  readonly port: number | undefined;
  /** The tag that contains the port; empty = none. */
  readonly portTag: string;
}

/** Lists the targets that have a port. @throws {RpcError} `remote` for an invalid expression. */
export function prometheusTargets(
  catalogue: ClusterCatalogue,
  choice: TargetChoice,
): readonly TargetGroup[] {
  const { service: name, tags } = choice;
  if (name === undefined) {
    const targetsOf = (members: readonly ClusterMember[]): readonly TargetGroup[] =>
      filterMembers(members, { tags }).flatMap((member) => {
        const port = portOf(member, choice, NODE_EXPORTER_PORT);
        return targetGroup(member, { host: member.address, port }, {});
      });
    const alive = targetsOf(catalogue.members().filter(({ status }) => status === "alive"));
    return alive.length > 0 ? alive : targetsOf(lastResortMembers(catalogue));
  }
  const service = catalogue.service(name);
  const serving = new Set(service?.serving);
  const instances = (service?.instances ?? []).filter(
    (instance) => instance.member.status === "alive" || serving.has(instance),
  );
  const members = instances.map(({ member }) => member);
  const matching = new Set(filterMembers(members, { tags }));
  return instances
    .filter(({ member }) => matching.has(member))
    .flatMap((instance) => {
      const { member, host, port } = instance;
      const lastResort = serving.has(instance) ? service?.lastResort : undefined;
      const labels = {
        __meta_serf_service: service?.name ?? name,
        // A partitioned agent reports the last announced state instead of `failed`.
        ...instanceLabels(catalogue.isAlone ? asServed(instance) : instance),
        ...(lastResort !== undefined && { __meta_serf_service_last_resort: lastResort }),
      };
      return targetGroup(member, { host, port: portOf(member, choice, port) }, labels);
    });
}

/** As with Consul, the tag list starts and ends with a comma, so a regex can match `,TAG,`. */
function instanceLabels(instance: ClusterInstance): Readonly<Record<string, string>> {
  const { state, id, weight, serviceTags, meta } = instance;
  return {
    __meta_serf_service_state: state,
    ...exhaustiveFields({
      service: {},
      id: { __meta_serf_service_id: id },
      ownAddress: {},
      port: {},
      weight: { __meta_serf_service_weight: String(weight) },
      serviceTags: {
        ...(serviceTags.length > 0 && { __meta_serf_service_tags: `,${serviceTags.join()},` }),
      },
      meta: labelsOf("__meta_serf_service_meta_", meta),
      taggedAddresses: {},
      warningWeight: {},
      enablesTagOverride: {},
      failOpen: {},
    }),
  };
}

/** If `portTag` is set, a member without that tag uses `port`, or is omitted if `port` is unset. */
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
  { host, port }: Pick<ClusterInstance, "host" | "port">,
  moreLabels: Readonly<Record<string, string>>,
): readonly TargetGroup[] {
  if (port === undefined) return [];
  const tags = labelsOf("__meta_serf_tag_", member.tags);
  const labels = { __meta_serf_node: member.name, ...moreLabels, ...tags };
  return [{ targets: [joinHostPort(host, port)], labels }];
}

function labelsOf(
  prefix: string,
  texts: Readonly<Record<string, string>>,
): Readonly<Record<string, string>> {
  return Object.fromEntries(
    Object.entries(sortedKeys(texts)).map(([key, value]) => [
      prefix + key.replaceAll(/[^a-zA-Z0-9_]/g, "_"),
      value,
    ]),
  );
}
