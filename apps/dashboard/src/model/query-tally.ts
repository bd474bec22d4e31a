/**
 * Aggregates the acks and responses of a query and tracks which members have not replied. Identical
 * responses are grouped so that 2,000 of them fit on a phone.
 */
import type { Answer, Question } from "../source/cluster-source.ts";
import { byName, type MemberView } from "./member-view.ts";

export interface AnswerGroup {
  readonly payload: string;
  readonly names: readonly string[];
}

export class QueryTally {
  isDone = false;
  readonly #expected: ReadonlySet<string>;
  readonly #acknowledged = new Set<string>();
  readonly #answered = new Set<string>();
  readonly #groups = new Map<string, string[]>();
  #missing: readonly string[] | undefined;

  constructor(question: Question, members: Iterable<MemberView>) {
    this.#expected = new Set(expectedNames(question, members));
  }

  get expectedCount(): number {
    return this.#expected.size;
  }

  get acknowledgedCount(): number {
    return this.#acknowledged.size;
  }

  get answeredCount(): number {
    return this.#answered.size;
  }

  /** The targeted members that sent neither an ack nor a response. */
  get missing(): readonly string[] {
    if (this.#missing !== undefined) return this.#missing;
    return [...this.#expected]
      .filter((name) => !this.#acknowledged.has(name) && !this.#answered.has(name))
      .toSorted(byName);
  }

  /** Responses grouped by payload, most frequent first. */
  get groups(): readonly AnswerGroup[] {
    return [...this.#groups]
      .map(([payload, names]) => ({ payload, names }))
      .toSorted((one, other) => other.names.length - one.names.length);
  }

  add(answer: Answer): void {
    if (answer.kind === "done") {
      this.isDone = true;
      this.#missing = answer.missing;
      return;
    }
    if (answer.kind === "ack") {
      this.#acknowledged.add(answer.from);
      return;
    }
    this.#answered.add(answer.from);
    const group = this.#groups.get(answer.payload);
    if (group === undefined) this.#groups.set(answer.payload, [answer.from]);
    else group.push(answer.from);
  }
}

/**
 * Predicts which members the query targets. Returns an empty array if JavaScript cannot compile a
 * tag filter. The agent still reports the missing members when the query ends.
 */
function expectedNames(question: Question, members: Iterable<MemberView>): readonly string[] {
  const names = new Set(question.nodes);
  const tests: (readonly [string, RegExp])[] = [];
  for (const [key, source] of Object.entries(question.tags)) {
    try {
      tests.push([key, new RegExp(source)]);
    } catch {
      return [];
    }
  }
  const expected: string[] = [];
  for (const { condition, name, tags } of members) {
    if (condition !== "alive" && condition !== "suspect") continue;
    if (names.size > 0 && !names.has(name)) continue;
    if (tests.every(([key, test]) => test.test(tags[key] ?? ""))) expected.push(name);
  }
  return expected;
}
