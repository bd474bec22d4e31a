/**
 * Derives services and their instances from member data, using the logic in `@x/services`. This
 * entry point does not depend on Node.js, so it also runs in a browser.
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
