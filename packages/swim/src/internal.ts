/**
 * `@x/swim/core/internal`: parts of the core, for our own packages. Any version may change it.
 *
 * @packageDocumentation
 */
export { parseJoinAddress } from "./calls/address-syntax.ts";
export {
  type ArgumentKind,
  argumentKinds,
  checkArgument,
  checkOptions,
  payloadBytes,
  shownValue,
} from "./core/arguments.ts";
export { minSuspicionMs } from "./claims/suspicion.ts";
export { ReportLimit } from "./core/report-limit.ts";
export { type Timer, TimerTable } from "./core/timer-table.ts";
export { TokenBucket } from "./core/token-bucket.ts";
export { MemberRecordPool } from "./members/member-record.ts";
export { NetworkList } from "./network-list.ts";
export { type DetectionTiming, profileTiming } from "./option-defaults.ts";
export { FEW_MEMBERS, sharedWaitMs } from "./core/shared-wait.ts";
export { LineLimit } from "./core/line-limit.ts";
export type { ReportTexts } from "./report-text.ts";
