/** The requests that read the cluster. Each of them can wait for a change. */
import type { CatalogueChange } from "@x/serf/services";
import type { ClusterCatalogue } from "../agent/gateway-agent.ts";
import { HttpProblem } from "../http/problem.ts";
import { CatalogueReading, nearestFirst } from "./catalogue-reading.ts";
import { catalogServiceJson, nodeJson, serviceJson, servicesJson } from "./consul-json.ts";
import type { ConsulCall, ConsulRoute } from "./consul-route.ts";
import { allChecksOn, entryChecks, instanceChecks } from "./health-checks.ts";
import { readSelection } from "./parameters.ts";

/** The part of the catalogue that an answer is made of. */
interface Scope {
  readonly hasChanged: (change: CatalogueChange) => boolean;
  /** Whether it has an instance of the own member. */
  readonly hasOwnInstance: () => boolean;
}

type ScopeOf = (catalogue: ClusterCatalogue, name: string) => Scope;

const oneService: ScopeOf = (catalogue, name) => ({
  hasChanged: ({ services }) => services.has(name.toLowerCase()),
  hasOwnInstance: () =>
    catalogue.service(name)?.instances.some(({ member }) => member.name === catalogue.self) ===
    true,
});

/** The last resort of a node's service also changes with other members. */
const oneNode: ScopeOf = (catalogue, name) => ({
  hasChanged: ({ members, services }) =>
    members.has(name) ||
    catalogue.instancesOn(name).some(({ service }) => services.has(service.toLowerCase())),
  hasOwnInstance: () => name === catalogue.self,
});

const everything: ScopeOf = (catalogue) => ({
  hasChanged: () => true,
  hasOwnInstance: () => catalogue.instancesOn(catalogue.self).length > 0,
});

/** `Node` is the name of the item's node, or the node. */
type ListItem = { readonly Node: string | { readonly Node: string } };

interface Read {
  readonly path: string;
  readonly scope: ScopeOf;
  /** A list is ordered by `near`. */
  readonly json: (
    reading: CatalogueReading,
    call: Pick<ConsulCall, "name" | "datacenter">,
  ) => readonly ListItem[] | Readonly<Record<string, unknown>> | null;
}

const READS: readonly Read[] = [
  {
    path: "/v1/health/service/{name}",
    scope: oneService,
    json: (reading, { name, datacenter }) =>
      reading.instancesOf(name).map((judged) => ({
        Node: nodeJson(judged.instance.member, datacenter),
        Service: serviceJson(judged.instance),
        Checks: entryChecks(judged),
      })),
  },
  {
    path: "/v1/health/checks/{name}",
    scope: oneService,
    json: (reading, { name }) => reading.instancesOf(name).flatMap(instanceChecks),
  },
  {
    path: "/v1/health/node/{name}",
    scope: oneNode,
    json(reading, { name }) {
      const node = reading.node(name);
      return node === undefined ? [] : allChecksOn(node, reading.instancesOn(node));
    },
  },
  {
    path: "/v1/health/state/{name}",
    scope: everything,
    json: (reading, { name }) =>
      reading
        .nodes()
        .flatMap((node) => allChecksOn(node, reading.instancesOn(node)))
        .filter(({ Status }) => name === "any" || Status === name),
  },
  { path: "/v1/catalog/services", scope: everything, json: (reading) => reading.serviceTags() },
  {
    path: "/v1/catalog/service/{name}",
    scope: oneService,
    json: (reading, { name, datacenter }) =>
      reading.instancesOf(name).map(({ instance }) => catalogServiceJson(instance, datacenter)),
  },
  {
    path: "/v1/catalog/nodes",
    scope: everything,
    json: (reading, { datacenter }) => reading.nodes().map((node) => nodeJson(node, datacenter)),
  },
  {
    path: "/v1/catalog/node/{name}",
    scope: oneNode,
    json(reading, { name, datacenter }) {
      const node = reading.node(name);
      if (node === undefined) return null;
      const instances = reading.instancesOn(node).map(({ instance }) => instance);
      return { Node: nodeJson(node, datacenter), Services: servicesJson(instances) };
    },
  },
];

function readRoute({ path, scope: scopeOf, json }: Read): ConsulRoute {
  return {
    method: "get",
    path,
    async answer(call) {
      const { agent, name } = call;
      const selection = readSelection(call.query);
      const catalogue = await call.catalogue();
      const scope = scopeOf(catalogue, name);
      const near = selection.near === "_agent" ? catalogue.self : selection.near;
      return call.block({
        key: JSON.stringify([path, name, selection]),
        dependsOn: scope.hasChanged,
        async answer() {
          const needsChecks = path.startsWith("/v1/health/") && scope.hasOwnInstance();
          const ownChecks = needsChecks ? await call.ownServices.checks() : new Map();
          const value = json(new CatalogueReading({ catalogue, selection, ownChecks }), call);
          const isList = Array.isArray(value);
          return JSON.stringify(
            isList ? await nearestFirst(value, { near, nodeOf, agent }) : value,
          );
        },
      });
    },
  };
}

function nodeOf({ Node: node }: ListItem): string {
  return typeof node === "string" ? node : node.Node;
}

/** A question whose answer never changes. A client that asks with its index waits all the time. */
function constant(key: string, body: string): Parameters<ConsulCall["block"]>[0] {
  return { key, dependsOn: () => false, answer: () => Promise.resolve(body) };
}

/** The key/value store is empty for ever. Fabio and Spring Cloud look for their settings there. */
const storeRoutes = ["/v1/kv/", "/v1/kv/{name}"].flatMap((path): readonly ConsulRoute[] => [
  {
    method: "get",
    path,
    async answer({ block }) {
      const { "content-type": _, ...headers } = (await block(constant("kv", ""))).headers ?? {};
      return { status: 404, headers };
    },
  },
  { method: "put", path, answer: refuseWrite },
  { method: "delete", path, answer: refuseWrite },
]);

function refuseWrite(): never {
  const text = "Serf has no key/value store: it is always empty, and cannot be written";
  throw new HttpProblem(405, text, { headers: { allow: "GET, HEAD" } });
}

export const catalogueRoutes: readonly ConsulRoute[] = [
  ...READS.map(readRoute),
  {
    method: "get",
    path: "/v1/catalog/datacenters",
    answer: ({ block, datacenter }) => block(constant("datacenters", JSON.stringify([datacenter]))),
  },
  ...storeRoutes,
];
