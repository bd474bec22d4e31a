/** The findings of `serf doctor` and the dashboard, as plain data. */
import type { LastResort } from "@x/serf/services";

/** The kind of problem. Programs may depend on it; later versions may add kinds. */
export type FindingKind =
  | "udp-blocked"
  | "tcp-blocked"
  | "not-heard"
  | "cannot-reach"
  | "large-packets-lost"
  | "unreachable-address"
  | "private-address"
  | "duplicate-name"
  | "other-key"
  | "unsaved-keys"
  | "other-label"
  | "other-protocol"
  | "slow"
  | "several-active"
  | "old-drain"
  | "missing-document"
  | "not-responding"
  | "split"
  | "merged"
  | "file-not-writable"
  | "damaged-file"
  | "broken-definition"
  | "failed-reload"
  | "clock-jump"
  | "certificate"
  | "system-limit";

/**
 * A problem found by the diagnostics. Its texts are single lines, in which text from other members
 * is escaped.
 */
export interface Finding {
  readonly kind: FindingKind;
  /** The affected member, or an address if it is not a member. */
  readonly member: string;
  /**
   * The affected service on that member, if any. If several are affected, this is the first that
   * failed.
   */
  readonly service?: string;
  /** The problem in one sentence. */
  readonly problem: string;
  /** The observation that shows it. */
  readonly evidence: string;
  /** Set if the evidence has text from the agent's log, which not every reader may see. */
  readonly quotesLog?: true;
  /**
   * The command that fixes it or finds the cause. A comment after the command says where to run it.
   */
  readonly fix: string;
}

/** How many instances of a service get traffic. */
export interface ServiceCount {
  readonly name: string;
  readonly usable: number;
  /** Excludes the instances of members that have left. */
  readonly total: number;
  readonly last_resort?: LastResort;
}

/** The result of running the diagnostics. */
export interface Diagnosis {
  /** One for each cause, the most likely first. */
  readonly findings: readonly Finding[];
  readonly memberCount: number;
  readonly services?: readonly ServiceCount[];
  /**
   * One sentence for each check that could not be run. If there are no findings, these are the only
   * open questions.
   */
  readonly unchecked?: readonly string[];
}
