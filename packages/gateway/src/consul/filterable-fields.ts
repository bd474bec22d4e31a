/** The schemas that `?filter` is validated against. A test compares them with real responses. */
import type { Shape } from "./filter.ts";

const STRINGS = { "*": "text" } as const;
const NODE_FIELDS = {
  ID: "text",
  Node: "text",
  Address: "text",
  Datacenter: "text",
  TaggedAddresses: STRINGS,
} as const;
const INSTANCE = {
  ID: "text",
  Tags: ["text"],
  Address: "text",
  TaggedAddresses: { "*": { Address: "text", Port: "number" } },
  Meta: STRINGS,
  Port: "number",
  Weights: { Passing: "number", Warning: "number" },
  EnableTagOverride: "flag",
} as const;

export const nodeShape: Shape = { ...NODE_FIELDS, Meta: STRINGS };

/**
 * The schema of a service instance. It allows filtering on `Kind`, although Consul omits that field
 * from responses for non-mesh services.
 */
export const serviceShape: Shape = { ...INSTANCE, Service: "text", Kind: "text" };

export const checkShape: Shape = {
  Node: "text",
  CheckID: "text",
  Name: "text",
  Status: "text",
  Notes: "text",
  Output: "text",
  ServiceID: "text",
  ServiceName: "text",
  ServiceTags: ["text"],
  Type: "text",
};

/** The schema of an item in the `health/service` response. */
export const entryShape: Shape = { Node: nodeShape, Service: serviceShape, Checks: [checkShape] };

/**
 * The schema of an item in the `catalog/service` response. Filters on `catalog/services` use this
 * schema too.
 */
export const catalogServiceShape: Shape = {
  ...NODE_FIELDS,
  NodeMeta: STRINGS,
  ServiceKind: "text",
  ServiceName: "text",
  ...Object.fromEntries(Object.entries(INSTANCE).map(([key, shape]) => [`Service${key}`, shape])),
};
