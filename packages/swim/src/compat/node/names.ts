/** The deprecated names of `@x/swim/node`. */
export {
  /** @deprecated Use `startSwim`, which does this for its member. */
  EventBuffer,
} from "../../node/driver/event-buffer.ts";
export {
  /** @deprecated Use `startSwim`, which does this for its member. */
  NodeDriver,
  /** @deprecated Use `startSwim`, which does this for its member. */
  type DriverListener,
} from "../../node/driver/node-driver.ts";
export {
  /** @deprecated Use `startSwim`, which does this for its member. */
  PendingCalls,
} from "../../node/driver/pending-calls.ts";
export {
  /** @deprecated Use `startSwim`, which does this for its member. */
  malformedIpv4Advice,
  /** @deprecated Use `lookup` of `node:dns`. */
  lookupHost,
} from "../../node/lookup/host-lookup.ts";
export {
  /** @deprecated Use `startSwim`, which does this for its member. */
  nodeAead,
  /** @deprecated Use `startSwim`, which does this for its member. */
  prepareAead,
} from "../../node/runtime/aes-gcm.ts";
export {
  /** @deprecated Use `startSwim`, which does this for its member. */
  advertisedAddress,
  /** @deprecated Use `startSwim`, which does this for its member. */
  whereFound,
  /** @deprecated Use `startSwim`, which does this for its member. */
  type AdvertisedAddressOptions,
  /** @deprecated Use `startSwim`, which does this for its member. */
  type WhereFound,
} from "../../node/addresses/advertised-address.ts";
export {
  /** @deprecated Use `TextDecoder`. */
  decodeText,
  /** @deprecated Use `TextDecoder`. */
  type DecodedText,
} from "../../node/runtime/decode-text.ts";
export {
  /** @deprecated Use `randomFillSync` of `node:crypto`. */
  fillRandom,
} from "../../node/runtime/random-pool.ts";
export {
  /** @deprecated Use `node:net` and `URL`. */
  isMalformedIpv4,
} from "../../address.ts";
export {
  /** @deprecated Use `setTimeout`, which waits up to 24 days. */
  longDelay,
  /** @deprecated Use `setTimeout`, which waits up to 24 days. */
  startLongTimer,
  /** @deprecated Use `setTimeout`, which waits up to 24 days. */
  type LongTimer,
  /** @deprecated Use `setTimeout`, which waits up to 24 days. */
  type LongTimerOptions,
} from "../../node/runtime/long-timer.ts";
export {
  /** @deprecated Use `startSwim`, which does this for its member. */
  parseBindAddress,
  /** @deprecated Use `startSwim`, which does this for its member. */
  type BindAddress,
} from "../../node/addresses/bind-address.ts";
export {
  /** @deprecated Use `startSwim`, which does this for its member. */
  resolveJoinAddress,
  /** @deprecated Use `startSwim`, which does this for its member. */
  type ResolveOptions,
} from "../../node/lookup/resolve-join-address.ts";
export type {
  /** @deprecated Use `NetworkInterfaceInfo` of `node:os`. */
  InterfaceAddress,
} from "../../node/addresses/private-address.ts";
