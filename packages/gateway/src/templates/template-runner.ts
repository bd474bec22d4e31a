/**
 * Updates the files of templates when members change.
 *
 * It reads the list again and again, and does not wait for events: an agent holds those back for up
 * to three seconds, and has none for becoming ready.
 */
import { once } from "node:events";
import { setTimeout as delay } from "node:timers/promises";
import type { GatewayAgent } from "../agent/gateway-agent.ts";
import { silentMembers } from "../agent/silent-members.ts";
import { type FileBasis, fileBasis } from "../agent/trusted-list.ts";
import { TemplateHeartbeat } from "./template-heartbeat.ts";
import { TemplateJob } from "./template-job.ts";

/** How long to wait for further changes, so that they cause only one update. */
export interface ChangeWait {
  /** Update after this time without a further change, in milliseconds. */
  readonly minMs: number;
  /**
   * Update at most this long after the first change, in milliseconds, unless more members of the
   * same failure are expected.
   */
  readonly maxMs: number;
}

/** How often the list is read, in milliseconds. */
const LOOK_MS = 250;
/** A long list is read less often: it may be this old for each member, in milliseconds. */
const AGE_PER_MEMBER_MS = 5;
/** The pause after an update that failed, in milliseconds. Each following one is twice as long. */
const FIRST_RETRY_MS = 1_000;
/** Files are checked again after this time in any case, in milliseconds. */
const RECHECK_MS = 60_000;
/** How long to wait, after a failure, for silent members to fail too, in milliseconds. */
const SILENCE_MS = 60_000;
/** How long an agent that has restarted gets to find the others, before files follow its memory. */
const MEMORY_MS = 12_000;

/** The options of a `TemplateRunner`. */
export interface TemplateRunnerOptions {
  readonly agent: GatewayAgent;
  readonly jobs: readonly TemplateJob[];
  readonly wait: ChangeWait;
  /** Called with texts for the operator that are about no single file. */
  readonly report?: (text: string) => void;
  /** The id of an instance on the agent's member, to whose `ttl` check the result of each update goes. */
  readonly heartbeatId?: string | undefined;
}

/** Everything that decides what is in the files. */
interface Basis extends FileBasis {
  /** That of the list's catalogue: documents and tries change it while the members stay. */
  readonly revision: number | undefined;
}

/** Updates the files until it is closed. */
export class TemplateRunner {
  readonly #options: TemplateRunnerOptions;
  readonly #closing = new AbortController();
  readonly #heartbeat: TemplateHeartbeat | undefined;
  /** That of the last update; `undefined` if there was no list. */
  #basis: Basis | undefined;
  /** How many updates in a row have failed. */
  #failureCount = 0;
  #updatedMs = Number.NEGATIVE_INFINITY;
  #isReloadWanted = false;

  constructor(options: TemplateRunnerOptions) {
    const { agent, heartbeatId = "", report = () => {} } = options;
    this.#options = options;
    if (heartbeatId !== "") this.#heartbeat = new TemplateHeartbeat(agent, heartbeatId, report);
  }

  /** Whether the last update had a list. @internal */
  get hasList(): boolean {
    return this.#basis !== undefined;
  }

