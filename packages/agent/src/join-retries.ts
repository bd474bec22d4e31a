/**
 * Runs `retry_join` for an agent: tries the list until the agent has met another member, and then
 * keeps looking at it for members that the agent does not know.
 *
 * Read next: `retry-join.ts` for the first part, `join-search.ts` of `@x/swim` for the second.
 */
import { searchForMembers, type SearchingMember, type SearchRound } from "@x/swim/internal";
import { type AddressOutcome, longDelay } from "@x/swim/node";
import type { CompleteAgentConfig } from "./config/agent-config.ts";
import { readJoinList } from "./join-sources.ts";
import type { LogLevel } from "./log/log-level.ts";
import { outcomeText } from "./readiness-watch.ts";
import { retryJoin } from "./retry-join.ts";

/** The configuration values that it uses. */
export type RetryConfig = Pick<
  CompleteAgentConfig,
  "retryJoin" | "retryIntervalMs" | "retryMaxAttempts" | "retryJoinOnce" | "replayOnJoin"
>;

type Outcomes = readonly AddressOutcome[];

/** What it needs from the agent. */
export interface JoinRetriesOptions {
  /** A join with the reference's log lines and error texts. */
  readonly join: (
    addresses: readonly string[],
    options: {
      readonly ignoreOldEvents: boolean;
      readonly onOutcomes: (outcomes: Outcomes) => void;
    },
  ) => Promise<number>;
  readonly member: SearchingMember;
  readonly log: (level: LogLevel, text: string) => void;
  /** Receives the last outcome at each address of the list. */
  readonly onOutcomes: (outcomes: Outcomes) => void;
  /** Called when all attempts have failed and the agent is alone. */
  readonly onExhausted: () => void;
}

/** Runs at most one series of attempts, or one search, at a time. */
export class JoinRetries {
  readonly #options: JoinRetriesOptions;
  #config: RetryConfig;
  /** Ends the attempts and the search; `undefined` after `stop`. */
  #running: AbortController | undefined;
  /** Ends the attempts only; `undefined` while none are made. */
  #trying: AbortController | undefined;
  #outcomes: Outcomes = [];

  constructor(options: JoinRetriesOptions, config: RetryConfig) {
    this.#options = options;
    this.#config = config;
    void this.#run(config.retryJoin);
  }

  /**
   * Called after a reload. A changed list replaces the current one. If the agent has joined
   * already, only new addresses are tried at once.
   */
  reload(config: RetryConfig): void {
    const previous = this.#config;
    this.#config = config;
    const isSame = JSON.stringify(pick(config)) === JSON.stringify(pick(previous));
    if (isSame || this.#running === undefined) return;
    const isTrying = this.#trying !== undefined;
    const fresh = config.retryJoin.filter((address) => !previous.retryJoin.includes(address));
    this.stop();
    if (config.retryJoin.length === 0) this.#note([]);
    void this.#run(isTrying ? config.retryJoin : fresh);
  }

  /** Called after any join that was answered. One that has reached only the agent does not count. */
  noteJoined(): void {
    if (this.#hasCompany()) this.#trying?.abort();
  }

  /** Called when the agent leaves or closes. */
  stop(): void {
    this.#trying?.abort();
    this.#running?.abort();
    this.#trying = undefined;
    this.#running = undefined;
  }

  async #run(entries: readonly string[]): Promise<void> {
    this.#running = new AbortController();
    const { signal } = this.#running;
    if (entries.length > 0) {
      const trying = new AbortController();
      this.#trying = trying;
      const hasJoined = await this.#try(entries, trying.signal);
      if (signal.aborted) return;
      this.#trying = undefined;
      if (!hasJoined && !trying.signal.aborted) return this.#options.onExhausted();
    }
    const { retryJoin: all, retryIntervalMs, retryJoinOnce } = this.#config;
    if (retryJoinOnce || all.length === 0) return;
    await searchForMembers({
      member: this.#options.member,
      readList: () => readJoinList(all, { signal }),
      intervalMs: retryIntervalMs,
      outcomes: this.#outcomes,
      onRound: (round) => this.#noteRound(round),
      wait: longDelay,
      signal,
      random: Math.random,
    });
  }

  #try(entries: readonly string[], signal: AbortSignal): Promise<boolean> {
    const { retryIntervalMs, retryMaxAttempts, replayOnJoin } = this.#config;
    return retryJoin({
      addresses: entries,
      intervalMs: retryIntervalMs,
      maxAttempts: retryMaxAttempts,
      isReplaying: replayOnJoin,
      join: () => this.#attempt(entries, signal),
      mustFindOthers: true,
      log: this.#options.log,
      wait: longDelay,
      signal,
      random: Math.random,
      hasCompany: () => this.#hasCompany(),
    });
  }

  async #attempt(entries: readonly string[], signal: AbortSignal): Promise<number> {
    const { addresses, unresolved } = await readJoinList(entries, { signal });
    // The agent may have joined or left during the lookup.
    signal.throwIfAborted();
    const failures = unresolved.map(({ text, message }) => `${text}: ${message}`);
    if (addresses.length === 0) {
      this.#note(unresolved);
      throw new Error(failures.join("; "));
    }
    for (const failure of failures) {
      this.#options.log("WARN", `Cannot look up members to join: ${failure}`);
    }
    return this.#options.join(addresses, {
      ignoreOldEvents: !this.#config.replayOnJoin,
      onOutcomes: (outcomes) => this.#note([...unresolved, ...outcomes]),
    });
  }

  /** Only changes are logged above DEBUG, since a seed may be away for weeks. */
  #noteRound({ contacted, outcomes }: SearchRound): void {
    const before = new Set(this.#outcomes.map(outcomeText));
    for (const outcome of [...contacted, ...outcomes.filter(({ kind }) => kind === "unresolved")]) {
      const text = outcomeText(outcome);
      const why = outcome.message === "" ? "" : ` (${outcome.message})`;
      this.#options.log(
        before.has(text) ? "DEBUG" : "INFO",
        `Looking for members in retry_join: ${text}${why}`,
      );
    }
    this.#note(outcomes);
  }

  #note(outcomes: Outcomes): void {
    this.#outcomes = outcomes;
    this.#options.onOutcomes(outcomes);
  }

  #hasCompany(): boolean {
    return this.#options.member.liveCount() > 1;
  }
}

function pick(config: RetryConfig): readonly unknown[] {
  const { retryJoin: addresses, retryIntervalMs, retryMaxAttempts, retryJoinOnce } = config;
  return [addresses, retryIntervalMs, retryMaxAttempts, retryJoinOnce, config.replayOnJoin];
}
