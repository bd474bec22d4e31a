/**
 * Updates the files of templates when members change.
 *
 * It reads the list again and again, and does not wait for events: an agent holds those back for up
 * to three seconds, and has none for becoming ready.
 */
import { setTimeout as delay } from "node:timers/promises";
import type { ClusterMember, ClusterAgent, ServiceList } from "../agent/cluster-agent.ts";
import {
  isPending,
  listForFiles,
  POLL_INTERVAL_MS,
  waitWhilePending,
} from "../agent/list-state-policy.ts";
import { findUnresponsiveMembers } from "../agent/unresponsive-members.ts";
import { TemplateHeartbeat } from "./template-heartbeat.ts";
import { TemplateJob } from "./template-job.ts";

/** The debounce periods that batch several changes into one update. */
export interface ChangeWait {
  /** Update after this time without a further change, in milliseconds. */
  readonly minMs: number;
  /**
   * Update at most this long after the first change, in milliseconds, unless more members of the
   * same failure are expected.
   */
  readonly maxMs: number;
}

/** A long list is read less often: it may be this old for each member, in milliseconds. */
const AGE_PER_MEMBER_MS = 5;
/** The pause after an update that failed, in milliseconds. Each following one is twice as long. */
const FIRST_RETRY_MS = 1_000;
/** Files are checked again after this time in any case, in milliseconds. */
const RECHECK_MS = 60_000;
/** How long to wait, after a failure, for silent members to fail too, in milliseconds. */
const SILENCE_MS = 60_000;

/** The options of a `TemplateRunner`. */
export interface TemplateRunnerOptions {
  /** The agent that supplies the cluster state. */
  readonly agent: ClusterAgent;
  /** The templates to render. */
  readonly jobs: readonly TemplateJob[];
  /** The debounce periods for updates. */
  readonly wait: ChangeWait;
  /** Receives log messages that are not specific to one file. */
  readonly report?: (text: string) => void;
  /** Receives warnings. Default: `report`. @internal */
  readonly onWarning?: (text: string) => void;
  /**
   * The ID of a local instance that has a `ttl` check. The result of each template update is sent
   * to that check as a heartbeat.
   */
  readonly heartbeatId?: string | undefined;
}

/** A list at one moment. */
interface ListSnapshot extends ServiceList {
  readonly members: readonly ClusterMember[];
  readonly revision: number;
}

/** Keeps the rendered files up to date until it is closed. */
export class TemplateRunner {
  readonly #options: TemplateRunnerOptions;
  readonly #agent: ClusterAgent;
  readonly #closing = new AbortController();
  readonly #heartbeat: TemplateHeartbeat | undefined;
  /** That of the last update; `undefined` if there was no list. */
  #last: ListSnapshot | undefined;
  /** How many updates in a row have failed. */
  #failureCount = 0;
  #updatedMs = Number.NEGATIVE_INFINITY;
  #isReloadWanted = false;

  constructor(options: TemplateRunnerOptions) {
    const { agent, heartbeatId = "", report = () => {}, onWarning = report } = options;
    this.#options = options;
    this.#agent = agent;
    if (heartbeatId !== "")
      this.#heartbeat = new TemplateHeartbeat(this.#agent, heartbeatId, onWarning);
  }

  /** Whether the last update had a list. @internal */
  get hasList(): boolean {
    return this.#last !== undefined;
  }

