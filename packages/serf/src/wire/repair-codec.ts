/**
 * The messages with which two of our members compare their user events (`events/event-repair.ts`).
 *
 * Each is a user message of SWIM: one type byte, then one msgpack record.
 *
 * Deviation: the reference does not know these messages, and never gets one.
 */
import {
  checkedCount,
  flag,
  list,
  MsgpackReader,
  MsgpackWriter,
  record,
  text,
  unsigned64,
  WireError,
  type Format,
} from "@x/swim/wire";
import type { LamportTime } from "../serf-event.ts";
import type { UserEventMessage } from "./message.ts";
import { userEventFormat } from "./message-codec.ts";

/** The most ranges, fingerprints and events in one message. */
export const RANGE_LIMIT = 64;
export const FINGERPRINT_LIMIT = 65_536;
export const REPAIR_EVENT_LIMIT = 4_096;

const FINGERPRINT_BYTES = 6;
/** Fingerprints are whole numbers below this. */
export const FINGERPRINT_SPAN: number = 2 ** (8 * FINGERPRINT_BYTES);

/** The Lamport times from `first` to `last`, both included. */
export interface TimeRange {
  readonly first: LamportTime;
  readonly last: LamportTime;
}

/** "In each of these ranges, the fingerprints of my events have this sum." */
export interface SummaryMessage {
  readonly kind: "summary";
  readonly from: string;
  /** In order, without overlap. */
  readonly ranges: readonly TimeRange[];
  readonly sums: readonly number[];
}

/** "In these ranges I have the events with these fingerprints. Send me all others." */
export interface InventoryMessage {
  readonly kind: "inventory";
  readonly from: string;
  /** In order, without overlap. */
  readonly ranges: readonly TimeRange[];
  readonly fingerprints: readonly number[];
  /** It answers an inventory, and must not be answered by another. */
  readonly isReply: boolean;
}

/** The answer to an inventory, oldest first. */
export interface MissingEventsMessage {
  readonly kind: "missing-events";
  readonly events: readonly UserEventMessage[];
}

/** A further answer to an inventory: "My events of these times are from before we met. You have not lost them." */
export interface WithheldMessage {
  readonly kind: "withheld";
  readonly ranges: readonly TimeRange[];
}

/** Every message of a comparison. */
export type RepairMessage =
  | SummaryMessage
  | InventoryMessage
  | MissingEventsMessage
  | WithheldMessage;

/** The first and last time of each range, in one list. */
const ranges: Format<readonly TimeRange[]> = {
  write(writer, values) {
    writer.writeArrayHeader(2 * values.length);
    for (const { first, last } of values) {
      writer.writeUnsigned64(first);
      writer.writeUnsigned64(last);
    }
  },
  read(reader) {
    const count = checkedCount(reader.readArrayHeader() / 2, RANGE_LIMIT, "ranges");
    const values: TimeRange[] = [];
    while (values.length < count) {
      const range = { first: unsigned64.read(reader), last: unsigned64.read(reader) };
      // With overlapping ranges, a short message could make us read all our events many times.
      if (range.first > range.last || range.first <= (values.at(-1)?.last ?? -1n)) {
        throw new WireError("out-of-range", "ranges of Lamport times are not in order");
      }
      values.push(range);
    }
    return values;
  },
};

/** One byte string, the lowest byte of each number first. */
const fingerprints: Format<readonly number[]> = {
  write(writer, values) {
    const view = new DataView(new ArrayBuffer(values.length * FINGERPRINT_BYTES));
    for (const [index, value] of values.entries()) {
      view.setUint32(index * FINGERPRINT_BYTES, value % 2 ** 32, true);
      view.setUint16(index * FINGERPRINT_BYTES + 4, Math.floor(value / 2 ** 32), true);
    }
    writer.writeRaw(new Uint8Array(view.buffer));
  },
  read(reader) {
    const { buffer, byteLength, byteOffset } = reader.readRawCopy();
    const view = new DataView(buffer, byteOffset, byteLength);
    const length = Math.floor(byteLength / FINGERPRINT_BYTES);
    checkedCount(length, FINGERPRINT_LIMIT, "fingerprints");
    return Array.from({ length }, (_, index) => {
      const at = index * FINGERPRINT_BYTES;
      return view.getUint32(at, true) + view.getUint16(at + 4, true) * 2 ** 32;
    });
  },
};

/** Far above the reference's types, which count from 0. */
const FIRST_TYPE = 0xe0;

/** In the order of their type bytes. */
const FORMATS = {
  summary: record<SummaryMessage>({
    kind: "summary",
    from: ["From", text],
    ranges: ["Ranges", ranges],
    sums: ["Sums", fingerprints],
  }),
  inventory: record<InventoryMessage>({
    kind: "inventory",
    from: ["From", text],
    ranges: ["Ranges", ranges],
    fingerprints: ["Have", fingerprints],
    isReply: ["Reply", flag],
  }),
  "missing-events": record<MissingEventsMessage>({
    kind: "missing-events",
    events: ["Events", list(userEventFormat, REPAIR_EVENT_LIMIT, "user events")],
  }),
  withheld: record<WithheldMessage>({ kind: "withheld", ranges: ["Ranges", ranges] }),
};

const KINDS = Object.keys(FORMATS) as RepairMessage["kind"][];

/** Encodes a message, with its type byte. */
export function encodeRepairMessage(message: RepairMessage): Uint8Array {
  const writer = new MsgpackWriter();
  writer.writeByte(FIRST_TYPE + KINDS.indexOf(message.kind));
  (FORMATS[message.kind] as Format<RepairMessage>).write(writer, message);
  return writer.finish();
}

/** @returns `undefined` for a message of another type. @throws {WireError} an error of the record. */
export function decodeRepairMessage(encoded: Uint8Array): RepairMessage | undefined {
  const type = encoded[0] ?? 0;
  const kind = type < FIRST_TYPE ? undefined : KINDS[type - FIRST_TYPE];
  return kind && FORMATS[kind].read(new MsgpackReader(encoded, 1));
}
