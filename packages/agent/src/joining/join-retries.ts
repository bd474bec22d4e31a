/**
 * Runs the search of `@x/swim` (`seed-poller.ts`) for `retry_join`. It adds the agent's sources of addresses
 * (`join-sources.ts`), its log lines, and reloads.
 */
import { isDeepStrictEqual } from "node:util";
import {
  type InitialJoinAttempts,
  type SeedList,
  SeedPoller,
  type SeedListInfo,
  longDelay,
  type SearchingMember,
} from "@x/swim/internal";
import type { AddressOutcome } from "@x/swim/node";
import type { CompleteAgentConfig } from "../config/agent-config.ts";
import { redactUrls } from "../config/redacted-config.ts";
import { readJoinList } from "./join-sources.ts";
import type { LogLevel } from "../log/log-level.ts";
import { outcomeText } from "./readiness-tracker.ts";
import { attemptLine } from "./retry-join.ts";

/** The configuration values that it uses. */
const KEYS = [
  "retryJoin",
  "retryIntervalMs",
  "retryMaxAttempts",
  "retryJoinOnce",
  "replayOnJoin",
] as const;
type RetryConfig = Pick<CompleteAgentConfig, (typeof KEYS)[number]>;

type Outcomes = readonly AddressOutcome[];

/** What it needs from the agent. */
export interface JoinRetriesOptions {
  /** A join with the reference's log lines and error texts. */
  readonly join: (
    addresses: readonly string[],
    options: {
      readonly ignoreOldEvents: boolean;
      readonly willRetry?: boolean;
      readonly listed: SeedListInfo;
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

/** Runs one search at a time. */
export class JoinRetries {
  readonly #options: JoinRetriesOptions;
  #config: RetryConfig;
  /** `undefined` after `stop`. */
  #search: SeedPoller | undefined;
  #outcomes: Outcomes = [];

  constructor(options: JoinRetriesOptions, config: RetryConfig) {
    this.#options = options;
    this.#config = config;
    this.#start(config.retryJoin);
  }

  /**
   * Called after a reload. A changed list replaces the current one. If the agent has joined
   * already, only new addresses are tried at once.
   */
  reload(config: RetryConfig): void {
    const previous = this.#config;
    this.#config = config;
    const isSame = KEYS.every((key) => isDeepStrictEqual(config[key], previous[key]));
    if (isSame || this.#search === undefined) return;
    const tried = this.#search.isAttempting ? [] : previous.retryJoin;
    this.stop();
    if (config.retryJoin.length === 0) this.#note([]);
    this.#start(config.retryJoin.filter((entry) => !tried.includes(entry)));
  }

  /** Called after any join that was answered. */
  noteJoined(): void {
    this.#search?.noteJoined();
  }

  /** Called when the agent leaves or closes. */
  stop(): void {
    this.#search?.stop();
    this.#search = undefined;
  }

  /** @param first - the entries that are tried at once. */
  #start(first: readonly string[]): void {
    const { join, log, member, onExhausted } = this.#options;
    const { replayOnJoin, retryIntervalMs, retryJoin, retryJoinOnce } = this.#config;
    const attempts: InitialJoinAttempts = {
      readList: (signal) =>
        readJoinList(first, {
          signal,
          onSlow: (slow, found) => {
            if (!signal.aborted) this.#joinMeanwhile(slow, found);
          },
        }),
      async join({ addresses, unresolved }, { listed, onOutcomes }) {
        const failures = unresolved.map(({ text, message }) => `${text}: ${message}`);
        if (addresses.length === 0) throw new Error(failures.join("; "));
        for (const failure of failures) log("WARN", `Cannot look up members to join: ${failure}`);
        return join(addresses, {
          ignoreOldEvents: !replayOnJoin,
          listed,
          onOutcomes,
          willRetry: true,
        });
      },
      maxAttempts: this.#config.retryMaxAttempts,
      onStep(step) {
        log(...attemptLine(step, replayOnJoin));
        if (step.kind === "exhausted" && !step.hasCompany) onExhausted();
      },
    };
    const keepsLooking = retryJoin.length > 0 && !retryJoinOnce;
    this.#search = new SeedPoller({
      member,
      attempts: first.length > 0 ? attempts : undefined,
      readList: keepsLooking ? (signal) => readJoinList(retryJoin, { signal }) : undefined,
      outcomes: this.#outcomes,
      onOutcomes: (outcomes) => this.#note(outcomes),
      onRound: (outcomes) => this.#logRound(outcomes),
      intervalMs: retryIntervalMs,
      wait: longDelay,
      random: Math.random,
    });
  }

  /** A command that hangs must not keep the agent from the other seeds. A success ends the attempts (`noteJoined`). */
  #joinMeanwhile(slow: readonly string[], { addresses, origins }: SeedList): void {
    const { join, log } = this.#options;
    log("INFO", `Still looking up members to join: ${redactUrls(slow.join(", "))}`);
    if (addresses.length === 0) return;
    const { replayOnJoin, retryJoinOnce } = this.#config;
    const listed = { origins, isPolled: !retryJoinOnce };
    const onOutcomes = (outcomes: Outcomes): void => this.#note(outcomes);
    // The join logs its failure, and the attempt tries these addresses again.
    join(addresses, { ignoreOldEvents: !replayOnJoin, listed, onOutcomes }).catch(() => undefined);
  }

  /** Only changes are logged above DEBUG, since a seed may be away for weeks. */
  #logRound(outcomes: Outcomes): void {
    const before = new Set(this.#outcomes.map(outcomeText));
    for (const outcome of outcomes) {
      const text = outcomeText(outcome);
      const why = outcome.message === "" ? "" : ` (${outcome.message})`;
      this.#options.log(
        before.has(text) ? "DEBUG" : "INFO",
        `Looking for members in retry_join: ${text}${why}`,
      );
    }
  }

  #note(outcomes: Outcomes): void {
    this.#outcomes = outcomes;
    this.#options.onOutcomes(outcomes);
  }
}
