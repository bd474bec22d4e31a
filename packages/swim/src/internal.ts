/**
 * `@x/swim/core/internal`: utilities shared with the other packages of this project. This API may
 * change in any release.
 *
 * @packageDocumentation
 */
export { parseJoinAddress } from "./calls/parse-join-address.ts";
export {
  type ArgumentKind,
  argumentKinds,
  checkAllOptions,
  checkArgument,
  checkOptions,
  payloadBytes,
  shownValue,
} from "./core/argument-validation.ts";
export { parseNumbers } from "./core/option-strings.ts";
export { minSuspicionMs } from "./claims/suspicion.ts";
export { ReportLimit } from "./core/report-rate-limit.ts";
export { type Timer, TimerTable } from "./core/timer-table.ts";
export { TokenBucket } from "./core/token-bucket.ts";
export { MemberRecordPool } from "./members/member-record.ts";
export { NetworkList } from "./cidr-allowlist.ts";
export { type DetectionTiming, parseSwimStrings, profileTiming } from "./option-defaults.ts";
export { JITTER_THRESHOLD_MEMBERS, clusterJitterMs } from "./core/jitter.ts";
export { LineLimit } from "./core/line-limit.ts";
export type { ReportTexts } from "./report-text.ts";
