/**
 * Lets a member come back under its name at a new address, as a pod does after a restart.
 *
 * While the old record lives, the claim of the new address is a conflict, and the address is only noted: it
 * is the member's *successor*. When the old record dies, we tell the successor so. If it runs, it refutes with a
 * greater incarnation, and that claim replaces the dead record on every member. So nobody accepts an address on
 * old evidence, and late accusations of the old record do not hit the new one.
 *
 * Deviation: the reference refuses the new address until it has forgotten the dead record, and then waits for
 * the next push/pull.
 */
import type { CoreContext } from "../core-context.ts";
import type { Endpoint } from "../endpoint.ts";
import type { Reminders } from "./reminders.ts";

/** For how many names a successor is remembered; the latest ones. */
export const SUCCESSOR_LIMIT = 1_024;
/** How often a successor is told, since the packet or the answer may be lost. */
const CALL_COUNT = 4;
/** The calls of one probe interval. */
const CALLS_PER_INTERVAL = 3;

/** The addresses that have claimed the name of another member. */
export class Successors {
  readonly #context: CoreContext;
  readonly #reminders: Reminders;
  /** By name, the oldest first. */
  readonly #endpoints = new Map<string, Endpoint>();

  constructor(context: CoreContext, reminders: Reminders) {
    this.#context = context;
    this.#reminders = reminders;
  }

  /** A member at this address has claimed the name of a live member. */
  note(name: string, endpoint: Endpoint): void {
    this.#endpoints.delete(name);
    this.#endpoints.set(name, endpoint);
    const [oldest = ""] = this.#endpoints.keys();
    if (this.#endpoints.size > SUCCESSOR_LIMIT) this.#endpoints.delete(oldest);
  }

  /** The member has died or left. */
  handleDeparture(name: string, nowMs: number): void {
    const endpoint = this.#endpoints.get(name);
    if (endpoint === undefined) return;
    this.#endpoints.delete(name);
    this.#call(name, endpoint, CALL_COUNT, nowMs);
  }

  #call(name: string, endpoint: Endpoint, count: number, nowMs: number): void {
    const { options, table, timers } = this.#context;
    const row = table.find(name);
    if (row === undefined || table.isLive(row)) return;
    this.#reminders.remind(row, nowMs, endpoint);
    if (count === 1) return;
    timers.set(nowMs + options.probeIntervalMs / CALLS_PER_INTERVAL, (dueMs) =>
      this.#call(name, endpoint, count - 1, dueMs),
    );
  }
}
