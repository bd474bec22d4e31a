/**
 * SWIM membership on real sockets: UDP and TCP on one port, IPv4 and IPv6.
 *
 * Most programs need only `startSwim`. Read `start-swim.ts` and `running-swim.ts`, then `node-driver.ts`,
 * `transport.ts` and `socket-transport.ts`, which work with any protocol core.
 *
 * @packageDocumentation
 */

// A member.
export { startSwim, type StartSwimOptions } from "./start-swim.ts";
export { RunningSwim, type Cancellable, type Target, type Timed } from "./running-swim.ts";
export type { Overflow, SubscribeOptions } from "./driver/event-buffer.ts";
export type { LoopDelay } from "./driver/loop-delay.ts";
export type { Clock } from "./runtime/clock.ts";
export { endpointText } from "../address.ts";

// Finding a cluster.
export type { FindAddresses, RetryJoinOptions } from "./joining/retry-join.ts";
export type { AddressOutcome, AddressOutcomeKind } from "./joining/address-outcome.ts";

// Carrying its traffic.
export type {
  Transport,
  TransportHandler,
  TransportReport,
  TransportSimulation,
} from "./transport/transport.ts";
export { SocketTransport, type SocketTransportOptions } from "./transport/socket-transport.ts";
export { defaultTcpStreamLimits, type TcpStreamLimits } from "./transport/tcp-streams.ts";

// These were released here, so they stay. Our own packages use the internal entries.
export {
  /** @deprecated Use `startSwim`, which does this for its member. */
  EventBuffer,
} from "./driver/event-buffer.ts";
export {
  /** @deprecated Use `startSwim`, which does this for its member. */
  NodeDriver,
  /** @deprecated Use `startSwim`, which does this for its member. */
  type DriverListener,
} from "./driver/node-driver.ts";
export {
  /** @deprecated Use `startSwim`, which does this for its member. */
  PendingCalls,
} from "./driver/pending-calls.ts";
export {
  /** @deprecated Use `startSwim`, which does this for its member. */
  malformedIpv4Advice,
  /** @deprecated Use `startSwim`, which does this for its member. */
  lookupHost,
} from "./lookup/host-lookup.ts";
export {
  /** @deprecated Use `startSwim`, which does this for its member. */
  nodeAead,
  /** @deprecated Use `startSwim`, which does this for its member. */
  prepareAead,
} from "./runtime/aes-gcm.ts";
export {
  /** @deprecated Use `startSwim`, which does this for its member. */
  advertisedAddress,
  /** @deprecated Use `startSwim`, which does this for its member. */
  whereFound,
  /** @deprecated Use `startSwim`, which does this for its member. */
  type AdvertisedAddressOptions,
  /** @deprecated Use `startSwim`, which does this for its member. */
  type WhereFound,
} from "./addresses/advertised-address.ts";
export {
  /** @deprecated Use `TextDecoder`. */
  decodeText,
  /** @deprecated Use `TextDecoder`. */
  type DecodedText,
} from "./runtime/decode-text.ts";
export {
  /** @deprecated Use `startSwim`, which does this for its member. */
  fillRandom,
} from "./runtime/random-pool.ts";
export {
  /** @deprecated Use `node:net` and `URL`. */
  isMalformedIpv4,
} from "../address.ts";
export {
  /** @deprecated Use `startSwim`, which does this for its member. */
  longDelay,
  /** @deprecated Use `startSwim`, which does this for its member. */
  startLongTimer,
  /** @deprecated Use `startSwim`, which does this for its member. */
  type LongTimer,
  /** @deprecated Use `startSwim`, which does this for its member. */
  type LongTimerOptions,
} from "./runtime/long-timer.ts";
export {
  /** @deprecated Use `startSwim`, which does this for its member. */
  parseBindAddress,
  /** @deprecated Use `startSwim`, which does this for its member. */
  type BindAddress,
} from "./addresses/bind-address.ts";
export {
  /** @deprecated Use `startSwim`, which does this for its member. */
  resolveJoinAddress,
  /** @deprecated Use `startSwim`, which does this for its member. */
  type ResolveOptions,
} from "./lookup/resolve-join-address.ts";
export type {
  /** @deprecated Use `startSwim`, which does this for its member. */
  InterfaceAddress,
} from "./addresses/private-address.ts";
