/**
 * Moves health checks from loopback to the advertised address once this machine has it, as when a
 * VPN comes up after the agent has started.
 *
 * An agent behind NAT never gets that address, so the search must be cheap. It starts no program,
 * and check results trigger it, so that it needs no timer.
 */
import type { MemberChange } from "@x/services";
import type { WriteLine } from "../../log/line-limit.ts";
import { hasAppeared } from "./default-check-address.ts";
import { PENDING_LIMIT_MS, type ProviderDriver } from "./provider-driver.ts";

/** The shortest time between two listings of the network interfaces. */
export const SEARCH_GAP_MS = 1_000;

/** Follows the advertised address for one driver. */
export class LateAddressFollower {
  readonly #driver: ProviderDriver;
  readonly #log: WriteLine;
  #nextSearchMs = 0;

  constructor(driver: ProviderDriver, log: WriteLine) {
    this.#driver = driver;
    this.#log = log;
  }

  /**
   * Call this last in the driver's `onChange`, because it may apply another change.
   *
   * @param advertised - the member's IP address.
   */
  afterChange({ kind }: MemberChange, advertised: string): void {
    if (kind !== "result" || advertised === this.#driver.state.host) return;
    const nowMs = performance.now();
    if (nowMs < this.#nextSearchMs) return;
    this.#nextSearchMs = nowMs + SEARCH_GAP_MS;
    if (!hasAppeared(advertised)) return;
    this.#log("INFO", `The address ${advertised} has appeared, so health checks now connect to it`);
    // Each instance keeps its state until the first result from the new address.
    this.#driver.apply({
      kind: "host",
      host: advertised,
      pendingUntilMs: nowMs + PENDING_LIMIT_MS,
    });
  }
}
