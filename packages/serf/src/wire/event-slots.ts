/**
 * The recent user events in a push/pull: one slot for each of the last 512 Lamport times.
 *
 * Both members nearly always have the same events. So a member keeps the bytes of the slots that it has written.
 * It does not encode them again, and does not decode them when another member sends the same bytes.
 *
 * Source: Serf specification §3.3.
 */
import {
  bytes,
  checkedCount,
  list,
  MsgpackWriter,
  optional,
  RecordFormat,
  text,
  unsigned64,
  type Format,
  type MsgpackReader,
} from "@x/swim/wire";
import type { RecentUserEvent, RecentUserEvents } from "./message.ts";

/** Positions of the event window that are accepted. The reference sends 512 by default. */
export const SLOT_LIMIT = 65_536;
/** Events that are accepted in all slots together. */
export const EVENT_LIMIT = 262_144;
/** Longer slots are not kept, so that the copies of 512 slots need at most half a MiB. */
const KEPT_SLOT_BYTES = 1_024;

type Slots = readonly (RecentUserEvents | undefined)[];

const event = new RecordFormat<RecentUserEvent>(() => ({ name: "", payload: undefined }), {
  name: ["Name", text],
  payload: ["Payload", optional(bytes)],
});
const slot = new RecordFormat<RecentUserEvents>(() => ({ lamportTime: 0n, events: undefined }), {
  lamportTime: ["LTime", unsigned64],
  events: ["Events", optional(list(event, EVENT_LIMIT, "user events"))],
});
const slotWriter = new MsgpackWriter();

/** The bytes of the slots that one member wrote last. Events are only added to a slot, so time and count identify it. */
export class WrittenSlots {
  readonly #slots = new Map<
    number,
    { readonly lamportTime: bigint; readonly count: number; readonly encoded: Uint8Array }
  >();

  encode(index: number, value: RecentUserEvents): Uint8Array {
    const { lamportTime, events } = value;
    const count = events?.length ?? 0;
    const known = this.#slots.get(index);
    if (known?.lamportTime === lamportTime && known.count === count) return known.encoded;
    slotWriter.reset();
    slot.write(slotWriter, value);
    const encoded = slotWriter.finish();
    if (encoded.length > KEPT_SLOT_BYTES) this.#slots.delete(index);
    else this.#slots.set(index, { lamportTime, count, encoded });
    return encoded;
  }

  /** Forgets the slots that have become empty, so that no more is kept than the window holds. */
  keepOnly(values: Slots): void {
    for (const index of this.#slots.keys()) {
      if (values[index] === undefined) this.#slots.delete(index);
    }
  }

  /** Skips the next slot if this member wrote the same. @returns whether it did. */
  skip(index: number, reader: MsgpackReader): boolean {
    const known = this.#slots.get(index);
    return known !== undefined && reader.takeBytes(known.encoded);
  }
}

/**
 * Often nearly all slots are empty, so a run of empty ones is written and read at once.
 *
 * @param written - with it, slots that this member has written itself are read as empty.
 */
export function eventSlots(written?: WrittenSlots): Format<Slots> {
  return {
    write(writer, values) {
      written?.keepOnly(values);
      writer.writeArrayHeader(values.length);
      let next = 0;
      for (let index = 0; index < values.length; index += 1) {
        const value = values[index];
        if (value === undefined) continue;
        if (index > next) writer.writeNils(index - next);
        next = index + 1;
        if (written === undefined) slot.write(writer, value);
        else writer.writeBytes(written.encode(index, value));
      }
      writer.writeNils(values.length - next);
    },
    read(reader) {
      const count = checkedCount(reader.readArrayHeader(), SLOT_LIMIT, "event slots");
      const values = Array<RecentUserEvents | undefined>(count).fill(undefined);
      let events = 0;
      for (let index = 0; index < count; index += 1) {
        index += reader.takeNils(count - index);
        if (index === count || written?.skip(index, reader) === true) continue;
        const value = slot.read(reader);
        events = checkedCount(events + (value.events?.length ?? 0), EVENT_LIMIT, "user events");
        values[index] = value;
      }
      return values;
    },
  };
}
