/**
 * `@x/swim/internal`: exports for the other packages in this repository. They may change in any
 * release.
 *
 * @internal
 * @packageDocumentation
 */

// Driving a core.
export { systemClock } from "../runtime/clock.ts";
export { guardedCallback, guardedSwimHooks, throwLater } from "../runtime/guarded-callback.ts";
export { parseStartNumbers } from "../start-numbers.ts";
export { isCoreError } from "../driver/core-error.ts";
export { PauseRecovery } from "../driver/pause-recovery.ts";
export { errorCode, isError, messageOf } from "../runtime/error-inspection.ts";

// Logging.
export { logOptionAliases, MemberLog, transportReportText } from "../member-log.ts";
export {
  guardedWriter,
  isLogger,
  loggerOf,
  logOptionWriter,
  type LogWriter,
} from "../runtime/logger.ts";

// Joining a cluster.
export { joinSeeds } from "../joining/join-seeds.ts";
export type { SeedListInfo } from "../joining/seed-groups.ts";
export { addressOutcomes, unresolvedOutcome } from "../joining/address-outcome.ts";
export type { LookUp } from "../joining/attempt-lookups.ts";
export { otherSeeds } from "../joining/other-seeds.ts";
export { ReadinessGate } from "../joining/readiness-gate.ts";
export { configuredAddresses } from "../addresses/configured-addresses.ts";
export { joinWithBackoff, type AttemptStep } from "../joining/join-backoff.ts";
export { joinResolver } from "../lookup/join-resolver.ts";
export {
  type InitialJoinAttempts,
  SeedPoller,
  type SeedList,
  type SearchingMember,
} from "../joining/seed-poller.ts";
export {
  checkRetryJoin,
  hasRetryJoin,
  retryJoinKinds,
  startRetryJoin,
} from "../joining/retry-join.ts";
export { swimOptionNames } from "../../option-defaults.ts";
export { ipv4First, lookupHost, malformedIpv4Advice } from "../lookup/host-lookup.ts";
export { readResolverFile, searchedNames } from "../lookup/resolv-conf.ts";
export { lookupSrv } from "../lookup/srv-lookup.ts";

// Restricting a server to clients on directly attached subnets.
export { AttachedNetworks } from "../addresses/attached-networks.ts";

// Sending datagrams.
export { createUdpSocket } from "../transport/create-udp-socket.ts";

// Running a member in a worker thread.
export { MemberThread, type ThreadOptions } from "../thread/member-thread.ts";
export { serveParentThread } from "../thread/serve-parent-thread.ts";
export {
  rejectMainThreadOptions,
  runInThread,
  warnOfFailedThread,
} from "../thread/run-in-thread.ts";

// Address, timer and encryption support for drivers.
export { isMalformedIpv4 } from "../../address.ts";
export { advertisedAddress, whereFound } from "../addresses/advertised-address.ts";
export { parseBindAddress } from "../addresses/bind-address.ts";
export { EventBuffer } from "../driver/event-buffer.ts";
export { NodeDriver } from "../driver/node-driver.ts";
export { PendingCalls } from "../driver/pending-calls.ts";
export { resolveJoinAddress } from "../lookup/resolve-join-address.ts";
export { nodeAead, prepareAead } from "../runtime/aes-gcm.ts";
export { type DecodedText, decodeText } from "../runtime/decode-text.ts";
export { longDelay, type LongTimer, startLongTimer } from "../runtime/long-timer.ts";
export { onResolved } from "../runtime/on-resolved.ts";
export { fillRandom } from "../runtime/random-pool.ts";
