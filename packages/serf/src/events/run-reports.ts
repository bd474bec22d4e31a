/** Chooses the runs on which this member reports to another one, and since when their events are meant for that one. */
import { HISTORY_MS } from "../core/event-ages.ts";
import { MEETING_MS } from "../core/first-meeting.ts";
import type { SerfContext } from "../serf-context.ts";
import type { QuestionMessage } from "../wire/repair-codec.ts";
import { RUN_LIMIT, type RunReport } from "../wire/run-codec.ts";
import type { OwnRun } from "./own-run.ts";
import type { Run } from "./run.ts";
import type { Runs } from "./runs.ts";

/** Writes the reports in answers. */
export class RunReports {
  readonly #context: SerfContext;
  readonly #runs: Runs;
  readonly #own: OwnRun;

  constructor(context: SerfContext, runs: Runs, own: OwnRun) {
    this.#context = context;
    this.#runs = runs;
    this.#own = own;
  }

  /** For the answer to a join. The member that joins asks for the runs that are left out. */
  forNewcomer(nowMs: number): readonly RunReport[] {
    const unsent = this.#context.firstMeeting.isAwaited ? this.#own.run : undefined;
    const listed = this.#runs.listed(nowMs).filter((run) => run !== unsent);
    return listed.flatMap((run) => this.#withBeginning(run, Infinity, nowMs) ?? []);
  }

  /** On the runs that a question names, and on those in its buckets of which the asker knows less. */
  forQuestion(question: QuestionMessage, nowMs: number): readonly RunReport[] {
    const mergerMs = this.#context.lineage.sinceMsOf(question.lineage, nowMs);
    const ends = new Map(question.known.map(({ end, run }) => [run, end]));
    const wanted = new Set(question.wanted.map(({ run }) => this.#runs.find(run)));
    const unknown = question.unknown.map((id) => this.#runs.find(id));
    const ahead = this.#runs
      .listedIn(question.buckets, nowMs)
      .filter(({ id, window }) => window.end > (ends.get(id) ?? 0));
    const reports = [...new Set([...wanted, ...unknown, ...ahead])].flatMap((run) => {
      if (run?.isReportable !== true) return [];
      const hasAskerBegun = wanted.has(run) || ends.has(run.id);
      if (hasAskerBegun) return run.report(Infinity, nowMs);
      const arrivalMs = Math.max(mergerMs(run.dates.originCluster), nowMs - question.arrivalAgeMs);
      return this.#withBeginning(run, arrivalMs - MEETING_MS, nowMs) ?? [];
    });
    return reports.slice(0, RUN_LIMIT);
  }

  /** A report for a member that has yet to begin in the run. @returns nothing if another member may know better. */
  #withBeginning(run: Run, sinceMs: number, nowMs: number): RunReport | undefined {
    const { dates, window } = run;
    if (run === this.#own.run) {
      // Until this member has reached its cluster, whoever meets it gets its events of the last minute.
      const latestMs = this.#own.isBeforeJoin(nowMs) ? nowMs - HISTORY_MS : Infinity;
      return run.report(Math.min(sinceMs, latestMs), nowMs);
    }
    if (dates.mayOthersKnowBetter(dates.advise(sinceMs, window), sinceMs, nowMs)) return undefined;
    return run.report(sinceMs, nowMs);
  }
}
