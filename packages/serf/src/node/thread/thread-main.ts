/** The code of the thread that `startSerfThread` starts. The build turns it into `#thread-code`. */
import { Keyring } from "@x/swim";
import { loggerOf, type LogWriter, serveProgram, systemClock } from "@x/swim/internal";
import type { Payload } from "../../core/arguments.ts";
import { SerfError } from "../../errors.ts";
import { DeadlineMap } from "../../queries/deadline-map.ts";
import type { QueryEvent, SerfEvent } from "../../serf-event.ts";
import type { QueryAnswer, QueryOptions, RunningQuery, LocalSerf } from "../running-serf.ts";
import type { SerfOverflow } from "../lost-events.ts";
import type { StartSerfOptions } from "../start-options.ts";
import { startSerfTelling } from "../start-serf.ts";
import {
  type BegunQuery,
  type MemberList,
  type QueryProgress,
  type SentEvent,
} from "./thread-values.ts";

interface RunOptions extends Omit<StartSerfOptions, "onEvent"> {
  readonly keyringKeys: readonly Uint8Array[] | undefined;
  readonly onEvent: (event: SentEvent | SerfOverflow) => void;
  readonly onLogLine: LogWriter | undefined;
  readonly onStarted: () => void;
}

/** How many received queries the program can still answer. The oldest is forgotten first. */
const RECEIVED_QUERY_LIMIT = 16_384;

class Root {
  readonly #received = new DeadlineMap<number, QueryEvent["respond"]>({
    count: RECEIVED_QUERY_LIMIT,
  });
  readonly #asked = new Map<number, RunningQuery>();
  #lastKey = 0;
  /** The program calls nothing else before `run` has set it. */
  declare member: LocalSerf;

  async run({
    keyringKeys: keys,
    onEvent,
    onLogLine,
    onStarted,
    ...options
  }: RunOptions): Promise<void> {
    this.member = await startSerfTelling(
      {
        ...options,
        ...(keys && { keyring: Keyring.create(keys, keys[0]) }),
        ...(onLogLine && { log: loggerOf(onLogLine) }),
        onEvent: (event) => onEvent(this.#sent(event)),
      },
      onEvent,
    );
    onStarted();
    await this.member.closed;
    // This throws if a file could not be closed.
    await this.member.close();
  }

  /** @returns how many own events were not sent. */
  close(): number {
    let unsentCount = 0;
    // `run` throws its error.
    this.member.close({ onUnsent: (count) => (unsentCount = count) }).catch(() => undefined);
    return unsentCount;
  }

  nowMs(): number {
    return systemClock.nowMs();
  }

  membersSince(known: number | undefined): MemberList | undefined {
    const revision = this.member.memberRevision;
    return revision === known ? undefined : { revision, members: this.member.members };
  }

  respond(key: number, payload: Payload): void {
    const respond = this.#received.find(key, this.nowMs());
    if (respond === undefined)
      throw new SerfError("past-deadline", "response is past the deadline");
    respond(payload);
  }

  beginQuery(name: string, payload: Payload | undefined, options: QueryOptions): BegunQuery {
    const query = this.member.query(name, payload, options);
    const key = (this.#lastKey += 1);
    this.#asked.set(key, query);
    const leftMs = query.deadlineMs - this.member.clock.nowMs();
    return { key, id: query.id, leftMs, progress: progressOf(query) };
  }

  async readAnswers(
    key: number,
    options: { onAnswer(answer: QueryAnswer): void },
  ): Promise<QueryProgress | undefined> {
    for await (const answer of this.#asked.get(key) ?? []) options.onAnswer(answer);
    return this.progress(key);
  }

  progress(key: number): QueryProgress | undefined {
    const query = this.#asked.get(key);
    return query && progressOf(query);
  }

  closeQuery(key: number): void {
    this.#asked.get(key)?.close();
  }

  forgetQuery(key: number): void {
    this.#asked.delete(key);
  }

  #sent(event: SerfEvent): SentEvent {
    if (event.kind !== "query") return event;
    const { respond, ...query } = event;
    const sentMs = this.nowMs();
    const key = (this.#lastKey += 1);
    this.#received.add(key, respond, sentMs + query.timeoutMs, sentMs);
    return { ...query, key, sentMs };
  }
}

function progressOf(query: RunningQuery): QueryProgress {
  return { lamportTime: query.lamportTime, expected: query.expected, missing: query.missing() };
}

serveProgram(new Root());
