/**
 * Infers from the agent's log which members are suspect.
 *
 * The agent logs a suspicion repeatedly while it lasts, but does not log the refutation. A
 * suspicion is therefore assumed to be refuted once its line stops appearing.
 */
import type { MemberActivity, SourceObserver } from "../cluster-source.ts";

const SUSPICION_EXPIRY_MS = 30_000;

export class SuspicionTracker {
  readonly #observer: SourceObserver;
  readonly #signal: AbortSignal;
  readonly #timers = new Map<string, ReturnType<typeof setTimeout>>();

  constructor(observer: SourceObserver, signal: AbortSignal) {
    this.#observer = observer;
    this.#signal = signal;
    signal.addEventListener("abort", () => {
      for (const timer of this.#timers.values()) clearTimeout(timer);
    });
  }

  add(activity: MemberActivity): void {
    if (this.#signal.aborted) return;
    const [name = ""] = activity.names;
    clearTimeout(this.#timers.get(name));
    // The model ignores this if it already shows the member as suspect.
    this.#observer.happened(activity, false);
    const end = (): void => {
      this.#timers.delete(name);
      this.#observer.happened(
        { kind: "suspicion-refuted", atMs: activity.atMs + SUSPICION_EXPIRY_MS, names: [name] },
        false,
      );
    };
    this.#timers.set(name, setTimeout(end, SUSPICION_EXPIRY_MS));
  }
}
