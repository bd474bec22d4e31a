/**
 * Decides when a member's wait for its cluster is over: for programs, and for the agent.
 *
 * A member that has just started knows only itself. If it was told where to join, that list is probably
 * wrong. So it is *ready* only when it has met another member, or has found that it is its only seed, or
 * has waited long enough: somebody has to be the first.
 */
import { durationText } from "../../words/duration.ts";
import type { Clock } from "../runtime/clock.ts";
import type { LongTimer } from "../runtime/long-timer.ts";
import type { AddressOutcome } from "./address-outcome.ts";

/** The same as the agent's `ready_timeout`. */
const DEFAULT_TIMEOUT_MS = 60_000;
/** A join that works takes less. */
const WARNING_MS = 3_000;
/** How many addresses the warning names. */
const WARNING_ADDRESS_LIMIT = 3;

/** What a {@link ReadinessGate} waits for. */
export interface ReadinessGateOptions {
  /** Whether the member was given seeds. Without seeds and missing members, it is ready at once. */
  readonly hasSeeds: boolean;
  /** The members of its snapshot that have not answered. */
  readonly missing?: () => readonly { readonly address: string }[];
  readonly clock: Pick<Clock, "startTimer">;
  readonly timeoutMs?: number | undefined;
  /** Whether the caller tells why the member waits. If not, a long wait causes a process warning. */
  readonly suppressesWarning?: boolean;
}

/** Waits until a member has met another one, or has waited long enough. */
export class ReadinessGate {
  /** Rejects if the member is closed before it is ready. Nobody has to wait for it. */
  readonly ready: Promise<void>;
  readonly #missing: NonNullable<ReadinessGateOptions["missing"]>;
  readonly #timers: LongTimer[] = [];
  readonly #hasSeeds: boolean;
  #isReady = false;
  #seeds: readonly AddressOutcome[] = [];
  #settle: { resolve(): void; reject(reason: Error): void } | undefined;

  constructor(options: ReadinessGateOptions) {
    const { clock, hasSeeds, missing = () => [], timeoutMs = DEFAULT_TIMEOUT_MS } = options;
    this.#missing = missing;
    this.#hasSeeds = hasSeeds;
    this.ready = new Promise((resolve, reject) => {
      this.#settle = { resolve, reject };
    });
    this.ready.catch(() => undefined);
    if (!hasSeeds && missing().length === 0) {
      this.end();
      return;
    }
    this.#timers.push(clock.startTimer(() => this.end(), timeoutMs));
    if (options.suppressesWarning === true) return;
    this.#timers.push(clock.startTimer(() => this.#warn(timeoutMs), WARNING_MS));
  }

  get isReady(): boolean {
    return this.#isReady;
  }

  /** Takes in the last outcome at every seed. */
  noteSeeds(outcomes: readonly AddressOutcome[]): void {
    if (this.#isReady) return;
    this.#seeds = outcomes;
    const hasTried = outcomes.length > 0 || !this.#hasSeeds;
    const isOnlySeed = hasTried && outcomes.every(({ kind }) => kind === "only-itself");
    if (isOnlySeed && this.#missing().length === 0) this.end();
  }

  /** The member has met another one. */
  end(): void {
    this.#isReady = true;
    for (const timer of this.#timers) timer.cancel();
    this.#settle?.resolve();
  }

  /** The member is closed. */
  abandon(reason: Error): void {
    for (const timer of this.#timers) timer.cancel();
    this.#settle?.reject(reason);
  }

  #warn(timeoutMs: number): void {
    const facts = [
      ...this.#seeds
        .filter(({ kind }) => kind !== "only-itself")
        .map(({ kind, text }) => `${text}: ${kind}`),
      ...this.#missing().map(({ address }) => `${address} from the snapshot: unanswered`),
    ];
    const moreCount = facts.length - WARNING_ADDRESS_LIMIT;
    const named = [
      ...facts.slice(0, WARNING_ADDRESS_LIMIT),
      ...(moreCount > 0 ? [`${moreCount} more`] : []),
    ];
    const limit = timeoutMs === Infinity ? "indefinitely" : `for ${durationText(timeoutMs)}`;
    process.emitWarning(
      "this member is not ready, because it has not found another member " +
        `(${named.join("; ") || "no seed has responded"}). It waits ${limit}: check retryJoin, ` +
        "or lower readyTimeoutMs if it runs alone",
      { code: "NOT_READY" },
    );
  }
}
