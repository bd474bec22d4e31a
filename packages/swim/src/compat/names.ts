/** Deprecated exports of `@x/swim`, kept for backward compatibility. */
export {
  /** @deprecated Import it from `@x/gossip-broadcast`. */
  InvariantError,
} from "../errors.ts";
export {
  /** @deprecated This is an internal helper. Copy its source if you need it. */
  MemberRecordPool,
} from "../members/member-record.ts";
export {
  /** @deprecated This is an internal helper. Copy its source if you need it. */
  NetworkList,
} from "../support/cidr-allowlist.ts";
export {
  /** @deprecated This is an internal helper. Copy its source if you need it. */
  ReportLimit,
} from "../core/report-rate-limit.ts";
export {
  /** @deprecated This is an internal helper. Copy its source if you need it. */
  type Timer,
  /** @deprecated This is an internal helper. Copy its source if you need it. */
  TimerTable,
} from "../support/timer-table.ts";
export {
  /** @deprecated This is an internal helper. Copy its source if you need it. */
  TokenBucket,
} from "../support/token-bucket.ts";
export {
  /** @deprecated This is an internal helper. Copy its source if you need it. */
  argumentKinds,
  /** @deprecated This is an internal helper. Copy its source if you need it. */
  checkArgument,
  /** @deprecated This is an internal helper. Copy its source if you need it. */
  checkOptions,
  /** @deprecated This is an internal helper. Copy its source if you need it. */
  payloadBytes,
  /** @deprecated This is an internal helper. Copy its source if you need it. */
  shownValue,
  /** @deprecated This is an internal helper. Copy its source if you need it. */
  type ArgumentKind,
} from "../support/argument-validation.ts";
export {
  /** @deprecated This is an internal helper. Copy its source if you need it. */
  parseJoinAddress,
  /** @deprecated This is an internal helper. Copy its source if you need it. */
  type JoinAddress,
} from "../calls/parse-join-address.ts";
