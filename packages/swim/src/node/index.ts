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
export type { LoopDelay } from "./driver/event-loop-delay.ts";
export type { Clock } from "./runtime/clock.ts";
export type { Logger } from "./runtime/logger.ts";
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

export * from "../compat/node/names.ts";