  /**
   * Updates every file once, and then runs the commands.
   *
   * @returns whether all succeeded. Without a list, the files do not change.
   */
  async updateAll(): Promise<boolean> {
    const { jobs } = this.#options;
    const { signal } = this.#closing;
    let basis = await this.#lookPatiently();
    let isWell = await this.#write(basis);
    const isHeldUp = basis === undefined || (!isWell && basis.doubt !== undefined);
    const completing = isHeldUp ? (await this.#options.agent.catalogue?.())?.completing : undefined;
    if (completing !== undefined && this.#updatedMs === -Infinity) {
      await TemplateJob.runDueCommands(jobs, signal);
      await Promise.race([completing, signal.aborted || once(signal, "abort")]);
      basis = await this.#look(0);
      isWell = await this.#write(basis);
    }
    isWell = (await TemplateJob.runDueCommands(jobs, signal)) && isWell;
    this.#basis = basis;
    this.#failureCount = isWell ? 0 : this.#failureCount + 1;
    this.#updatedMs = performance.now();
    if (signal.aborted) return false;
    const faults = jobs.map(({ fault }) => fault).filter((fault) => fault !== "");
    const isReported = (await this.#heartbeat?.send(faults.join("; "))) ?? true;
    return isWell && isReported && basis !== undefined;
  }

  /**
   * Updates the files after each change, and again after a failure. Resolves when the runner is
   * closed and no command runs any more.
   */
  async follow(): Promise<void> {
    while (await this.#nextReason()) {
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

  /** Also ends a command that is running. */
  close(): void {
    this.#closing.abort();
    this.#heartbeat?.close();
  }

  /** Waits until an update is due. @returns `false` if the runner was closed. */
  async #nextReason(): Promise<boolean> {
    const { signal } = this.#closing;
    let pauseMs = RECHECK_MS;
    if (this.#failureCount > 0 && !signal.aborted) {
      pauseMs = Math.min(FIRST_RETRY_MS * 2 ** (this.#failureCount - 1), RECHECK_MS);
      this.#options.report?.(`Trying again in ${pauseMs / 1_000} s`);
    }
    while (await this.#pause(LOOK_MS)) {
      const basis = await this.#look(AGE_PER_MEMBER_MS * (this.#basis?.list.members.length ?? 0));
      if (basis !== undefined && !isSame(basis, this.#basis)) {
        await this.#waitForCalm(basis);
        break;
      }
      if (this.#isReloadWanted || performance.now() - this.#updatedMs >= pauseMs) break;
    }
    return !signal.aborted;
  }

  /** Waits until no more changes follow. */
  async #waitForCalm(first: Basis): Promise<void> {
    const { agent, wait } = this.#options;
    const startMs = performance.now();
    let last = first;
    let changedMs = startMs;
    while (!this.#isReloadWanted) {
      const leftMs = Math.min(changedMs + wait.minMs, startMs + wait.maxMs) - performance.now();
      if (!(await this.#pause(Math.min(Math.max(leftMs, 0), LOOK_MS)))) return;
      const now = await this.#look(0);
      if (now === undefined) return;
      const nowMs = performance.now();
      if (!isSame(now, last)) changedMs = nowMs;
      last = now;
      if (nowMs - changedMs < wait.minMs && nowMs - startMs < wait.maxMs) continue;
      // Members that do not answer now will fail next. Wait for them, so that one reload is enough.
      const mayFollow = nowMs - startMs < SILENCE_MS && hasNewFailure(now, this.#basis);
      if (!mayFollow || (await silentMembers(agent)).length === 0) return;
    }
  }

  /** @returns whether no file has failed. */
  async #write(basis: Basis | undefined): Promise<boolean> {
    const { signal } = this.#closing;
    let isWell = true;
    for (const job of this.#options.jobs) {
      if (basis === undefined || signal.aborted) break;
      isWell = (await job.write(basis.list, { doubt: basis.doubt, signal })) !== "failed" && isWell;
    }
    return isWell;
  }

  /** An ordinary restart of the agent must cost no reload, so its memory does not count at once. */
  async #lookPatiently(): Promise<Basis | undefined> {
    const endMs = performance.now() + (this.#basis?.isRemembered === true ? 0 : MEMORY_MS);
    for (;;) {
      const basis = await this.#look(0);
      if (
        basis?.isRemembered !== true ||
        performance.now() >= endMs ||
        !(await this.#pause(LOOK_MS))
      )
        return basis;
    }
  }

  async #look(maxAgeMs: number): Promise<Basis | undefined> {
    const basis = await fileBasis(this.#options.agent, maxAgeMs);
    return basis && { ...basis, revision: basis.list.catalogue?.revision };
  }

  /** @returns `false` if the runner was closed. */
  #pause(pauseMs: number): Promise<boolean> {
    return delay(pauseMs, true, { signal: this.#closing.signal }).catch(() => false);
  }
}

function isSame(now: Basis, before: Basis | undefined): boolean {
  return (
    now.list.members === before?.list.members &&
    now.revision === before.revision &&
    now.list.lastResort.length === before.list.lastResort.length &&
    now.isRemembered === before.isRemembered &&
    (now.doubt === undefined) === (before.doubt === undefined)
  );
}

function hasNewFailure(now: Basis, before: Basis | undefined): boolean {
  const alive = new Set(
    before?.list.members.filter(({ status }) => status === "alive").map(({ name }) => name),
  );
  return now.list.members.some(({ name, status }) => status === "failed" && alive.has(name));
}
