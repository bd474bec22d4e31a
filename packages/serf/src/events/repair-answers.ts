/** The answering side of a repair (`event-repair.ts`): reports on runs, and the events that the asker lacks. */
import { ByteBudget } from "../core/byte-budget.ts";
import type { SerfContext } from "../serf-context.ts";
import {
  ANSWER_BYTES,
  encodeRepairMessage,
  REPAIR_EVENT_LIMIT,
  type AnswerMessage,
  type NumberRange,
  type QuestionMessage,
} from "../wire/repair-codec.ts";
import { messageOf } from "./event-log.ts";
import type { RunReports } from "./run-reports.ts";
import type { Runs } from "./runs.ts";

/** Writes answers, within a budget of bytes for each asker. */
export class RepairAnswers {
  readonly #context: SerfContext;
  readonly #runs: Runs;
  readonly #reports: RunReports;
  readonly #budget = new ByteBudget();

  constructor(context: SerfContext, runs: Runs, reports: RunReports) {
    this.#context = context;
    this.#runs = runs;
    this.#reports = reports;
  }

  /** @returns nothing if the asker has used up its budget. */
  to(question: QuestionMessage, nowMs: number): Uint8Array | undefined {
    const { lineage, name: from } = this.#context;
    if (nowMs < this.#budget.paidMs(question.from)) return undefined;
    const answer = encodeRepairMessage({
      kind: "answer",
      from,
      lineage: lineage.report("answer", nowMs),
      stamp: question.stamp,
      runs: this.#reports.forQuestion(question, nowMs),
      events: this.#eventsIn(question.wanted, nowMs),
    });
    this.#budget.charge(question.from, answer.length, nowMs);
    return answer;
  }

  /** The asker asks again for those that do not fit. */
  #eventsIn(wanted: readonly NumberRange[], nowMs: number): AnswerMessage["events"] {
    const events: AnswerMessage["events"][number][] = [];
    let bytes = 0;
    // The numbers that we lack count too, so that no range can keep us busy.
    let triesLeft = 16 * REPAIR_EVENT_LIMIT;
    for (const { end, first, run: id } of wanted) {
      const run = this.#runs.find(id);
      for (let number = Math.max(first, run?.goneBelow ?? end); number < end; number += 1) {
        if (bytes >= ANSWER_BYTES || events.length === REPAIR_EVENT_LIMIT) return events;
        if ((triesLeft -= 1) < 0) return events;
        const event = run?.event(number);
        if (event === undefined) continue;
        bytes += event.bytes;
        events.push({ message: messageOf(event), ageMs: nowMs - event.receivedMs });
      }
    }
    return events;
  }
}
