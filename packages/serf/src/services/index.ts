/**
 * Reads and writes the tags that announce services and drain them. It imports nothing, so it also
 * runs in a browser.
 *
 * @packageDocumentation
 */
export { INSTANCE_STATES, instancesOf, isDrained, servicesOf } from "./service-instances.ts";
export type { InstanceState, Service, ServiceInstance, TaggedMember } from "./service-instances.ts";
export {
  DEFAULT_DRAIN_REASON,
  drainReason,
  drainTagName,
  endDrain,
  isDrainTag,
  isSameService,
  isServiceName,
  readPort,
  readServiceTag,
  serviceTagName,
  serviceTags,
  startDrain,
} from "./service-tags.ts";
export type { AnnouncedService, CheckState, TagChange } from "./service-tags.ts";
