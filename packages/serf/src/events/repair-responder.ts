/** Responds to anti-entropy requests (`event-repair.ts`) with session reports and events. */
import { ResponseByteBudget } from "../core/response-byte-budget.ts";
import type { SerfContext } from "../serf-context.ts";
import {
  RESPONSE_BYTES,
  encodeRepairMessage,
  REPAIR_EVENT_LIMIT,
  type RepairResponse,
  type SequenceRange,
  type RepairRequest,
} from "../wire/repair-codec.ts";
import { toEventMessage } from "./event-log.ts";
import type { SessionReports } from "./session-reports.ts";
import type { SessionTable } from "./session-table.ts";

/** Builds responses, within a byte budget for each requester. */
export class RepairResponder {
  readonly #context: SerfContext;
  readonly #sessions: SessionTable;
  readonly #reports: SessionReports;
  readonly #budget = new ResponseByteBudget();

  constructor(context: SerfContext, sessions: SessionTable, reports: SessionReports) {
    this.#context = context;
    this.#sessions = sessions;
    this.#reports = reports;
  }

  /** Returns the encoded response, or `undefined` if the requester has exhausted its budget. */
  respondTo(request: RepairRequest, nowMs: number): Uint8Array | undefined {
    const { mergeHistory, name: from } = this.#context;
    if (nowMs < this.#budget.paidMs(request.from)) return undefined;
    const response = encodeRepairMessage({
      kind: "response",
      from,
      mergeHistory: mergeHistory.report("response", nowMs),
      stamp: request.stamp,
      sessions: this.#reports.forRepairRequest(request, nowMs),
      events: this.#eventsIn(request.wanted, nowMs),
    });
    this.#budget.charge(request.from, response.length, nowMs);
    return response;
  }

  /** Collects as many requested events as fit in a response. The peer requests the rest later. */
  #eventsIn(wanted: readonly SequenceRange[], nowMs: number): RepairResponse["events"] {
    const events: RepairResponse["events"][number][] = [];
    let bytes = 0;
    // Limit the lookups, including misses, so that a huge range cannot stall this member.
    let lookupsLeft = 16 * REPAIR_EVENT_LIMIT;
    for (const { end, first, sessionId: id } of wanted) {
      const session = this.#sessions.find(id);
      for (let number = Math.max(first, session?.goneBelow ?? end); number < end; number += 1) {
        if (bytes >= RESPONSE_BYTES || events.length === REPAIR_EVENT_LIMIT) return events;
        if ((lookupsLeft -= 1) < 0) return events;
        const event = session?.event(number);
        if (event === undefined) continue;
        bytes += event.bytes;
        events.push({ message: toEventMessage(event), ageMs: nowMs - event.receivedMs });
      }
    }
    return events;
  }
}
