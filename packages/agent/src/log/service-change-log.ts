/**
 * Logs other members' drains and instance changes, so that any agent's log shows what happened even
 * after the affected machine is gone.
 *
 * The agent never fetches service documents just for logging. Instance IDs therefore appear only
 * once the catalogue has a consumer.
 */
import type { SerfReport, Tags } from "@x/serf";
import type { CatalogueView, Instance } from "@x/serf/services";
import { readDocumentTag } from "@x/services/internal";
import type { SwimReport } from "@x/swim";
import { limitLines, type WriteLine } from "./line-limit.ts";
import {
  drainLines,
  instanceFacts,
  stateLines,
  tagDrainFacts,
  tagInstanceFacts,
} from "./service-change-messages.ts";

/** The last observed state of a member. */
interface LastSeen {
  readonly tags: Tags;
  /**
   * Prevents a late service document from being logged as a change. `first` means that the member
   * is unchanged since it was discovered, and `logged` that its state was already logged from its
   * tags.
   */
  readonly stage: "first" | "logged" | "changed";
}

/** Skips the local member, whose changes are logged in more detail elsewhere. */
export class ServiceChangeLog {
  readonly #localName: string;
  /**
   * Drains and state changes have separate rate limits, so that flapping services cannot hide a
   * drain.
   */
  readonly #logDrain: WriteLine;
  readonly #logState: WriteLine;
  readonly #seen = new Map<string, LastSeen>();
  #hasCatalogue = false;

  constructor(ownName: string, log: WriteLine) {
    this.#localName = ownName;
    this.#logDrain = limitLines("drains of other members", log);
    this.#logState = limitLines("services of other members", log);
  }

  /** Uses reports because member events are coalesced, which could hide a short drain. */
  handleReport(report: SerfReport | SwimReport): void {
    if (report.kind !== "member-changed" || report.member.name === this.#localName) return;
    const { name, tags } = report.member;
    const seen = this.#seen.get(name);
    if (report.change === "reap") return void this.#seen.delete(name);
    if (seen?.tags === tags) return;
    this.#seen.set(name, { tags, stage: seen === undefined ? "first" : "changed" });
    const before = { name, tags: seen?.tags ?? {} };
    this.#drains(drainLines(tagDrainFacts(before), tagDrainFacts(report.member)));
    if (this.#hasCatalogue) return;
    const [old, now] = [tagInstanceFacts(before), tagInstanceFacts(report.member)];
    this.#drains(drainLines(old, now));
    if (seen === undefined) return;
    // Members with and without a service document are logged in different forms. When the form
    // changes, ignore the old states so that they are not logged as removed.
    const isSameForm = hasDocument(before.tags) === hasDocument(tags) || now.states.size === 0;
    this.#states(stateLines(isSameForm ? old : { ...old, states: new Map() }, now));
  }

  /**
   * Switches from tags to the catalogue as the source of instance changes. Later calls are ignored.
   */
  follow(catalogue: CatalogueView): void {
    if (this.#hasCatalogue) return;
    this.#hasCatalogue = true;
    for (const [name, { tags }] of this.#seen) this.#seen.set(name, { tags, stage: "logged" });
    const known = new Map<string, readonly Instance[]>(
      catalogue.members().map(({ name }) => [name, catalogue.instancesOn(name)]),
    );
    catalogue.subscribe(({ members }) => {
      for (const name of members) {
        const [before = [], after] = [known.get(name), catalogue.instancesOn(name)];
        if (name === this.#localName || catalogue.member(name) === undefined) {
          known.delete(name);
          continue;
        }
        known.set(name, after);
        const [old, now] = [instanceFacts(before), instanceFacts(after)];
        // A missing member has no entry in `#seen`, so nothing is logged for it.
        const { stage = "logged" } = this.#seen.get(name) ?? {};
        if (stage !== "logged") this.#drains(drainLines(old, now));
        if (stage === "changed") this.#states(stateLines(old, now));
      }
    });
  }

  #drains(lines: readonly string[]): void {
    for (const line of lines) this.#logDrain("INFO", line);
  }

  #states(lines: readonly string[]): void {
    for (const line of lines) this.#logState("INFO", line);
  }
}

function hasDocument(tags: Tags): boolean {
  return readDocumentTag(tags) !== undefined;
}
