import { WireError } from "@x/swim/wire";
import { runCount } from "@x/test-support";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { decodeFilter, encodeFilter } from "../../src/wire/filter-codec.ts";
import {
  decodeInboundMessage,
  decodeMessageOf,
  decodeSerfMessage,
  encodeSerfMessage,
} from "../../src/wire/message-codec.ts";
import { decodePingPayload, encodePingPayload } from "../../src/wire/ping-payload.ts";
import { decodeTags, encodeTags } from "../../src/wire/tag-codec.ts";
import { bytes, name, simpleMessage } from "../support/arbitraries.ts";
import { decodeWhole } from "../support/vectors.ts";

const relay = fc.record({
  kind: fc.constant("relay" as const),
  address: fc.option(bytes(), { nil: undefined }),
  port: fc.integer({ min: 0, max: 0xffff }),
  zone: name,
  node: name,
  inner: simpleMessage.map(encodeSerfMessage),
});
const message = fc.oneof({ weight: 5, arbitrary: simpleMessage }, relay);

/** Generates a valid message, then truncates it and overwrites one byte. */
const damagedMessage = fc
  .tuple(message.map(encodeSerfMessage), fc.nat(), fc.nat(255), fc.nat())
  .map(([encoded, index, byte, length]) => {
    const damaged = encoded.slice(0, 1 + (length % encoded.length));
    damaged[index % damaged.length] = byte;
    return damaged;
  });
const anyBytes = fc.oneof(bytes(256), damagedMessage);

function outcomeOf(decode: () => unknown): string {
  try {
    decode();
    return "understood";
  } catch (error) {
    return error instanceof WireError ? "WireError" : String(error);
  }
}

describe("the message codec", () => {
  it("round-trips every message", async () => {
    await fc.assert(
      fc.property(message, (value) => {
        expect(decodeWhole(encodeSerfMessage(value))).toEqual(value);
      }),
    );
  });

  it("ignores trailing bytes after any message except a relay", async () => {
    await fc.assert(
      fc.property(simpleMessage, bytes(), (value, garbage) => {
        const encoded = new Uint8Array([...encodeSerfMessage(value), ...garbage]);

        expect(decodeWhole(encoded)).toEqual(value);
      }),
    );
  });

  it.each([
    ["decodeSerfMessage", decodeSerfMessage],
    ["decodeInboundMessage", decodeInboundMessage],
    ["a push-pull", (encoded: Uint8Array) => decodeMessageOf("push-pull", encoded)],
    ["a conflict-response", (encoded: Uint8Array) => decodeMessageOf("conflict-response", encoded)],
    ["a key-request", (encoded: Uint8Array) => decodeMessageOf("key-request", encoded)],
    ["a key-response", (encoded: Uint8Array) => decodeMessageOf("key-response", encoded)],
    ["decodeFilter", decodeFilter],
    ["decodePingPayload", decodePingPayload],
  ] as const)("%s either decodes arbitrary bytes or throws WireError", async (_name, decode) => {
    await fc.assert(
      fc.property(anyBytes, (encoded) => {
        expect(outcomeOf(() => decode(encoded))).toMatch(/^(understood|WireError)$/);
      }),
      { numRuns: runCount(500) },
    );
  });

  it("returns no views into the input buffer, except for the inner bytes of a relay", async () => {
    await fc.assert(
      fc.property(simpleMessage, (value) => {
        const encoded = encodeSerfMessage(value);
        const decoded = decodeWhole(encoded);
        encoded.fill(0xff);

        expect(decoded).toEqual(value);
      }),
    );
  });
});

describe("the filter codec", () => {
  it("round-trips every filter", async () => {
    const filter = fc.oneof(
      fc.record({ kind: fc.constant("node" as const), names: fc.array(name, { maxLength: 40 }) }),
      fc.record({ kind: fc.constant("tag" as const), tag: name, expression: name }),
    );
    await fc.assert(
      fc.property(filter, (value) => {
        expect(decodeFilter(encodeFilter(value))).toEqual(value);
      }),
    );
  });
});

describe("the tag codec", () => {
  const tags = fc
    .array(fc.tuple(fc.oneof(name, fc.constantFrom("__proto__", "constructor", "role")), name))
    .map((entries) => {
      const record = Object.create(null) as Record<string, string>;
      for (const [tag, value] of entries) record[tag] = value;
      return record;
    });

  it("round-trips every set of tags, `__proto__` included", async () => {
    await fc.assert(
      fc.property(tags, fc.integer({ min: 3, max: 5 }), (value, protocolVersion) => {
        expect(decodeTags(encodeTags(value, protocolVersion))).toEqual(value);
      }),
    );
  });

  it("are decoded in one order, whatever the order on the wire", () => {
    const decoded = decodeTags(encodeTags({ zone: "a", role: "web", dc: "east" }, 5));

    expect(Object.keys(decoded)).toEqual(["dc", "role", "zone"]);
  });

  it("never throws, whatever the metadata", async () => {
    await fc.assert(
      fc.property(bytes(512), (meta) => {
        decodeTags(meta);
        decodeTags(new Uint8Array([0xff, ...meta]));
      }),
    );
  });

  it("decodes only intact tags from truncated metadata", async () => {
    await fc.assert(
      fc.property(tags, fc.nat(), (value, length) => {
        const encoded = encodeTags(value, 5);
        const read = decodeTags(encoded.subarray(0, 1 + (length % encoded.length)));

        for (const [tag, text] of Object.entries(read)) expect(value[tag]).toBe(text);
      }),
    );
  });
});

describe("the ping payload", () => {
  it("round-trips every coordinate, NaN and infinities included", async () => {
    const coordinate = fc.record({
      vector: fc.array(fc.double(), { maxLength: 64 }),
      error: fc.double(),
      adjustment: fc.double(),
      height: fc.double(),
    });
    await fc.assert(
      fc.property(coordinate, (value) => {
        expect(decodePingPayload(encodePingPayload(value))).toEqual(value);
      }),
    );
  });
});
