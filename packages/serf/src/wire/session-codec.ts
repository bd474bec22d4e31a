/**
 * What our members tell each other about runs (`events/sender-session.ts`): in an event, in a push/pull, and in a repair.
 *
 * Members share no clock, so a moment travels as an age in milliseconds.
 *
 * Deviation: the reference does not know these fields. It skips them, and forwards an event with them unchanged.
 */
import {
  bytes,
  flag,
  type Format,
  list,
  optional,
  record,
  text,
  unsigned,
  unsigned64,
} from "@x/swim/wire/internal";
import type { LamportTime } from "../serf-event.ts";

/** The most runs in one list, and the most clusters in a lineage. */
export const SESSION_LIMIT = 8_192;
export const CLUSTER_LIMIT = 64;
/** Ids of runs and clusters are below this, and never 0. */
export const ID_SPAN: number = 2 ** 48;
/** The numbers of a run's events begin at 1, and are below this. */
export const SEQUENCE_SPAN = 0xffff_ffff;

/** Identifies an event, or a direct query. The other fields help a member that does not know the run. */
export interface EventId {
  readonly run: number;
  readonly number: number;
  /** Whom to ask: the `nameHash` of the sender. */
  readonly sender?: number | undefined;
  /** Only in the first event of a run: the cluster in which it began. */
  readonly originCluster?: number | undefined;
  /** The sender has yet to reach the cluster that it was told to join (`events/local-session.ts`). */
  readonly isBeforeJoin?: boolean | undefined;
}

/** Which cluster a member belongs to, and since when that is one with others (`events/start-offset/cluster-lineage.ts`). */
export interface LineageReport {
  readonly cluster: number;
  /** The sender has met none of our members yet, and is going to take the lineage of the answer. */
  readonly isNew: boolean;
  /** Each cluster that it is one with, and for how long; `Infinity` for the one in which it began. */
  readonly clusters: readonly { readonly cluster: number; readonly ageMs: number }[];
}

/** What a member, the reporter, knows of a run. */
export interface SessionReport {
  readonly id: number;
  /** The cluster in which the run began; 0 if that is not known. */
  readonly originCluster: number;
  /** Where the receiver begins, if it does not know the run. */
  readonly begin: number;
  /** Where the reporter has begun itself, and its window (`events/delivery-window.ts`). */
  readonly first: number;
  readonly next: number;
  readonly end: number;
  /** Earlier events cannot be fetched any more, so the receiver gives them up. */
  readonly goneBelow: number;
  /** The age of the run; `Infinity` if the reporter knows it only from its snapshot. */
  readonly beganAgeMs: number;
  /** The age of its last event, and the Lamport time of that. */
  readonly lastAgeMs: number;
  readonly lastTime: LamportTime;
  /** A receiver that does not know the run has missed more events than it can count. */
  readonly hasUncountedLoss: boolean;
  /** The age of the event before `begin`, if it is left out for its age. Earlier releases do not tell it. */
  readonly skippedAgeMs: number;
}

/** "My runs have these sums." */
export interface DigestMessage {
  readonly kind: "summary";
  readonly from: string;
  /** 0 in the message of an earlier release, which has the same type. */
  readonly cluster: number;
  readonly salt: number;
  readonly sums: Uint8Array;
}

/** Our part of a push/pull. */
export interface EventSyncState {
  readonly summary: DigestMessage;
  readonly lineage: LineageReport;
  /** Only in the answer to a join. */
  readonly runs?: readonly SessionReport[] | undefined;
  /** The latest runs that are in no summary. */
  readonly retired: readonly SessionReport[];
}

/** A record that is written as a list, without the names of its fields. */
export function tupleFormat<Value extends object>(fields: {
  readonly [Name in keyof Value]-?: Format<Value[Name]>;
}): Format<Value> {
  const parts = Object.entries(fields) as [keyof Value & string, Format<unknown>][];
  const described = Object.fromEntries(parts.map(([name, format]) => [name, [name, format]]));
  // A record can be read from a list in the order of its description.
  const named = record<Value>(described as Parameters<typeof record<Value>>[0]);
  return {
    write(writer, value) {
      writer.writeArrayHeader(parts.length);
      for (const [name, format] of parts) format.write(writer, value[name]);
    },
    read: (reader) => named.read(reader),
  };
}

/** A field that is left out if it has no value. */
export function extra<Value>(format: Format<Value>): Format<Value | undefined> {
  return {
    omits: (value) => value === undefined,
    write: (writer, value) => format.write(writer, value as Value),
    read: (reader) => (reader.takeNil() ? undefined : format.read(reader)),
  };
}

export const id: Format<number> = unsigned(ID_SPAN - 1);
export const eventNumber: Format<number> = unsigned(SEQUENCE_SPAN);

/** Nil means "always": `Infinity`. */
export const age: Format<number> = {
  write: (writer, ms) =>
    ms > ID_SPAN ? writer.writeNil() : writer.writeUnsigned(Math.max(0, Math.round(ms))),
  read: (reader) => (reader.takeNil() ? Infinity : reader.readUnsigned(ID_SPAN)),
};

const fullEventId = tupleFormat<EventId>({
  run: id,
  number: unsigned(SEQUENCE_SPAN - 1),
  sender: extra(unsigned(0xffff_ffff)),
  originCluster: extra(id),
  isBeforeJoin: extra(flag),
});

/** Every event has one, so the list ends with its last field that has a value. Earlier releases read only two. */
export const serial: Format<EventId | undefined> = extra<EventId>({
  write(writer, { isBeforeJoin = false, number, originCluster, run, sender }) {
    const length = isBeforeJoin
      ? 5
      : originCluster !== undefined
        ? 4
        : sender !== undefined
          ? 3
          : 2;
    writer.writeArrayHeader(length);
    writer.writeUnsigned(run);
    writer.writeUnsigned(number);
    if (length === 2) return;
    for (const value of length === 3 ? [sender] : [sender, originCluster]) {
      if (value === undefined) writer.writeNil();
      else writer.writeUnsigned(value);
    }
    if (isBeforeJoin) flag.write(writer, true);
  },
  read: (reader) => fullEventId.read(reader),
});

export const lineage: Format<LineageReport> = tupleFormat({
  cluster: id,
  isNew: flag,
  clusters: list(tupleFormat({ cluster: id, ageMs: age }), CLUSTER_LIMIT, "clusters"),
});

export const sessionReports: Format<readonly SessionReport[]> = list(
  tupleFormat<SessionReport>({
    id,
    originCluster: id,
    begin: eventNumber,
    first: eventNumber,
    next: eventNumber,
    end: eventNumber,
    goneBelow: eventNumber,
    beganAgeMs: age,
    lastAgeMs: age,
    lastTime: unsigned64,
    hasUncountedLoss: flag,
    skippedAgeMs: age,
  }),
  SESSION_LIMIT,
  "runs",
);

export const summary: Format<DigestMessage> = record({
  kind: "summary",
  from: ["From", text],
  cluster: ["C", id],
  salt: ["X", unsigned(0xff)],
  sums: ["S", bytes],
});

export const standing: Format<EventSyncState | undefined> = extra(
  tupleFormat<EventSyncState>({
    summary,
    lineage,
    runs: optional(sessionReports),
    retired: sessionReports,
  }),
);
