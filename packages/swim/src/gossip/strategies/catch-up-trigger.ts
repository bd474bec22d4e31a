/**
 * Triggers an extra push/pull (`exchange/catch-up-schedule.ts`) after a mass join, in which a tenth
 * of the cluster joins within about a second. Members then disagree about the broadcast tree, so
 * broadcasts miss some of them.
 *
 * A catch-up costs one full state transfer per member. Tag changes, leaves and a few joins in a
 * large cluster therefore do not trigger it, since the tree delivers these updates reliably. A burst
 * of accusations only postpones a catch-up, because a catch-up does not prevent false positives.
 *
 * Measurements: docs/internals/benchmarks/simulation.md#eager-gossip-under-load. This test fails
 * without the mechanism: `packages/swim/test/push-pull-scheduling.test.ts`, "also runs on existing
 * members after a mass join".
 */
import { RateMeter } from "../../core/rate-meter.ts";
import type { UpdateTopic } from "../gossip-queue.ts";

/** The `RateMeter` value that marks a burst. It corresponds to about eight updates per second. */
const BURST_THRESHOLD = 6;
const HALF_LIFE_MS = 500;
/** A burst of joins counts as a mass join if it exceeds this fraction of the cluster size. */
const MASS_JOIN_SHARE = 1 / 10;
/**
 * Clusters up to this size need no extra push/pull, because gossip rarely misses a member there.
 */
const SMALL_CLUSTER = 32;

/** Detects bursts of joins and accusations. */
export class CatchUpTrigger {
  /**
   * The last time at which a burst of joins or accusations was in progress. A catch-up push/pull is
   * postponed until the burst has ended.
   */
  lastBurstMs: number = -Infinity;
  readonly #joins = new RateMeter(HALF_LIFE_MS);
  readonly #accusations = new RateMeter(HALF_LIFE_MS);
  readonly #catchUp: (nowMs: number) => void;
  #hasTriggered = false;

  /** @param catchUp - schedules the extra push/pull. Called at most once per burst. */
  constructor(catchUp: (nowMs: number) => void) {
    this.#catchUp = catchUp;
  }

  /** Counts a membership update about a peer, and triggers a catch-up if it is part of a mass join. */
  note(topic: UpdateTopic, memberCount: number, nowMs: number): void {
    if (topic === "update" || topic === "change") return;
    (topic === "join" ? this.#joins : this.#accusations).note(nowMs);
    const [joins, accusations] = [this.#joins.amount(nowMs), this.#accusations.amount(nowMs)];
    if (joins <= BURST_THRESHOLD && accusations <= BURST_THRESHOLD) {
      this.#hasTriggered = false;
      return;
    }
    this.lastBurstMs = nowMs;
    if (this.#hasTriggered || memberCount <= SMALL_CLUSTER) return;
    this.#hasTriggered = joins > MASS_JOIN_SHARE * memberCount;
    if (this.#hasTriggered) this.#catchUp(nowMs);
  }
}
