/**
 * The messages with which two of our members compare their user events (`events/event-repair.ts`).
 *
 * Each is a user message of SWIM: one type byte, then one msgpack record. The summary and the question have the
 * types of e206de5's summary and inventory, but other fields, so that each release takes the other's for empty ones.
 *
 * Deviation: the reference does not know these messages, and never gets one.
 */
import { WireError } from "@x/swim/wire";
import {
  flag,
  type Format,
  list,
  MsgpackReader,
  MsgpackWriter,
  record,
  text,
  unsigned,
} from "@x/swim/wire/internal";
import type { UserEventMessage } from "./message.ts";
import { userEventFormat } from "./message-codec.ts";
import {
  age,
  eventNumber,
  extra,
  id,
  lineage,
  tupleFormat,
  SESSION_LIMIT,
  sessionReports,
  summary,
  type LineageReport,
  type SessionReport,
  type DigestMessage,
} from "./session-codec.ts";

/** The most wanted ranges, and the most events, in one message. */
export const RANGE_LIMIT = 256;
export const REPAIR_EVENT_LIMIT = 4_096;
/** An answer takes no further event once it has so many bytes of them. */
export const RESPONSE_BYTES = 1_048_576;
/** That leaves room for the longest list of runs. */
const MESSAGE_BYTES_LIMIT = 2 * RESPONSE_BYTES;

/** The events of a run from `first` to before `end`. */
export interface SequenceRange {
  readonly run: number;
  readonly first: number;
  readonly end: number;
}

/** "Of these buckets I know these runs. Tell me what else you know of them, and send me the wanted events." */
export interface RepairRequest {
  readonly kind: "question";
  readonly from: string;
  readonly lineage: LineageReport;
  /** Since when the sender is a member of its cluster. */
  readonly arrivalAgeMs: number;
  /** One bit for each bucket. */
  readonly buckets: number;
  readonly known: readonly { readonly run: number; readonly end: number }[];
  /** An empty range asks only for the report on its run. */
  readonly wanted: readonly SequenceRange[];
  /** The runs in which the sender asks where to begin. The answer names them even if they are retired. */
  readonly unknown: readonly number[];
  /** The answer repeats it, so that the sender can tell a late or recorded answer from a fresh one. */
  readonly stamp: number;
  /** The sender has opened a connection for it, and reads the answer there. Earlier releases ignore this. */
  readonly wantsReply?: boolean | undefined;
}

/** The answer to a question. */
export interface RepairResponse {
  readonly kind: "answer";
  readonly from: string;
  readonly lineage: LineageReport;
  /** That of the question; 0 from an earlier release. */
  readonly stamp: number;
  readonly runs: readonly SessionReport[];
  readonly events: readonly { readonly message: UserEventMessage; readonly ageMs: number }[];
}

/** Every message of a comparison. */
export type RepairMessage = DigestMessage | RepairRequest | RepairResponse;

/** Far above the reference's types, which count from 0. Earlier releases used 0xe2 and 0xe3. */
const TYPES = { summary: 0xe0, question: 0xe1, answer: 0xe4 };

const FORMATS = {
  summary,
  question: record<RepairRequest>({
    kind: "question",
    from: ["From", text],
    lineage: ["L", lineage],
    arrivalAgeMs: ["E", age],
    buckets: ["B", unsigned(0xffff_ffff)],
    known: ["K", list(tupleFormat({ run: id, end: eventNumber }), SESSION_LIMIT, "runs")],
    wanted: [
      "W",
      list(tupleFormat({ run: id, first: eventNumber, end: eventNumber }), RANGE_LIMIT, "ranges"),
    ],
    unknown: ["U", list(id, RANGE_LIMIT, "runs")],
    stamp: ["T", id],
    wantsReply: ["C", extra(flag)],
  }),
  answer: record<RepairResponse>({
    kind: "answer",
    from: ["From", text],
    lineage: ["L", lineage],
    stamp: ["T", id],
    runs: ["R", sessionReports],
    events: [
      "E",
      list(
        tupleFormat({ message: userEventFormat, ageMs: age }),
        REPAIR_EVENT_LIMIT,
        "user events",
      ),
    ],
  }),
};

const KINDS = Object.keys(FORMATS) as RepairMessage["kind"][];

/** Encodes a message, with its type byte. */
export function encodeRepairMessage(message: RepairMessage): Uint8Array {
  const writer = new MsgpackWriter();
  writer.writeByte(TYPES[message.kind]);
  (FORMATS[message.kind] as Format<RepairMessage>).write(writer, message);
  return writer.finish();
}

/** Whether a user message has the type of a question. */
export function isRepairRequest(encoded: Uint8Array): boolean {
  return encoded[0] === TYPES.question;
}

/** @returns `undefined` for a message of another type. @throws {WireError} `too-large`, or an error of the record. */
export function decodeRepairMessage(encoded: Uint8Array): RepairMessage | undefined {
  const kind = KINDS.find((each) => TYPES[each] === encoded[0]);
  if (kind !== undefined && encoded.length > MESSAGE_BYTES_LIMIT) {
    throw new WireError(
      "too-large",
      `an anti-entropy message of ${encoded.length} bytes is too large`,
    );
  }
  return kind && FORMATS[kind].read(new MsgpackReader(encoded, 1));
}
