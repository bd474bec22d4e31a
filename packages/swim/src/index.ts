/**
 * Who is alive: SWIM membership with Lifeguard, as pure state machines. To run a member on real
 * sockets, use `startSwim` of `@x/swim/node`.
 *
 * Read `core/protocol-core.ts` (the interface of a core), `swim-options.ts` (its settings), `swim.ts`
 * (the core), then `claims/override-rules.ts` (which claim wins) and `detector/probe.ts` (how failures
 * are found).
 *
 * @packageDocumentation
 */

// Members, and what happens to them.
export type { Member, MemberState, ProtocolVersions } from "./member.ts";
export type { SwimEvent } from "./swim-event.ts";
export { payloadText, type Payload } from "./core/argument-validation.ts";
export type { Endpoint } from "./core/protocol-core.ts";

// Settings and keys.
export type { SwimOptions, SwimOptionsInput, SwimProfile } from "./swim-options.ts";
export { resolveSwimOptions, type ResolvedSwimOptions } from "./option-defaults.ts";
export { Keyring, KeyringError, type KeyringErrorCode } from "./keyring.ts";

// Errors, and facts for a log.
export type { SwimQuantity, TrafficQuantity } from "./core/metrics.ts";
export { SwimError, type SeedFailure, type SwimErrorCode } from "./errors.ts";
export {
  swimReportLevel,
  type ClaimRefusal,
  type ExchangeFailureCode,
  type ReportLevel,
  type SwimReport,
} from "./swim-report.ts";
export { swimReportText } from "./report-text.ts";

// A layer above.
export type { NewsVerdict, SwimDelegate } from "./swim-delegate.ts";

// The core alone, for a driver or a transport of your own.
export { Swim } from "./swim.ts";
export type { SwimEnvironment } from "./core-context.ts";
export type { Directive } from "./core/directive.ts";
export type {
  Datagram,
  DatagramFailure,
  ProtocolCore,
  StreamEvent,
  StreamFailure,
  StreamId,
} from "./core/protocol-core.ts";
export type { JoinFailure, JoinOutcome, JoinTarget } from "./exchange/join.ts";
export type { PingOutcome, Recipient } from "./calls/direct-messages.ts";

export * from "./compat/names.ts";
