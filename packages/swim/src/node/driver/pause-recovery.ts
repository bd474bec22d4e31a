/**
 * Refreshes the member list after a process pause, for callers that must not act on a stale list.
 *
 * During the pause, new members may have joined, and peers may have declared this member failed.
 * Reading the packets queued in the sockets is not enough to catch up, because they may date from
 * the start of the pause. The list therefore counts as fresh only once a push/pull that started
 * after the pause has succeeded. That push/pull also lets this member refute any claim that it has
 * failed.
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
   * Starts a push/pull if the member list is stale after a pause. The list stops being stale once a
   * push/pull has succeeded or no live peers remain. Nothing is retried in the background, so the
   * caller must poll this function.
   *
   * @returns one of these values:
   * - 0 while the list is stale.
   * - The milliseconds since the refresh, once the list has been refreshed.
   * - `Infinity` if this member has never been paused while it had peers, or if the driver is
   *   closed.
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
