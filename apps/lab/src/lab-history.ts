/** Runs the agent's catalogue and history recorder on what the lab's observed member sees. */
import type { SourceObserver } from "@x/dashboard/source";
import { serviceJson } from "@x/serf/services";
import { Catalogue } from "@x/services";
import { ClusterHistory } from "@x/services/internal";
import type { Activity, LabMember } from "./worker-messages.ts";

/** The history of one process of the observed member. */
export class LabHistory {
  readonly #catalogue = new Catalogue<LabMember>();
  readonly #history: ClusterHistory;
  /** The simulated time of the latest activity. */
  #nowMs: number;
  #delivered = { cursor: "", revision: -1 };

  constructor(self: string, startMs: number) {
    this.#nowMs = startMs;
    this.#catalogue.update({ self }, startMs);
    this.#history = new ClusterHistory(this.#catalogue, "agent", startMs);
    this.#catalogue.subscribe(({ members }) => this.#history.observe(members, this.#nowMs));
  }

  record(activity: Exclude<Activity, { kind: "started" }>): void {
    const { atMs } = activity;
    this.#nowMs = atMs;
    if (activity.kind === "membership") this.#catalogue.update(activity.update, atMs);
    else if (activity.kind === "paused") this.#history.addPause(activity.fromMs, atMs);
    else this.#history.addMessage(activity.message, atMs);
  }

  /** Passes on what has changed since the previous call. */
  deliver(observer: SourceObserver): void {
    const [catalogue, history] = [this.#catalogue, this.#history];
    const page = history.after(this.#delivered.cursor);
    const isChanged = catalogue.revision !== this.#delivered.revision;
    this.#delivered = { cursor: page.cursor, revision: catalogue.revision };
    observer.historyRead(page);
    if (!isChanged) return;
    const members = catalogue.members().map(({ name, address, port, tags, protocol }) => {
      return { name, address: `${address}:${port}`, tags, protocol, ...history.conditionOf(name) };
    });
    observer.membersListed(members, this.#nowMs);
    observer.servicesListed(catalogue.services().map((service) => serviceJson(service)));
  }
}
