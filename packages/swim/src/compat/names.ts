/** The deprecated names of `@x/swim`. */
export {
  /** @deprecated Import it from `@x/gossip-broadcast`. */
  InvariantError,
} from "../errors.ts";
export {
  /** @deprecated Only our own packages need it. Copy it from the source. */
  MemberRecordPool,
} from "../members/member-record.ts";
export {
  /** @deprecated Only our own packages need it. Copy it from the source. */
  NetworkList,
} from "../cidr-allowlist.ts";
export {
  /** @deprecated Only our own packages need it. Copy it from the source. */
  ReportLimit,
} from "../core/report-rate-limit.ts";
export {
  /** @deprecated Only our own packages need it. Copy it from the source. */
  type Timer,
  /** @deprecated Only our own packages need it. Copy it from the source. */
  TimerTable,
} from "../core/timer-table.ts";
export {
  /** @deprecated Only our own packages need it. Copy it from the source. */
  TokenBucket,
} from "../core/token-bucket.ts";
export {
  /** @deprecated Only our own packages need it. Copy it from the source. */
  argumentKinds,
  /** @deprecated Only our own packages need it. Copy it from the source. */
  checkArgument,
  /** @deprecated Only our own packages need it. Copy it from the source. */
  checkOptions,
  /** @deprecated Only our own packages need it. Copy it from the source. */
  payloadBytes,
  /** @deprecated Only our own packages need it. Copy it from the source. */
  shownValue,
  /** @deprecated Only our own packages need it. Copy it from the source. */
  type ArgumentKind,
} from "../core/argument-validation.ts";
export {
  /** @deprecated Only our own packages need it. Copy it from the source. */
  parseJoinAddress,
  /** @deprecated Only our own packages need it. Copy it from the source. */
  type JoinAddress,
} from "../calls/parse-join-address.ts";
