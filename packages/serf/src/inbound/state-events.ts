/**
 * The user events in a push/pull: those of the last 512 Lamport times, and among our members the *standing*, which
 * tells a newcomer where it begins in each run.
 *
 * Deviation: the reference gives its last 512 events to everybody, however old they are. Here only the answer to a
 * join has them all, since the member that joins may want a replay. Any other state has those that came while this
 * member knew the receiver, so that clusters that become one do not run each other's plain events either.
 *
 * Source: Serf specification §8.4, §8.5.
 */
import { eventBytes } from "../core/event-bytes.ts";
import { MEETING_MS } from "../core/first-meeting.ts";
import { messageOf } from "../events/event-log.ts";
import { LISTED_MS } from "../events/runs.ts";
import type { Arrival, UserEvents } from "../events/user-event.ts";
import type { OldEvents } from "../joining/joins.ts";
import type { SerfContext } from "../serf-context.ts";
import type { LamportTime } from "../serf-event.ts";
import type { PushPullStateMessage, RecentUserEvent, UserEventMessage } from "../wire/message.ts";
import type { RunReport, Standing } from "../wire/run-codec.ts";

/** The most bytes of events (`eventBytes`) in a state that we write, and of received ones that wait. The latest stay. */
export const STATE_BYTES_LIMIT: number = 8 * 1_048_576;
/** So many bytes of events are merged in one step. Between two steps the member handles packets. */
export const SLICE_BYTES = 262_144;

type EventPart = Pick<PushPullStateMessage, "events" | "standing">;
type Slot = { readonly lamportTime: LamportTime; readonly events: RecentUserEvent[] };

/** What is known about a received state. */
export interface StateCircumstances {
  /** `undefined` unless it has come with a join. */
  readonly oldEvents: OldEvents | undefined;
  /** The event clock of the other member; `undefined` if it is not believed. */
  readonly clockTime: LamportTime | undefined;
  /** Whether it is the first state of another member. */
  readonly isFirst: boolean;
}

/** Writes and merges the events of states. */
export class StateEvents {
  readonly #context: SerfContext;
  readonly #events: UserEvents;
  /** Received events that are not merged yet, oldest first. */
  readonly #waiting = new Map<UserEventMessage, Arrival>();
  #waitingBytes = 0;

  constructor(context: SerfContext, events: UserEvents) {
    this.#context = context;
    this.#events = events;
  }

