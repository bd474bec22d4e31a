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
import type { ClaimNotifier } from "./claim-notifier.ts";

/** For how many names a successor is remembered; the latest ones. */
export const PENDING_ADDRESS_LIMIT = 1_024;
/** How often a successor is told, since the packet or the answer may be lost. */
const NOTIFICATION_COUNT = 4;
/** The calls of one probe interval. */
const NOTIFICATIONS_PER_INTERVAL = 3;

/** The addresses that have claimed the name of another member. */
export class PendingAddressChanges {
  readonly #context: CoreContext;
  readonly #notifier: ClaimNotifier;
  /** By name, the oldest first. */
  readonly #endpoints = new Map<string, Endpoint>();

  constructor(context: CoreContext, notifier: ClaimNotifier) {
    this.#context = context;
    this.#notifier = notifier;
  }

  /** A member at this address has claimed the name of a live member. */
  note(name: string, endpoint: Endpoint): void {
    this.#endpoints.delete(name);
    this.#endpoints.set(name, endpoint);
    const [oldest = ""] = this.#endpoints.keys();
    if (this.#endpoints.size > PENDING_ADDRESS_LIMIT) this.#endpoints.delete(oldest);
  }

  /** The member has died or left. */
  handleDeparture(name: string, nowMs: number): void {
    const endpoint = this.#endpoints.get(name);
    if (endpoint === undefined) return;
    this.#endpoints.delete(name);
    this.#notifyNewAddress(name, endpoint, NOTIFICATION_COUNT, nowMs);
  }

  #notifyNewAddress(name: string, endpoint: Endpoint, count: number, nowMs: number): void {
    const { options, table, timers } = this.#context;
    const row = table.find(name);
    if (row === undefined || table.isLive(row)) return;
    this.#notifier.notifyAccused(row, nowMs, endpoint);
    if (count === 1) return;
    timers.set(nowMs + options.probeIntervalMs / NOTIFICATIONS_PER_INTERVAL, (dueMs) =>
      this.#notifyNewAddress(name, endpoint, count - 1, dueMs),
    );
  }
}
