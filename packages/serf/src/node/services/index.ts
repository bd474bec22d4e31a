/**
 * The part of `@x/serf/services` that needs Node.js: a catalogue that is kept current.
 *
 * @packageDocumentation
 */
export { followServices } from "./follow-member.ts";
export type { FollowedServices, FollowServicesOptions } from "@x/services/node/internal";

// These were released here, so they stay. Our own packages use the internal entries.
export {
  /** @deprecated Use `followServices`. */
  CatalogueDriver,
} from "../compat/catalogue-driver.ts";
export {
  /** @deprecated Use `followServices`. */
  START_WAIT_MS,
  /** @deprecated Use `followServices`. */
  type ReaderOptions as CatalogueDriverOptions,
  /** @deprecated Use `followServices`. */
  followedServices,
  /** @deprecated Use `followServices`. */
  tryTcp,
} from "@x/services/node/internal";
export {
  /** @deprecated Use `followServices`. */
  MemberNewsFeed,
} from "./member-news.ts";
export {
  /** @deprecated Use `followServices`. */
  checkFollowOptions,
} from "./follow-member.ts";
export {
  /** @deprecated Import it from `@x/services/node`. */
  documentHash,
  /** @deprecated Import it from `@x/services/node`. */
  hashedDocument,
} from "@x/services/node";
