/**
 * `@x/serf/services/internal`: the code that connects `@x/services` to a running member, shared
 * with this project's other packages. This API is unstable.
 *
 * @internal
 * @packageDocumentation
 */
export { TagAnnouncer } from "./tag-announcer.ts";
export { checkFollowOptions } from "./follow-services.ts";
export { agentLists, type ServiceList, STOP_REASON } from "./service-list.ts";
export { documentSourceOf, MemberNewsFeed } from "./member-update-feed.ts";
export { spareSockets } from "./spare-sockets.ts";
