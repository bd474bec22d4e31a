/**
 * Brings a member's list up to date after a pause, for callers that must not act on an old one.
 *
 * During a pause the others may have declared this member failed, and new members may have come. What waited
 * in the sockets proves nothing, since it may be as old as the pause. Only an exchange of state that began
 * afterwards does. It also makes this member refute its failure.
 */
import type { Swim } from "../../swim.ts";
import type { NodeDriver } from "./node-driver.ts";

/** A member that does not answer must not hold up the next attempt. */
const ATTEMPT_INTERVAL_MS = 500;

type Driver = Pick<NodeDriver<unknown, unknown>, "call" | "isClosed" | "nowMs" | "pauses">;

/** Follows the pauses of one member. It sends nothing unless it is asked. @internal */
export class PauseRecovery {
  readonly #core: Swim;
  readonly #driver: Driver;
  /** The latest pause, until this member has caught up. */
  #pause: { attemptMs: number } | undefined;
  #caughtUpMs = -Infinity;

  constructor(core: Swim, driver: Driver) {
    this.#core = core;
    this.#driver = driver;
    driver.pauses.adaptTo(core.detectionTiming);
    driver.pauses.onPause = () => {
      if (this.#hasOthers()) this.#pause = { attemptMs: -Infinity };
    };
  }

  /**
   * After a pause, asks another member for its state. Call it again until one has answered, or all have failed.
   *
   * @returns for how many milliseconds the list has been up to date again: 0 until then, and `Infinity` if
   *   this member was never paused while it knew others.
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
    if (!this.#hasOthers()) end(nowMs);
    else if (!driver.pauses.isLate && nowMs - pause.attemptMs >= ATTEMPT_INTERVAL_MS) {
      pause.attemptMs = nowMs;
      driver.call((atMs) => this.#core.refreshState(atMs, end));
    }
    return 0;
  };

  #hasOthers(): boolean {
    return this.#core.memberCount > (this.#core.localMember.state === "left" ? 0 : 1);
  }
}
