/**
 * Reports to a `ttl` check whether the files follow the cluster, so that every view and alert shows it
 * when they do not. If the process dies, the reports end, and the check fails by its time.
 */
import type { ClusterAgent } from "../agent/cluster-agent.ts";

/** How often the same state is reported again, in milliseconds. */
const HEARTBEAT_INTERVAL_MS = 5_000;

export class TemplateHeartbeat {
  readonly #agent: ClusterAgent;
  readonly #id: string;
  readonly #report: (text: string) => void;
  #timer: NodeJS.Timeout | undefined;
  /** Reports are sent one after the other, so that an older one never comes last. */
  #sending: Promise<boolean> = Promise.resolve(true);
  #error = "";
  #reportedRejection = "";
  #isClosed = false;

  /** @param id - of an instance on the agent's own member. */
  constructor(agent: ClusterAgent, id: string, report: (text: string) => void) {
    this.#agent = agent;
    this.#id = id;
    this.#report = report;
  }

  /**
   * Reports now, and again until the next call.
   *
   * @param fault - why a file or a command has failed; empty if none has.
   * @returns whether the agent has taken the report.
   */
  send(fault: string): Promise<boolean> {
    this.#error = fault;
    this.#sending = this.#sending.then(async () => {
      clearTimeout(this.#timer);
      const isTaken = await this.#sendOnce(this.#error);
      const repeat = (): void => void this.send(this.#error);
      if (!this.#isClosed) this.#timer = setTimeout(repeat, HEARTBEAT_INTERVAL_MS).unref();
      return isTaken;
    });
    return this.#sending;
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
  }

  async #sendOnce(fault: string): Promise<boolean> {
    const { services, link } = this.#agent;
    const lack = link.isAnswering ? link.incomplete : undefined;
    const notReady = link.isReady ? "" : `output files are not being updated: ${link.fault}`;
    const waiting = lack === undefined ? notReady : `the service list is incomplete: ${lack}`;
    const state = fault === "" ? (waiting === "" ? "passing" : "warning") : "critical";
    let refusal = "";
    try {
      await services.heartbeat({ id: this.#id, state, output: fault || waiting });
    } catch (error) {
      refusal = `Failed to send a heartbeat to the TTL check of ${JSON.stringify(this.#id)}: ${(error as Error).message}`;
    }
    if (refusal !== "" && refusal !== this.#reportedRejection && !this.#isClosed)
      this.#report(refusal);
    this.#reportedRejection = refusal;
    return refusal === "";
  }
}