  /**
   * Updates every file once, and then runs the commands.
   *
   * @returns whether all succeeded. Without a list, the files do not change.
   */
  async updateAll(): Promise<boolean> {
    const { jobs } = this.#options;
    const { signal } = this.#closing;
    let look = await this.#poll(0);
    let isWell = await this.#write(look);
    const isHeldUp = look === undefined || (!isWell && look.state === "unknown");
    // The first update may be the only one. Later ones come by themselves when the list changes.
    if (isHeldUp && this.#updatedMs === -Infinity && (await isPending(this.#agent))) {
      await TemplateJob.runDueCommands(jobs, signal);
      await waitWhilePending(this.#agent, signal);
      look = await this.#poll(0);
      isWell = await this.#write(look);
    }
    isWell = (await TemplateJob.runDueCommands(jobs, signal)) && isWell;
    this.#last = look;
    this.#failureCount = isWell ? 0 : this.#failureCount + 1;
    this.#updatedMs = performance.now();
    if (signal.aborted) return false;
    const faults = jobs.map(({ fault }) => fault).filter((fault) => fault !== "");
    const isReported = (await this.#heartbeat?.send(faults.join("; "))) ?? true;
    return isWell && isReported && look !== undefined;
  }

  /**
   * Updates the files after each change, and again after a failure. Resolves when the runner is
   * closed and no command runs any more.
   */
  async follow(): Promise<void> {
    while (await this.#waitForTrigger()) {
      if (this.#isReloadWanted) {
        this.#isReloadWanted = false;
        for (const job of this.#options.jobs) await job.reload();
      }
      await this.updateAll();
    }
  }

  /** Makes `follow` read the templates again, and update the files. */
  reload(): void {
    this.#isReloadWanted = true;
  }

  /** Stops the runner and kills any running command. */
  close(): void {
    this.#closing.abort();
    this.#heartbeat?.close();
  }

  /** Waits until an update is due. @returns `false` if the runner was closed. */
  async #waitForTrigger(): Promise<boolean> {
    const { signal } = this.#closing;
    let pauseMs = RECHECK_MS;
    if (this.#failureCount > 0 && !signal.aborted) {
      pauseMs = Math.min(FIRST_RETRY_MS * 2 ** (this.#failureCount - 1), RECHECK_MS);
      this.#options.report?.(`Retrying in ${pauseMs / 1_000} s`);
    }
    while (await this.#pause(POLL_INTERVAL_MS)) {
      const look = await this.#poll(AGE_PER_MEMBER_MS * (this.#last?.members.length ?? 0));
      if (look !== undefined && !isSame(look, this.#last)) {
        await this.#debounce(look);
        break;
      }
      if (this.#isReloadWanted || performance.now() - this.#updatedMs >= pauseMs) break;
    }
    return !signal.aborted;
  }

  /** Waits until no more changes follow. */
  async #debounce(first: ListSnapshot): Promise<void> {
    const { wait } = this.#options;
    const startMs = performance.now();
    let last = first;
    let changedMs = startMs;
    while (!this.#isReloadWanted) {
      const leftMs = Math.min(changedMs + wait.minMs, startMs + wait.maxMs) - performance.now();
      if (!(await this.#pause(Math.min(Math.max(leftMs, 0), POLL_INTERVAL_MS)))) return;
      const now = await this.#poll(0);
      if (now === undefined) return;
      const nowMs = performance.now();
      if (!isSame(now, last)) changedMs = nowMs;
      last = now;
      if (nowMs - changedMs < wait.minMs && nowMs - startMs < wait.maxMs) continue;
      // Members that do not answer now will fail next. Wait for them, so that one reload is enough.
      const mayFollow = nowMs - startMs < SILENCE_MS && hasNewFailure(now, this.#last);
      if (!mayFollow || (await findUnresponsiveMembers(this.#agent)).length === 0) return;
    }
  }

  /** @returns whether no file has failed. */
  async #write(look: ListSnapshot | undefined): Promise<boolean> {
    const { signal } = this.#closing;
    const { incomplete, doubt = "the service list is unknown" } = this.#agent.link;
    const obstacle = look?.state === "unknown" ? (incomplete ?? doubt) : undefined;
    let isWell = true;
    for (const job of this.#options.jobs) {
      if (look === undefined || signal.aborted) break;
      isWell = (await job.write(look, { doubt: obstacle, signal })) !== "failed" && isWell;
    }
    return isWell;
  }

  async #poll(maxAgeMs: number): Promise<ListSnapshot | undefined> {
    const list = await listForFiles(this.#agent, maxAgeMs);
    // An ordinary restart of the agent must cost no reload.
    if (list === undefined || (list.state === "remembered" && list.isPending)) return undefined;
    const { catalogue, state } = list;
    return { catalogue, state, members: catalogue.members(), revision: catalogue.revision };
  }

  /** @returns `false` if the runner was closed. */
  #pause(pauseMs: number): Promise<boolean> {
    return delay(pauseMs, true, { signal: this.#closing.signal }).catch(() => false);
  }
}

function isSame(now: ListSnapshot, before: ListSnapshot | undefined): boolean {
  return (
    now.members === before?.members &&
    now.revision === before.revision &&
    now.state === before.state
  );
}

function hasNewFailure(now: ListSnapshot, before: ListSnapshot | undefined): boolean {
  const alive = new Set(
    before?.members.filter(({ status }) => status === "alive").map(({ name }) => name),
  );
  return now.members.some(({ name, status }) => status === "failed" && alive.has(name));
}
