/** Deprecated exports of `@x/serf/services/node`, kept for backward compatibility. */
export {
  /** @deprecated Use `followServices`. */
  CatalogueDriver,
} from "./catalogue-driver.ts";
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
  MemberUpdateFeed as MemberNewsFeed,
} from "../../node/services/member-update-feed.ts";
export {
  /** @deprecated Use `followServices`. */
  checkFollowOptions,
} from "../../node/services/follow-services.ts";
export {
  /** @deprecated Import it from `@x/services/node`. */
  documentHash,
  /** @deprecated Import it from `@x/services/node`. */
  hashedDocument,
} from "@x/services/node";
