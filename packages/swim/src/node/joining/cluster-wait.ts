/**
 * Decides when a member's list of members can be trusted: for programs, and for the agent.
 *
 * A member that has just started knows only itself. If it was told where to join, that list is probably
 * wrong. So it is *ready* only when it has met another member, or has waited for one long enough: somebody
 * has to be the first.
 */
import type { Clock } from "../runtime/clock.ts";
import type { LongTimer } from "../runtime/long-timer.ts";

/** The same as the agent's `ready_timeout`. */
const DEFAULT_TIMEOUT_MS = 60_000;

/** What a {@link ClusterWait} waits for. */
export interface ClusterWaitOptions {
  /** Whether the member was told where to join. If not, it is ready at once. */
  readonly isTold: boolean;
  readonly clock: Pick<Clock, "startTimer">;
  readonly timeoutMs?: number | undefined;
  /** Called when the member has become ready without having met anybody. */
  readonly onTimeout?: () => void;
}

/** Waits until a member has met another one, or has waited long enough. */
export class ClusterWait {
  /** Rejects if the member is closed before it is ready. Nobody has to wait for it. */
  readonly ready: Promise<void>;
  #isReady = false;
  #timer: LongTimer | undefined;
  #settle: { resolve(): void; reject(reason: Error): void } | undefined;

  constructor({ isTold, clock, timeoutMs = DEFAULT_TIMEOUT_MS, onTimeout }: ClusterWaitOptions) {
    this.ready = new Promise((resolve, reject) => {
      this.#settle = { resolve, reject };
    });
    this.ready.catch(() => undefined);
    if (!isTold) this.end();
    else {
      this.#timer = clock.startTimer(() => {
        this.end();
        onTimeout?.();
      }, timeoutMs);
    }
  }

  get isReady(): boolean {
    return this.#isReady;
  }

  /** The member has met another one. */
  end(): void {
    this.#isReady = true;
    this.#timer?.cancel();
    this.#settle?.resolve();
  }

  /** The member is closed. */
  abandon(reason: Error): void {
    this.#timer?.cancel();
    this.#settle?.reject(reason);
  }
}
