import { Keyring } from "@x/swim";
import { defaultWireLimits, openPacket, StreamReader, type PacketSettings } from "@x/swim/wire";
import { describe, expect, it } from "vitest";
import { encodeSerfMessage } from "../../src/wire/message-codec.ts";
import type { SerfMessage } from "../../src/wire/message.ts";
import { decodePingPayload, encodePingPayload } from "../../src/wire/ping-payload.ts";
import { decodeTags } from "../../src/wire/tag-codec.ts";
import { aesGcm } from "../support/aes-gcm.ts";
import {
  decodeWhole,
  fromHex,
  messageOf,
  readVectors,
  record,
  relayOf,
  toHex,
  type JsonRecord,
  type VectorCase,
} from "../support/vectors.ts";

function settingsOf(vector: VectorCase): PacketSettings {
  const key = vector.input["key"];
  const keys = typeof key === "string" ? [fromHex(key)] : [];
  return {
    label: new Uint8Array(),
    skipInboundLabelCheck: false,
    keyring: Keyring.create(keys, keys[0]),
    verifyIncoming: keys.length > 0,
    verifyOutgoing: keys.length > 0,
    protocolVersion: 2,
    aead: aesGcm,
    fillRandom: () => undefined,
    limits: defaultWireLimits,
  };
}

/** Returns every object nested in `value` that has the property `key`, outermost first. */
function recordsWith(key: string, value: unknown): readonly JsonRecord[] {
  if (Array.isArray(value)) return value.flatMap((item) => recordsWith(key, item));
  if (typeof value !== "object" || value === null) return [];
  const inner = Object.values(value).flatMap((item) => recordsWith(key, item));
  return key in value ? [value as JsonRecord, ...inner] : inner;
}

function messageOfSerf(serf: JsonRecord): SerfMessage {
  const type = String(serf["type"]);
  if (type !== "relay") return messageOf(type, serf["body"] ?? null);
  const inner = encodeSerfMessage(messageOfSerf(record(serf["inner"])));
  return relayOf(record(serf["header"]), inner);
}

interface OpenedPacket {
  readonly userPayloads: readonly Uint8Array[];
  readonly ackPayloads: readonly Uint8Array[];
  readonly metas: readonly Uint8Array[];
}

function open(vector: VectorCase): OpenedPacket {
  const userPayloads: Uint8Array[] = [];
  const ackPayloads: Uint8Array[] = [];
  const metas: Uint8Array[] = [];
  openPacket(fromHex(vector.bytes), settingsOf(vector), {
    handleMessage(message) {
      if (message.kind === "user") userPayloads.push(message.payload.slice());
      if (message.kind === "ack" && message.payload.length > 0) {
        ackPayloads.push(message.payload.slice());
      }
      if (message.kind === "alive") metas.push(message.meta.slice());
    },
    handleRejected(error) {
      throw error;
    },
  });
  return { userPayloads, ackPayloads, metas };
}

const packets = readVectors("serf-packets.json").map((vector) => [vector.name, vector] as const);
const streams = readVectors("serf-streams.json").map((vector) => [vector.name, vector] as const);

const noKey = new Uint8Array();

describe("packets recorded between HashiCorp Serf agents", () => {
  it("comprise 175 packets with 121 Serf messages", () => {
    expect(packets).toHaveLength(175);
    expect(packets.flatMap(([, { decoded }]) => recordsWith("serf", decoded))).toHaveLength(121);
  });

  it.each(packets)("%s round-trips its Serf messages byte for byte", (_name, vector) => {
    const { userPayloads, ackPayloads, metas } = open(vector);
    const messages = recordsWith("serf", vector.decoded).map(({ serf }) =>
      messageOfSerf(record(serf)),
    );

    expect(userPayloads.map(decodeWhole)).toEqual(messages);
    expect(messages.map((message) => toHex(encodeSerfMessage(message)))).toEqual(
      userPayloads.map(toHex),
    );
    for (const payload of ackPayloads) {
      expect(toHex(encodePingPayload(decodePingPayload(payload)))).toBe(toHex(payload));
    }
    const tags = recordsWith("tags", vector.decoded).map((alive) => alive["tags"]);
    expect(metas.map((meta) => ({ ...decodeTags(meta) }))).toEqual(tags);
  });

  it("contain internal query requests and responses that round-trip", () => {
    const payloads = packets
      .flatMap(([, { decoded }]) => recordsWith("payload", decoded))
      .filter(({ type }) => type !== "ackResp");

    for (const { body, payload } of payloads) {
      const { type, body: inner } = record(payload);
      const recorded = messageOf(String(type), inner ?? null);
      // A key list request carries an empty key on the wire, but the recording's JSON shows it as
      // nil. Restore the empty key before comparing.
      const message =
        recorded.kind === "key-request" ? { ...recorded, key: recorded.key ?? noKey } : recorded;
      const bytes = String(record(body)["Payload"]);

      expect(decodeWhole(fromHex(bytes))).toEqual(message);
      expect(toHex(encodeSerfMessage(message))).toBe(bytes);
    }
    expect(payloads).toHaveLength(9);
  });
});

describe("push/pulls recorded between HashiCorp Serf agents", () => {
  it.each(streams)("%s round-trips its states byte for byte", (_name, vector) => {
    const bytes = vector.bytes as unknown as { readonly client: string; readonly server: string };
    const decoded = record(vector.decoded);
    const sides = [
      ["client", "acceptor", bytes.client],
      ["server", "dialler", bytes.server],
    ] as const;

    for (const [side, role, hex] of sides) {
      const reader = new StreamReader(settingsOf(vector), role);
      reader.push(fromHex(hex));
      const message = reader.message();
      const [pushPull] = recordsWith("userState", decoded[side]);
      if (message?.kind !== "push-pull") throw new TypeError(`${side} sent ${message?.kind}`);
      const { type, body } = record(pushPull?.["userState"]);
      const state = messageOf(String(type), body ?? null);

      expect(decodeWhole(message.userState)).toEqual(state);
      expect(toHex(encodeSerfMessage(state))).toBe(toHex(message.userState));
    }
  });
});
