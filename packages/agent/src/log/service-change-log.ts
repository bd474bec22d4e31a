/**
 * Logs the drains of other members, and each change of their instances. So the log of any agent tells
 * what happened, also after the drained machine is gone.
 *
 * An agent fetches no document for its log. So it names the ids only once its catalogue has a reader.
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

/** What was seen last of a member. */
interface LastSeen {
  readonly tags: Tags;
  /**
   * What a member has when it is first seen, or what its tags have told already, is no change, though
   * its document comes later.
   */
  readonly stage: "first" | "told" | "changed";
}

/** The own member is left out, since the agent knows more of it than it announces. */
export class ServiceChangeLog {
  readonly #localName: string;
  /** Each has its own limit, so that flapping services cannot hide a drain. */
  readonly #logDrain: WriteLine;
  readonly #logState: WriteLine;
  readonly #seen = new Map<string, LastSeen>();
  #hasCatalogue = false;

  constructor(ownName: string, log: WriteLine) {
    this.#localName = ownName;
    this.#logDrain = limitLines("drains of other members", log);
    this.#logState = limitLines("services of other members", log);
  }

  /** Takes reports and not events, since those are coalesced and would miss a short drain. */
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
    // Port tags and letters are told differently, but a service does not go when its member gets a document.
    const isSameForm = hasDocument(before.tags) === hasDocument(tags) || now.states.size === 0;
    this.#states(stateLines(isSameForm ? old : { ...old, states: new Map() }, now));
  }

  /** Takes the instances from this catalogue from now on. Only the first call counts. */
  follow(catalogue: CatalogueView): void {
    if (this.#hasCatalogue) return;
    this.#hasCatalogue = true;
    for (const [name, { tags }] of this.#seen) this.#seen.set(name, { tags, stage: "told" });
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
        // A missing member has not been seen.
        const { stage = "told" } = this.#seen.get(name) ?? {};
        if (stage !== "told") this.#drains(drainLines(old, now));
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
