/**
 * Services and their instances, as a program reads them from members. The rules are in
 * `@x/services`. It needs nothing of Node.js, so it also runs in a browser.
 *
 * @packageDocumentation
 */
export {
  drainReason,
  endDrain,
  INSTANCE_STATES,
  instanceAddress,
  instancesOf,
  isDrained,
  LAST_RESORTS,
  lastResortText,
  serviceJson,
  servicesOf,
  serviceTags,
  shownState,
  startDrain,
} from "@x/services/internal";
export type {
  AnnouncedService,
  AnnouncedState,
  CatalogueChange,
  CatalogueService,
  CatalogueView,
  CheckState,
  Instance,
  InstanceFields,
  InstanceJson,
  InstanceState,
  LastResort,
  MissingDocument,
  Service,
  ServiceInstance,
  ServiceJson,
  ShownDetails,
  TagChange,
  TaggedMember,
} from "@x/services/internal";

export * from "../compat/services-names.ts";
