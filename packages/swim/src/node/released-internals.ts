/**
 * What only our own packages need, but a release has exported from `@x/swim/node`. It stays there, so
 * that no program breaks. Do not add to it: new names of this kind belong in `@x/swim/internal`.
 */
export {
  advertisedAddress,
  whereFound,
  type AdvertisedAddressOptions,
  type WhereFound,
} from "./addresses/advertised-address.ts";
export { nodeAead, prepareAead } from "./runtime/aes-gcm.ts";
export { isMalformedIpv4 } from "../address.ts";
export { parseBindAddress, type BindAddress } from "./addresses/bind-address.ts";
export { decodeText, type DecodedText } from "./runtime/decode-text.ts";
export { EventBuffer } from "./driver/event-buffer.ts";
export { lookupHost, malformedIpv4Advice } from "./lookup/host-lookup.ts";
export {
  longDelay,
  startLongTimer,
  type LongTimer,
  type LongTimerOptions,
} from "./runtime/long-timer.ts";
export { NodeDriver, type DriverListener } from "./driver/node-driver.ts";
export { PendingCalls } from "./driver/pending-calls.ts";
export type { InterfaceAddress } from "./addresses/private-address.ts";
export { fillRandom } from "./runtime/random-pool.ts";
export { resolveJoinAddress, type ResolveOptions } from "./lookup/resolve-join-address.ts";
