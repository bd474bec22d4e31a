/**
 * What only our own packages need, but a release has exported from `@x/swim`. It stays there, so that
 * no program breaks. Do not add to it: new names of this kind belong in `@x/swim/internal`.
 */
export { parseJoinAddress, type JoinAddress } from "./calls/address-syntax.ts";
export {
  argumentKinds,
  checkArgument,
  checkOptions,
  payloadBytes,
  shownValue,
  type ArgumentKind,
} from "./core/arguments.ts";
export type { SwimQuantity, TrafficQuantity } from "./core/measure.ts";
export { ReportLimit } from "./core/report-limit.ts";
export { TimerTable, type Timer } from "./core/timer-table.ts";
export { TokenBucket } from "./core/token-bucket.ts";
export { InvariantError } from "./errors.ts";
export { MemberRecordPool } from "./members/member-record.ts";
export { NetworkList } from "./network-list.ts";
