/**
 * The instances that a program announces on its member. Every decision is that of `applyChange`: this
 * file gives it the time, and announces its states.
 */
import {
  type AcceptedChange,
  applyChange,
  type CheckState,
  DOCUMENT_QUERY,
  DOCUMENT_TAG,
  emptyMember,
  fieldsOf,
  findInstance,
  type InstanceEntry,
  type MemberChange,
  type MemberState,
  type Now,
  readDocumentTag,
  readWithheld,
  serviceTagName,
  tagsWhere,
  waitMsOf,
  WITHHELD_TAG,
} from "@x/services/internal";
import { documentHash } from "@x/services/node";
import { shownValue } from "@x/swim/core/internal";
import type { SubscribeOptions } from "@x/swim/node";
import { SerfError } from "../../errors.ts";
import type { Tags } from "../../member.ts";
import { respondWithin } from "../../services/answer-room.ts";
import type { StartedSerf } from "../running-serf.ts";
import { keepTags } from "../tag-changes.ts";
import { Alarm } from "./alarm.ts";
import { TagAnnouncer } from "./tag-announcer.ts";

/** An instance has two checks: what its program has set, and what its function finds. The worse one counts. */
export type Source = "state" | "check";

const SOURCES: readonly Source[] = ["state", "check"];

/** One for each source. Nobody runs this kind. Its time begins only with a heartbeat, and these get results instead. */
const CHECKS = [{ ttl: "1h", rise: 1, fall: 1 }, { ttl: "1h" }];

const ofMembers = new WeakMap<StartedSerf, OwnServices>();

/** The services of one member, until it is closed. */
export class OwnServices {
  readonly #serf: StartedSerf;
  readonly #announcer: TagAnnouncer;
  readonly #alarm: Alarm;
  /** By the ids of instances. Each aborts when its instance is gone. */
  readonly #lives = new Map<string, AbortController>();
  /** The ids of those with a check or a state. */
  readonly #judged = new Set<string>();
  #state = emptyMember({ hash: documentHash });
  #servesDocuments = false;

