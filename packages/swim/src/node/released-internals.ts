/**
 * What only our own packages need, but a release has exported from `@x/swim/node`. It stays there, so
 * that no program breaks. Do not add to it: new names of this kind belong in `@x/swim/internal`.
 */
export {
  advertisedAddress,
  whereFound,
  type AdvertisedAddressOptions,
  type WhereFound,
} from "./advertised-address.ts";
export { nodeAead, prepareAead } from "./aes-gcm.ts";
export { isMalformedIpv4 } from "../address.ts";
export { parseBindAddress, type BindAddress } from "./bind-address.ts";
export { decodeText, type DecodedText } from "./decode-text.ts";
export { EventBuffer } from "./event-buffer.ts";
export { lookupHost, malformedIpv4Advice } from "./host-lookup.ts";
export { longDelay, startLongTimer, type LongTimer, type LongTimerOptions } from "./long-timer.ts";
export { NodeDriver, type DriverListener } from "./node-driver.ts";
export { PendingCalls } from "./pending-calls.ts";
export type { InterfaceAddress } from "./private-address.ts";
export { fillRandom } from "./random-pool.ts";
export { resolveJoinAddress, type ResolveOptions } from "./resolve-join-address.ts";
