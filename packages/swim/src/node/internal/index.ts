/**
 * `@x/swim/internal`: what our own packages share with this one. Any version may change it.
 *
 * @internal
 * @packageDocumentation
 */

// Driving a core.
export { systemClock } from "../runtime/clock.ts";
export { isCoreFault } from "../driver/core-fault.ts";
export { PauseRecovery } from "../driver/pause-recovery.ts";
export { errorCode, isError, messageOf } from "../runtime/thrown.ts";

// Logging.
export { logOptionAliases, MemberLog, transportReportText } from "../member-log.ts";
export {
  guardedWriter,
  isLogger,
  loggerOf,
  logOptionWriter,
  type LogWriter,
} from "../runtime/logger.ts";

// Finding a cluster.
export { groupedTargets, type ListedJoin } from "../joining/listed-join.ts";
export { addressOutcomes, unresolvedOutcome } from "../joining/address-outcome.ts";
export { ClusterWait } from "../joining/cluster-wait.ts";
export { configuredAddresses } from "../addresses/idle-addresses.ts";
export { repeatJoin, type AttemptStep } from "../joining/join-attempts.ts";
export { joinResolver } from "../lookup/join-resolver.ts";
export {
  type FirstAttempts,
  JoinSearch,
  type JoinList,
  type SearchingMember,
} from "../joining/join-search.ts";
export {
  checkRetryJoin,
  hasRetryJoin,
  retryJoinKinds,
  startRetryJoin,
} from "../joining/retry-join.ts";
export { swimOptionNames } from "../../option-defaults.ts";
export { ipv4First, lookupHost, malformedIpv4Advice } from "../lookup/host-lookup.ts";
export { readResolverFile, searchedNames } from "../lookup/resolver-file.ts";
export { lookupSrv } from "../lookup/srv-lookup.ts";

// Servers that answer only senders nearby.
export { AttachedNetworks } from "../addresses/attached-networks.ts";

// Running another kind of member in a thread.
export { MemberThread, type ThreadOptions } from "../thread/member-thread.ts";
export { serveProgram } from "../thread/serve-program.ts";
export { refuseInThread, runInThread, warnOfFailedThread } from "../thread/thread-run.ts";

// Addresses, timers and ciphers of a driver.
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
