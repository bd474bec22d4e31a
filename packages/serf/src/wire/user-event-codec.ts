/**
 * The record of a user event.
 *
 * Events are by far the most frequent messages, and all members write them in the same form: four fields in the
 * order of their names. That form has its own code here, without the look-ups by name that `RecordFormat` needs.
 *
 * Source: Serf specification §3.4.
 */
import {
  bytes,
  encodeKey,
  flag,
  optional,
  RecordFormat,
  text,
  unsigned64,
  type Format,
  type MsgpackReader,
} from "@x/swim/wire";
import type { UserEventMessage } from "./message.ts";

const FIELD_COUNT = 4;
/** The first byte of a map with that many fields. */
const USUAL_HEADER = Uint8Array.of(0x80 | FIELD_COUNT);
const COALESCE = encodeKey("CC");
const TIME = encodeKey("LTime");
const NAME = encodeKey("Name");
const PAYLOAD = encodeKey("Payload");

const anyForm = new RecordFormat<UserEventMessage>(
  () => ({ kind: "user-event", lamportTime: 0n, name: "", payload: undefined, coalesce: false }),
  {
    lamportTime: ["LTime", unsigned64],
    name: ["Name", text],
    payload: ["Payload", optional(bytes)],
    coalesce: ["CC", flag],
  },
);

/** Writes the usual form, and reads any. */
export const userEventFormat: Format<UserEventMessage> = {
  write(writer, { coalesce, lamportTime, name, payload }) {
    writer.writeMapHeader(FIELD_COUNT);
    writer.writeKey(COALESCE);
    writer.writeBoolean(coalesce);
    writer.writeKey(TIME);
    writer.writeUnsigned64(lamportTime);
    writer.writeKey(NAME);
    writer.writeString(name);
    writer.writeKey(PAYLOAD);
    writer.writeRaw(payload);
  },
  read(reader) {
    const start = reader.position;
    const usual = readUsualForm(reader);
    if (usual !== undefined) return usual;
    reader.goBackTo(start);
    return anyForm.read(reader);
  },
};

function readUsualForm(reader: MsgpackReader): UserEventMessage | undefined {
  if (!reader.takeBytes(USUAL_HEADER) || !reader.takeBytes(COALESCE)) return undefined;
  const coalesce = reader.readBoolean();
  if (!reader.takeBytes(TIME)) return undefined;
  const lamportTime = reader.readUnsigned64();
  if (!reader.takeBytes(NAME)) return undefined;
  const name = reader.readString();
  if (!reader.takeBytes(PAYLOAD)) return undefined;
  const payload = reader.takeNil() ? undefined : reader.readRawCopy();
  return { kind: "user-event", lamportTime, name, payload, coalesce };
}
