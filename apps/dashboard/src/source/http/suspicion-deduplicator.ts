/**
 * Filters out repeated log lines about the same suspicion.
 *
 * An agent logs that a member is suspect again and again while the suspicion lasts, and may still
 * do so after the member has failed.
 */
import type { Activity } from "../cluster-source.ts";

const SAME_MS = 30_000;

export class SuspicionDeduplicator {
  /**
   * For each member, the time until which further log lines that suspect it count as duplicates.
   */
  readonly #sameUntilMs = new Map<string, number>();

  /**
   * Returns false if the event repeats a known suspicion, and true otherwise. Call this for every
   * event, oldest first, because failures, joins and reaps affect what counts as a repeat.
   */
  isNew(activity: Activity): boolean {
    if (!("names" in activity)) return true;
    const { atMs, kind, names } = activity;
    const [name = ""] = names;
    if (kind === "member-failed") this.#sameUntilMs.set(name, Infinity);
    if (kind === "member-join" || kind === "member-reap") this.#sameUntilMs.delete(name);
    if (kind !== "member-suspected") return true;
    const isSame = atMs < (this.#sameUntilMs.get(name) ?? 0);
    if (this.#sameUntilMs.get(name) !== Infinity) this.#sameUntilMs.set(name, atMs + SAME_MS);
    return !isSame;
  }
}
