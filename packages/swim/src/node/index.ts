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

// Driving a core.
export { NodeDriver, type DriverListener } from "./node-driver.ts";
export { isCoreFault } from "./core-fault.ts";
export type { LoopDelay } from "./loop-delay.ts";
export { EventBuffer, type Overflow, type SubscribeOptions } from "./event-buffer.ts";
export { PendingCalls } from "./pending-calls.ts";

// Carrying its traffic.
export type {
  Transport,
  TransportHandler,
  TransportReport,
  TransportSimulation,
} from "./transport.ts";
export { SocketTransport, type SocketTransportOptions } from "./socket-transport.ts";
export { defaultTcpStreamLimits, type TcpStreamLimits } from "./tcp-streams.ts";

// Addresses.
export { isMalformedIpv4, lookupHost, malformedIpv4Advice } from "./host-lookup.ts";
export { joinResolver, type JoinResolver } from "./join-resolver.ts";
export { resolveJoinAddress, type ResolveOptions } from "./resolve-join-address.ts";
export {
  advertisedAddress,
  whereFound,
  type AdvertisedAddressOptions,
  type WhereFound,
} from "./advertised-address.ts";
export type { InterfaceAddress } from "./private-address.ts";
export { parseBindAddress, type BindAddress } from "./bind-address.ts";
export { endpointText } from "./stream-failure.ts";
export {
  addressOutcomes,
  unresolvedOutcome,
  type AddressOutcome,
  type AddressOutcomeKind,
} from "./address-outcome.ts";

export { configuredAddresses } from "./idle-addresses.ts";
export { lookupSrv } from "./srv-lookup.ts";

// Finding a cluster.
export {
  retryJoinKinds,
  runRetryJoin,
  type FindAddresses,
  type RetryJoinOptions,
} from "./retry-join.ts";
export { repeatJoin, type AttemptResult } from "./join-attempts.ts";
export {
  searchForMembers,
  type JoinList,
  type SearchingMember,
  type SearchRound,
} from "./join-search.ts";

// What a core needs of the platform.
export { nodeAead, prepareAead } from "./aes-gcm.ts";
export { fillRandom } from "./random-pool.ts";

// What programs on this platform share.
export { systemClock, type Clock } from "./clock.ts";
export { decodeText, type DecodedText } from "./decode-text.ts";
export { longDelay, startLongTimer, type LongTimer, type LongTimerOptions } from "./long-timer.ts";
