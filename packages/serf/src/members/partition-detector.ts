/**
 * Detects that a large share of the members failed together, probably because the network is split.
 *
 * Each failure is reported as always. In addition, failures are counted here. A partition is
 * reported once, when no more failures follow, and again when it has healed. It has healed when no
 * large share is missing any more, since some of the members may really be dead. Where machines come
 * and go, each newcomer takes the place of a missing member that has been forgotten.
 */
import type { Timer } from "@x/swim/core/internal";
import type { Member } from "../member.ts";
import type { SerfContext } from "../serf-context.ts";
import type { MemberEventKind } from "../serf-event.ts";

/** In a small cluster, fewer failures than this are no partition. */
const MIN_FAILED_MEMBERS = 2;
/** Two failures belong together if at most this time lies between them. */
const CORRELATION_WINDOW_MS = 30_000;
/** A partition is reported when nothing has changed for this long, … */
const QUIET_MS = 5_000;
/** … but at the latest this long after it began. */
const MAX_REPORT_DELAY_MS = 15_000;

/** Watches failures and returns. */
export class PartitionDetector {
  readonly #context: SerfContext;
  readonly #onPartitioned: (name: string) => void;
  /** Members that failed together and are still missing, with their last record. */
  readonly #missing = new Map<string, Member>();
  /** Those of them that have been reaped, oldest first. */
  readonly #reaped = new Set<string>();
  #lastFailureMs = -Infinity;
  /** The reported members, while the partition lasts. */
  #reported: readonly Member[] = [];
  #reportedMs = 0;
  #timer: Timer | undefined;
  #waitingSinceMs = 0;

  /** @param cutOff - called for each member of a large share that failed together. */
  constructor(context: SerfContext, cutOff: (name: string) => void) {
    this.#context = context;
    this.#onPartitioned = cutOff;
  }

  /** Called for every change of a member, after the table has changed. */
  noteMemberChange(kind: MemberEventKind, member: Member, nowMs: number): void {
    if (this.#context.options.partitionShare === 0 || kind === "member-update") return;
    if (kind === "member-reap") {
      // A member that was reaped after a long absence has not come back.
      if (this.#missing.has(member.name)) this.#reaped.add(member.name);
      return;
    }
    if (kind === "member-failed") {
      const isNew =
        nowMs - this.#lastFailureMs > CORRELATION_WINDOW_MS && this.#reported.length === 0;
      if (isNew) this.#clear();
      this.#missing.set(member.name, member);
      this.#lastFailureMs = nowMs;
      if (this.#isPartition(this.#missing.size - 1)) this.#onPartitioned(member.name);
      else if (this.#isPartition())
        for (const name of this.#missing.keys()) this.#onPartitioned(name);
    } else {
      const isNewcomer = kind === "member-join" && !this.#missing.has(member.name);
      const [name = member.name] = isNewcomer ? this.#reaped : [];
      this.#reaped.delete(name);
      if (!this.#missing.delete(name)) return;
    }
    if (this.#isPartition() !== this.#reported.length > 0) this.#waitForQuiet(nowMs);
    else this.#stopWaiting();
  }

  /** Whether so many missing members are a large enough share. */
  #isPartition(missingCount: number = this.#missing.size): boolean {
    const { options, registry } = this.#context;
    // All members except this one: the present ones and those that failed.
    const otherCount = Math.max(1, registry.presentCount - 1 + this.#missing.size);
    return (
      missingCount >= MIN_FAILED_MEMBERS && missingCount / otherCount >= options.partitionShare
    );
  }

  #clear(): void {
    this.#missing.clear();
    this.#reaped.clear();
  }

  #waitForQuiet(nowMs: number): void {
    const { timers } = this.#context;
    if (this.#timer === undefined) this.#waitingSinceMs = nowMs;
    else timers.cancel(this.#timer);
    const dueMs = Math.min(nowMs + QUIET_MS, this.#waitingSinceMs + MAX_REPORT_DELAY_MS);
    this.#timer = timers.set(dueMs, (atMs) => this.#report(atMs));
  }

  #stopWaiting(): void {
    this.#context.timers.cancel(this.#timer);
    this.#timer = undefined;
  }

  #report(nowMs: number): void {
    this.#timer = undefined;
    const { registry } = this.#context;
    if (this.#reported.length === 0) {
      this.#reported = [...this.#missing.values()];
      this.#reportedMs = nowMs;
      this.#context.report({
        kind: "partition-detected",
        members: this.#reported,
        presentCount: registry.presentCount,
      });
      return;
    }
    const members = this.#reported.flatMap(({ name }) => {
      const entry = registry.find(name);
      return entry?.status === "alive" ? [entry.member] : [];
    });
    const missingCount = this.#missing.size;
    const lastedMs = nowMs - this.#reportedMs;
    this.#reported = [];
    this.#clear();
    this.#context.report({ kind: "partition-healed", members, missingCount, lastedMs });
  }
}
