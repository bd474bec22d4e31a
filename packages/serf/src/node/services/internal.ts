/**
 * `@x/serf/services/internal`: drivers of `@x/services`, for our own packages. Any version may change it.
 *
 * @internal
 * @packageDocumentation
 */
export type { DriverDuties } from "./catalogue-driver.ts";
export { Alarm } from "./alarm.ts";
export { TagAnnouncer } from "./tag-announcer.ts";
export { CatalogueDriver, type CatalogueDriverOptions, START_WAIT_MS } from "./catalogue-driver.ts";
export { tryTcp } from "./connection-trier.ts";
export { DocumentFetcher } from "./document-fetcher.ts";
export { checkFollowOptions } from "./follow-member.ts";
export { followedServices } from "./followed-services.ts";
export { MemberNewsFeed } from "./member-news.ts";
export { agentLists, type ServiceList, STOP_REASON } from "./service-list.ts";
