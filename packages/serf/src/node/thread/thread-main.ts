/** The code of the thread that `startSerfThread` starts. The build turns it into `#thread-code`. */
import { Keyring } from "@x/swim";
import { serveProgram } from "@x/swim/internal";
import type { Payload } from "../../core/arguments.ts";
import { SerfError } from "../../errors.ts";
import type { QueryEvent, SerfEvent } from "../../serf-event.ts";
import type { QueryAnswer, QueryOptions, RunningQuery, StartedSerf } from "../running-serf.ts";
import type { StartSerfOptions } from "../start-options.ts";
import { startSerf } from "../start-serf.ts";
import type { BegunQuery, MemberList, SentEvent } from "./thread-values.ts";

interface RunOptions extends Omit<StartSerfOptions, "onEvent"> {
  readonly keyringKeys: readonly Uint8Array[] | undefined;
  readonly onEvent: (event: SentEvent) => void;
  readonly onStarted: () => void;
}

/** How many received queries the program can still answer. The oldest is forgotten first. */
const RECEIVED_QUERY_LIMIT = 16_384;

class Root {
  readonly #received = new Map<number, { event: QueryEvent; deadlineMs: number }>();
  readonly #asked = new Map<number, RunningQuery>();
  #lastKey = 0;
  /** The program calls nothing else before `run` has set it. */
  declare member: StartedSerf;

  async run({ keyringKeys: keys, onEvent, onStarted, ...options }: RunOptions): Promise<void> {
    this.member = await startSerf({
      ...options,
      ...(keys && { keyring: Keyring.create(keys, keys[0]) }),
      onEvent: (event) => onEvent(this.#sent(event)),
    });
    onStarted();
    await this.member.closed;
    // This throws if a file could not be closed.
    await this.member.close();
  }

  close(): void {
    // `run` throws its error.
    this.member.close().catch(() => undefined);
  }

  membersSince(known: number | undefined): MemberList | undefined {
    const revision = this.member.memberRevision;
    return revision === known ? undefined : { revision, members: this.member.members };
  }

  respond(key: number, payload: Payload): void {
    const query = this.#received.get(key);
    if (query === undefined) throw new SerfError("past-deadline", "response is past the deadline");
    query.event.respond(payload);
  }

  beginQuery(name: string, payload: Payload | undefined, options: QueryOptions): BegunQuery {
    const query = this.member.query(name, payload, options);
    const key = (this.#lastKey += 1);
    this.#asked.set(key, query);
    const { id, lamportTime, expected, deadlineMs } = query;
    return { key, id, lamportTime, expected, leftMs: deadlineMs - this.member.clock.nowMs() };
  }

  async readAnswers(key: number, options: { onAnswer(answer: QueryAnswer): void }): Promise<void> {
    for await (const answer of this.#asked.get(key) ?? []) options.onAnswer(answer);
  }

  missing(key: number): readonly string[] {
    return this.#asked.get(key)?.missing() ?? [];
  }

  closeQuery(key: number): void {
    this.#asked.get(key)?.close();
  }

  forgetQuery(key: number): void {
    this.#asked.delete(key);
  }

  #sent(event: SerfEvent): SentEvent {
    if (event.kind !== "query") return event;
    const nowMs = performance.now();
    for (const [old, { deadlineMs }] of this.#received) {
      if (deadlineMs >= nowMs && this.#received.size < RECEIVED_QUERY_LIMIT) break;
      this.#received.delete(old);
    }
    const { kind, lamportTime, id, name, payload, sourceNode, timeoutMs } = event;
    const key = (this.#lastKey += 1);
    this.#received.set(key, { event, deadlineMs: nowMs + timeoutMs });
    return { kind, lamportTime, id, name, payload, sourceNode, timeoutMs, key };
  }
}

serveProgram(new Root());