  private constructor(serf: StartedSerf) {
    this.#serf = serf;
    this.#alarm = new Alarm(serf.clock, () => this.#follow({ kind: "time" }));
    this.#announcer = new TagAnnouncer(serf, this.#state, {
      clock: serf.clock,
      state: () => this.#state,
      onFailure: (error) => this.#warnOfFailure(error),
    });
    keepTags(serf, (wanted, deleted) => this.#fit(wanted, deleted));
    void serf.closed.then(() => {
      this.#alarm.cancel();
      this.#announcer.close();
      for (const life of this.#lives.values()) life.abort();
    });
  }

  /** Those of this member. */
  static of(serf: StartedSerf): OwnServices {
    const services = ofMembers.get(serf) ?? new OwnServices(serf);
    ofMembers.set(serf, services);
    return services;
  }

  /**
   * Adds an instance, in the place of any with its id.
   *
   * @param first - the first results. A source without one passes.
   * @returns its id; a signal that aborts when it is gone; and a promise that resolves when the cluster has been told.
   * @throws {RangeError} with its faults.
   */
  add(
    entry: InstanceEntry,
    first: Readonly<Record<Source, CheckState | undefined>>,
  ): { readonly id: string; readonly gone: AbortSignal; readonly told: Promise<void> } {
    const before = this.#withMemberTags();
    const services = [{ ...entry, checks: CHECKS }];
    const registered = this.#tried(before, { kind: "register", services });
    const id = registered.added[0]?.fields.id ?? "";
    let { state } = registered;
    for (const source of SOURCES) {
      const result = resultOf(state, { id, source, said: first[source] ?? "passing" });
      state = this.#tried(state, { ...result, isFirst: true }).state;
    }
    if (DOCUMENT_TAG in before.otherTags && !(DOCUMENT_TAG in state.otherTags)) {
      throw new RangeError(
        `this member's services are announced by another program: give ${shownValue(id)} only a name and a port, or register it there`,
      );
    }
    const replaced = findInstance(before, id)?.definition.fields;
    if (replaced !== undefined) this.#end(replaced.id);
    if (replaced !== undefined && replaced.port !== entry.port) {
      process.emitWarning(
        `${shownValue(id)} takes the place of the instance at port ${replaced.port}: to keep both, give each an id of its own`,
        { code: "SERVICE_REPLACED" },
      );
    }
    const life = new AbortController();
    if (this.#serf.state === "shutdown") life.abort();
    this.#lives.set(id, life);
    if ((first.state ?? first.check) !== undefined) this.#judged.add(id);
    this.#adopt(state);
    const told = this.#announcer.announce({ isRepeated: true }).catch(ignoreSlowGossip);
    return { id, gone: life.signal, told };
  }

  /** Takes a new result. @throws {RangeError} if no instance has this id. */
  report(given: string, source: Source, said: CheckState): void {
    const id = findInstance(this.#state, given)?.definition.fields.id;
    if (id === undefined) {
      const ids = fieldsOf(this.#state).map((fields) => fields.id);
      throw new RangeError(
        `this member has announced no instance ${shownValue(given)}: its ids are ${shownValue(ids)}`,
      );
    }
    this.#judged.add(id);
    this.#follow(resultOf(this.#state, { id, source, said }));
  }

  /** A member that leaves announces nothing more. */
  #follow(change: MemberChange): void {
    const before = this.#state;
    this.#adopt(this.#tried(before, change).state);
    if (this.#state.tags === before.tags || this.#serf.state !== "alive") return;
    try {
      this.#adopt(this.#withMemberTags());
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
      // The tags were set past `#fit`. The state matters more, so the earlier ones come back.
      this.#warnOfFailure(error);
    }
    this.#announcer.announceSoon();
  }

  #warnOfFailure(error: Error): void {
    if (this.#serf.state !== "alive" || isSlowGossip(error)) return;
    process.emitWarning(`announcing the state of a service: ${error.message}`, {
      code: "SERVICE_TAGS",
    });
  }

  #adopt(state: MemberState): void {
    this.#state = state;
    if (this.#serf.state === "shutdown") return;
    const now = this.#now();
    this.#alarm.set(now.monotonicMs + waitMsOf(state, now));
    if (!(DOCUMENT_TAG in state.tags) || DOCUMENT_TAG in state.otherTags) return;
    this.#announcer.documents.add(state.document);
    if (!this.#servesDocuments) void this.#serveDocuments();
  }

  /** The member has the last word on its other tags, since a call that has passed `#fit` may still fail. */
  #withMemberTags(): MemberState {
    const tags = this.#withoutOwn(this.#serf.localMember.tags);
    return this.#tried(this.#state, { kind: "tags", tags }).state;
  }

  /**
   * Leaves room for every later state of the instances. A program that deletes or changes the tag of a
   * service without a check or a state takes that service over.
   */
  #fit(wanted: Tags, deleted: readonly string[]): Tags {
    const known = [this.#state.tags, this.#serf.localMember.tags];
    const touched = fieldsOf(this.#state).filter(({ service }) => {
      const tag = serviceTagName(service);
      if (!Object.hasOwn(wanted, tag)) return deleted.includes(tag);
      return known.every((tags) => tags[tag] !== wanted[tag]);
    });
    const overruled = touched.find(({ id }) => this.#judged.has(id));
    const taken = overruled === undefined ? touched : [];
    let state = this.#state;
    try {
      for (const { id } of taken) state = this.#tried(state, { kind: "deregister", id }).state;
      state = this.#tried(state, { kind: "tags", tags: this.#withoutOwn(wanted) }).state;
    } catch (cause) {
      if (!(cause instanceof RangeError)) throw cause;
      throw new SerfError("tags-too-large", cause.message, { cause });
    }
    if (overruled !== undefined) {
      process.emitWarning(
        `the tag ${serviceTagName(overruled.service)} stays as announceService has set it: use setServiceState`,
        { code: "SERVICE_TAGS" },
      );
    }
    for (const { id } of taken) this.#end(id);
    this.#adopt(state);
    return state.tags;
  }

  /** The tags may be an old copy of the member's. The core itself takes out the port tags of its instances. */
  #withoutOwn(tags: Tags): Tags {
    return tagsWhere(tags, (tag) => {
      if (tag === DOCUMENT_TAG)
        return !this.#announcer.documents.has(readDocumentTag(tags)?.hash ?? "");
      return (
        tag !== WITHHELD_TAG ||
        !fieldsOf(this.#state).some(({ service }) => readWithheld(tags, service))
      );
    });
  }

  #end(id: string): void {
    this.#lives.get(id)?.abort();
    this.#lives.delete(id);
    this.#judged.delete(id);
  }

  async #serveDocuments(): Promise<void> {
    this.#servesDocuments = true;
    const { name } = this.#serf.localMember;
    const { documents } = this.#announcer;
    const reading: SubscribeOptions = { isBystander: true };
    for await (const event of this.#serf.events(reading)) {
      if (event.kind !== "query" || event.name !== DOCUMENT_QUERY) continue;
      respondWithin(event, name, (byteLimit) => documents.answer(event.payload, byteLimit));
    }
  }

  #tried(before: MemberState, change: MemberChange): AcceptedChange {
    const outcome = applyChange(before, change, this.#now());
    if (outcome.faults === undefined) return outcome;
    throw new RangeError(outcome.faults.map(({ message }) => message).join("\n"));
  }

  #now(): Now {
    return { monotonicMs: this.#serf.clock.nowMs(), unixMs: Date.now() };
  }
}

function resultOf(
  state: MemberState,
  { id, source, said }: { readonly id: string; readonly source: Source; readonly said: CheckState },
): Extract<MemberChange, { readonly kind: "result" }> {
  const check = findInstance(state, id)?.checks[SOURCES.indexOf(source)];
  return { kind: "result", key: check?.key ?? "", state: said, output: "" };
}

function isSlowGossip(error: unknown): boolean {
  return error instanceof SerfError && error.code === "broadcast-timeout";
}

/** The tags have changed all the same, and go on spreading. */
export function ignoreSlowGossip(error: unknown): void {
  if (!isSlowGossip(error)) throw error;
}
