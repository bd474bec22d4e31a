/**
 * Logs other members' drains and instance changes, so that any agent's log shows what happened even
 * after the affected machine is gone.
 *
 * Instance IDs are found only in service documents, which the agent never fetches just for logging.
 * The IDs therefore appear in the log only once a consumer is reading the catalogue, which causes
 * the documents to be fetched.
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
   * What to log when the catalogue reports a change for this member. A service document arrives
   * later than the member's tags, and its arrival must not be mistaken for a change of state.
   *
   * - `first`: the tags are unchanged since the member was discovered. Only drains are logged.
   * - `logged`: the current state has already been logged from the tags. Nothing is logged.
   * - `changed`: the tags have changed. Both drains and state changes are logged.
   */
  readonly stage: "first" | "logged" | "changed";
}

/**
 * Logs the drains and instance changes of other members. The local member is skipped, because its
 * changes are logged in more detail elsewhere.
 */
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

  /**
   * Logs the changes that are visible in a member's tags. Reports are used instead of member events
   * because events are coalesced, which could hide a short drain.
   */
  handleReport(report: SerfReport | SwimReport): void {
    if (report.kind !== "member-changed" || report.member.name === this.#localName) return;
    const { name, tags } = report.member;
    const seen = this.#seen.get(name);
    if (report.change === "reap") return void this.#seen.delete(name);
    if (seen?.tags === tags) return;
    this.#seen.set(name, { tags, stage: seen === undefined ? "first" : "changed" });
    const before = { name, tags: seen?.tags ?? {} };
    this.#logDrainLines(drainLines(tagDrainFacts(before), tagDrainFacts(report.member)));
    if (this.#hasCatalogue) return;
    const [old, now] = [tagInstanceFacts(before), tagInstanceFacts(report.member)];
    this.#logDrainLines(drainLines(old, now));
    if (seen === undefined) return;
    // Members with and without a service document are logged in different forms. When the form
    // changes, ignore the old states so that they are not logged as removed.
    const isSameForm = hasDocument(before.tags) === hasDocument(tags) || now.states.size === 0;
    this.#logStateLines(stateLines(isSameForm ? old : { ...old, states: new Map() }, now));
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
        // A member that is only remembered from before a restart has no entry in `#seen`. It
        // defaults to the stage `logged`, so nothing is logged for it.
        const { stage = "logged" } = this.#seen.get(name) ?? {};
        if (stage !== "logged") this.#logDrainLines(drainLines(old, now));
        if (stage === "changed") this.#logStateLines(stateLines(old, now));
      }
    });
  }

  #logDrainLines(lines: readonly string[]): void {
    for (const line of lines) this.#logDrain("INFO", line);
  }

  #logStateLines(lines: readonly string[]): void {
    for (const line of lines) this.#logState("INFO", line);
  }
}

function hasDocument(tags: Tags): boolean {
  return readDocumentTag(tags) !== undefined;
}