  /** @param partnerName - as in `SwimDelegate.localState`: absent in an answer. */
  write(isJoin: boolean, partnerName: string | undefined): EventPart {
    const { firstMeeting, isNumbering, lineage, nowMs, registry } = this.#context;
    const { repair, runs } = this.#events;
    const answersJoin = isJoin && partnerName === undefined;
    const metMs =
      partnerName === undefined ? registry.lastMetMs : (registry.find(partnerName)?.metMs ?? nowMs);
    // The events in the first state may have any age, and own ones from before it were meant for this cluster.
    const firstMs = answersJoin ? undefined : firstMeeting.atMs;
    const events = this.#slots(
      firstMs === undefined ? undefined : Math.max(firstMs, metMs - MEETING_MS),
    );
    if (!isNumbering) return { events };
    const unsent = firstMeeting.isAwaited ? repair.own?.run : undefined;
    const listed = answersJoin ? runs.listed(nowMs).filter((run) => run !== unsent) : undefined;
    const standing = {
      summary: repair.summary(nowMs),
      lineage: lineage.report(partnerName === undefined ? "answer" : "request", nowMs),
      runs: listed?.map((run) => run.report(Infinity, nowMs)),
      retired: runs.retiredReports(nowMs),
    };
    return { events, standing };
  }

  merge(state: PushPullStateMessage, circumstances: StateCircumstances, nowMs: number): void {
    const { clockTime, isFirst, oldEvents = "deliver" } = circumstances;
    const events = this.#events;
    const standing = this.#context.isNumbering ? state.standing : undefined;
    if (clockTime !== undefined && oldEvents === "skip-all") events.raiseMinimumTime(clockTime);
    else if (clockTime !== undefined && isFirst) {
      events.raiseMinimumTime(clockTime - BigInt(this.#context.options.eventBufferSlots));
    }
    if (isFirst) this.#begin(state, circumstances, nowMs);
    const isLeftOut = oldEvents === "leave-out" || oldEvents === "skip-all";
    let messages = isLeftOut ? [] : messagesOf(state.events);
    const wanted = oldEvents === "deliver" && standing?.runs ? messages : undefined;
    const isReplay =
      standing !== undefined && this.#mergeStanding(standing, wanted, isFirst, nowMs);
    // A state does not say which numbered events are meant for this member, or how old they are. A repair does.
    if (standing !== undefined && !isReplay && oldEvents === "deliver") {
      messages = messages.filter(({ serial }) => serial === undefined);
    }
    const way = oldEvents === "skip-listed" ? "old" : "fetched";
    // Old events are given to nobody else.
    this.#queue(messages, { way, ageMs: way === "old" || isReplay ? Infinity : 0 }, nowMs);
    if (standing !== undefined) events.handleRepair(standing.summary, nowMs);
  }

  #begin(state: PushPullStateMessage, { oldEvents }: StateCircumstances, nowMs: number): void {
    const { firstMeeting, lineage, name } = this.#context;
    const events = this.#events;
    if (state.standing === undefined && lineage.isNew) {
      events.beginTime = events.log.minimumTime;
      // Our other members notice this one by its summaries.
      events.runs.changedMs = nowMs;
    }
    const isKnown = [...(state.statusTimes ?? [])].some(([listed]) => listed === name);
    if (oldEvents === undefined || firstMeeting.isAwaited || isKnown) events.resendOwn(nowMs);
    // A stranger joins this member, whose events so far are the past of a cluster of its own.
    else if (events.repair.own !== undefined) {
      lineage.isNew = false;
      events.repair.own.confirmed = events.repair.own.run.end;
    }
  }

  /**
   * @param replayed - the events of the answer to a join, if they are wanted.
   * @returns whether they are replayed: not in a cluster that this member was in before.
   */
  #mergeStanding(
    { lineage, retired, runs = [] }: Standing,
    replayed: readonly UserEventMessage[] | undefined,
    isFirst: boolean,
    nowMs: number,
  ): boolean {
    const { order, repair } = this.#events;
    const meeting = repair.meet(lineage, nowMs);
    const isEntering =
      meeting === "adopted" ? isFirst : meeting === "united" && replayed !== undefined;
    if (isEntering) {
      const begins = new Map<number, number>();
      for (const { serial } of replayed?.toReversed() ?? []) {
        if (serial !== undefined) begins.set(serial.run, serial.number);
      }
      for (const run of runs) order.learn({ ...run, begin: begins.get(run.id) ?? run.end }, nowMs);
    }
    // Listed anew, so that the members who were away with us hear of it too.
    for (const run of retired.filter((one) => this.#isMissed(one, nowMs))) {
      const lastAgeMs = Math.min(run.lastAgeMs, LISTED_MS / 2);
      order.learn({ ...run, beganAgeMs: lastAgeMs, lastAgeMs }, nowMs);
    }
    return isEntering && replayed !== undefined;
  }

  /** Whether a retired run has events that were meant for this member. */
  #isMissed({ end, home, id, lastAgeMs, lastTime }: RunReport, nowMs: number): boolean {
    const { entryMs, lineage } = this.#context;
    const known = this.#events.runs.find(id);
    if (known !== undefined) return end > known.end;
    const sinceMs = Math.max(entryMs, lineage.sinceMs(home) ?? nowMs);
    // The age of a run from a snapshot is only that of the restart, so its time must be late enough too.
    return nowMs - lastAgeMs > sinceMs + MEETING_MS && lastTime >= this.#events.log.minimumTime;
  }

  #queue(messages: readonly UserEventMessage[], arrival: Arrival, nowMs: number): void {
    const isIdle = this.#waiting.size === 0;
    const taken = latestWithin(messages, STATE_BYTES_LIMIT - this.#waitingBytes, eventBytes);
    const droppedCount = messages.length - taken.length;
    if (droppedCount > 0) this.#context.report({ kind: "state-events-dropped", droppedCount });
    for (const message of taken) {
      this.#waiting.set(message, arrival);
      this.#waitingBytes += eventBytes(message);
    }
    if (isIdle) this.#mergeSlice(nowMs);
  }

  #mergeSlice(nowMs: number): void {
    const restBytes = this.#waitingBytes - SLICE_BYTES;
    for (const [message, arrival] of this.#waiting) {
      if (this.#waitingBytes <= restBytes) {
        this.#context.timers.set(nowMs, (dueMs) => this.#mergeSlice(dueMs));
        return;
      }
      this.#waiting.delete(message);
      this.#waitingBytes -= eventBytes(message);
      this.#events.admit(message, arrival, nowMs);
    }
  }

  /** One slot for each recent time, in a ring. @param afterMs - leaves out the events up to this moment. */
  #slots(afterMs: number | undefined): EventPart["events"] {
    const { log } = this.#events;
    const slotCount = this.#context.options.eventBufferSlots;
    const recent = log.events.filter(
      (event) => (afterMs === undefined || event.receivedMs > afterMs) && log.isRecent(event),
    );
    const slots = Array<Slot | undefined>(slotCount).fill(undefined);
    for (const event of latestWithin(recent, STATE_BYTES_LIMIT, ({ bytes }) => bytes)) {
      const { lamportTime, name, payload, serial } = messageOf(event);
      const slot = (slots[Number(lamportTime % BigInt(slotCount))] ??= { lamportTime, events: [] });
      slot.events.push({ name, payload, serial });
    }
    return slots;
  }
}

/** The events of a state, oldest first. A state does not say whether they may be coalesced. */
function messagesOf(slots: EventPart["events"] = []): readonly UserEventMessage[] {
  return slots
    .filter((slot) => slot !== undefined)
    .sort((a, b) => Number(a.lamportTime - b.lamportTime))
    .flatMap(({ events = [], lamportTime }) =>
      events.map((event) => ({ kind: "user-event", lamportTime, coalesce: false, ...event })),
    );
}

/** The last items that have at most so many bytes together. */
function latestWithin<Item>(
  items: readonly Item[],
  limitBytes: number,
  bytesOf: (item: Item) => number,
): readonly Item[] {
  let freeBytes = limitBytes;
  return items.slice(items.findLastIndex((item) => (freeBytes -= bytesOf(item)) < 0) + 1);
}
