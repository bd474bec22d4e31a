/**
 * Filters out repeated log lines about the same suspicion.
 *
 * An agent logs that a member is suspect again and again while the suspicion lasts, and may still
 * do so after the member has failed.
 */
import type { Activity } from "../cluster-source.ts";

const DEDUP_WINDOW_MS = 30_000;

export class SuspicionDeduplicator {
  /**
   * For each member, the time until which further log lines that suspect it count as duplicates.
   */
  readonly #dedupUntilMs = new Map<string, number>();

  /**
   * Returns false if the event repeats a known suspicion, and true otherwise. Call this for every
   * event, oldest first, because failures, joins and reaps affect what counts as a repeat.
   */
  isNew(activity: Activity): boolean {
    if (!("names" in activity)) return true;
    const { atMs, kind, names } = activity;
    const [name = ""] = names;
    if (kind === "member-failed") this.#dedupUntilMs.set(name, Infinity);
    if (kind === "member-join" || kind === "member-reap") this.#dedupUntilMs.delete(name);
    if (kind !== "member-suspected") return true;
    const isSame = atMs < (this.#dedupUntilMs.get(name) ?? 0);
    if (this.#dedupUntilMs.get(name) !== Infinity)
      this.#dedupUntilMs.set(name, atMs + DEDUP_WINDOW_MS);
    return !isSame;
  }
}
