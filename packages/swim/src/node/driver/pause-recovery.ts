/**
 * Refreshes the member list after a process pause, for callers that must not act on a stale list.
 *
 * During the pause, peers may have declared this member failed, and new members may have joined.
 * Packets queued in the sockets may be as old as the pause, so the list counts as fresh only after
 * a push/pull that started after the pause. If peers have declared this member failed, that
 * push/pull also lets it refute the claim.
 */
import type { Swim } from "../../swim.ts";
import type { NodeDriver } from "./node-driver.ts";

/**
 * How long to wait for a push/pull before starting another, so that one unresponsive peer cannot
 * block recovery.
 */
const ATTEMPT_INTERVAL_MS = 500;

type Driver = Pick<NodeDriver<unknown, unknown>, "call" | "isClosed" | "nowMs" | "pauses">;

/**
 * Tracks whether the member list is stale after a process pause, and refreshes it on demand. It
 * sends traffic only when `catchUp` is called.
 *
 * @internal
 */
export class PauseRecovery {
  readonly #core: Swim;
  readonly #driver: Driver;
  /**
   * The latest pause, or `undefined` once the member list has been refreshed. `attemptMs` is when
   * the latest push/pull for this pause started.
   */
  #pause: { attemptMs: number } | undefined;
  #caughtUpMs = -Infinity;

  constructor(core: Swim, driver: Driver) {
    this.#core = core;
    this.#driver = driver;
    driver.pauses.adaptTo(core.detectionTiming);
    driver.pauses.onPause = () => {
      if (this.#hasPeers()) this.#pause = { attemptMs: -Infinity };
    };
  }

  /**
   * Refreshes the member list if it is stale after a pause, by starting a push/pull. Nothing is
   * retried in the background, so the caller must poll this function. The list stops being stale
   * once a push/pull has succeeded or no live peers remain.
   *
   * @returns the milliseconds since the list was refreshed, 0 while it is still stale, or
   *   `Infinity` if this member has never been paused while it had peers.
   */
  readonly catchUp = (): number => {
    const driver = this.#driver;
    if (driver.isClosed) return Infinity;
    const nowMs = driver.nowMs();
    const pause = this.#pause;
    if (pause === undefined) return nowMs - this.#caughtUpMs;
    const end = (endMs: number): void => {
      if (this.#pause === pause) [this.#pause, this.#caughtUpMs] = [undefined, endMs];
    };
    if (!this.#hasPeers()) end(nowMs);
    else if (!driver.pauses.isLate && nowMs - pause.attemptMs >= ATTEMPT_INTERVAL_MS) {
      pause.attemptMs = nowMs;
      driver.call((atMs) => this.#core.refreshState(atMs, end));
    }
    return 0;
  };

  #hasPeers(): boolean {
    return this.#core.memberCount > (this.#core.localMember.state === "left" ? 0 : 1);
  }
}
