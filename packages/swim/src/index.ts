/**
 * Who is alive: SWIM membership with Lifeguard, as pure state machines.
 *
 * Read `protocol-core.ts` (the interface of a core), `swim-options.ts` (its settings), `swim.ts` (the
 * core), then `override-rules.ts` (which claim wins) and `probe.ts` (how failures are found).
 *
 * @packageDocumentation
 */
export { parseJoinAddress, type JoinAddress } from "./calls/address-syntax.ts";
export type { SwimEnvironment } from "./core-context.ts";
export {
  argumentKinds,
  checkArgument,
  checkOptions,
  payloadBytes,
  payloadText,
  shownValue,
  type ArgumentKind,
  type Payload,
} from "./core/arguments.ts";
export type { Directive } from "./core/directive.ts";
export type { SwimQuantity, TrafficQuantity } from "./core/measure.ts";
export { InvariantError, SwimError, type SeedFailure, type SwimErrorCode } from "./errors.ts";
export type { JoinFailure, JoinOutcome, JoinTarget } from "./exchange/join.ts";
export { Keyring, KeyringError, type KeyringErrorCode } from "./keyring.ts";
export type { Member, MemberState, ProtocolVersions } from "./member.ts";
export type {
  Datagram,
  DatagramFailure,
  Endpoint,
  ProtocolCore,
  StreamEvent,
  StreamFailure,
  StreamId,
} from "./core/protocol-core.ts";
export type { PingOutcome, Recipient } from "./calls/direct-messages.ts";
export { MemberRecordPool } from "./members/member-record.ts";
export { NetworkList } from "./network-list.ts";
export { Swim } from "./swim.ts";
export type { NewsVerdict, SwimDelegate } from "./swim-delegate.ts";
export type { SwimEvent } from "./swim-event.ts";
export { resolveSwimOptions } from "./option-defaults.ts";
export type { SwimOptions, SwimOptionsInput, SwimProfile } from "./swim-options.ts";
export { ReportLimit } from "./core/report-limit.ts";
export { TimerTable, type Timer } from "./core/timer-table.ts";
export { TokenBucket } from "./core/token-bucket.ts";
export {
  swimReportLevel,
  type ClaimRefusal,
  type ExchangeFailureCode,
  type ReportLevel,
  type SwimReport,
} from "./swim-report.ts";
