import { describe, expect, it } from "vitest";
import { encodeBase64 } from "../../src/keys/base64.ts";
import { encodeKeyListResponse } from "../../src/keys/key-list-response.ts";
import { decodeMessageOf, decodeSerfMessage } from "../../src/wire/message-codec.ts";
import type { KeyResponseMessage } from "../../src/wire/message.ts";

const keysOf = (count: number, length: number): readonly Uint8Array[] =>
  Array.from({ length: count }, (_, index) => new Uint8Array(length).fill(index));

function encodeResponse(
  count: number,
  keyBytes: number,
  options: { bytesLimit?: number; from?: string } = {},
): KeyResponseMessage | undefined {
  const bytesLimit = options.bytesLimit ?? 1024;
  const encoded = encodeKeyListResponse({
    lamportTime: 5n,
    id: 0x1234_5678,
    from: options.from ?? "node-a",
    keys: keysOf(count, keyBytes),
    bytesLimit,
  });
  if (encoded === undefined) return undefined;
  expect(encoded.length).toBeLessThanOrEqual(bytesLimit);
  const response = decodeSerfMessage(encoded);
  if (response.kind !== "query-response" || response.payload === undefined) {
    throw new TypeError("not a response");
  }
  expect(response).toMatchObject({ lamportTime: 5n, id: 0x1234_5678, flags: 0 });
  return decodeMessageOf("key-response", response.payload);
}

describe("encodeKeyListResponse", () => {
  it("lists all keys, primary first, without a message, as long as they fit", () => {
    const listed = encodeResponse(3, 32);

    expect(listed).toEqual({
      kind: "key-response",
      result: true,
      message: "",
      keys: keysOf(3, 32).map(encodeBase64),
      primaryKey: encodeBase64(new Uint8Array(32)),
    });
  });

  it.each([
    [16, 100, 34],
    [24, 100, 24],
    [32, 100, 17],
  ])(
    "truncates a list of %i-byte keys from %i to %i to fit 1024 bytes (§11.3)",
    (keyBytes, count, shown) => {
      const listed = encodeResponse(count, keyBytes);

      expect(listed?.keys).toHaveLength(shown);
      expect(listed?.message).toBe(
        `truncated key list response, showing first ${shown} of ${count} keys`,
      );
      expect(listed?.result).toBe(true);
    },
  );

  it("fits 18 keys of 32 bytes when no truncation message is needed (§11.3)", () => {
    expect(encodeResponse(18, 32)?.keys).toHaveLength(18);
    expect(encodeResponse(18, 32)?.message).toBe("");
    expect(encodeResponse(19, 32)?.keys).toHaveLength(17);
  });

  it.each([0, 1, 18])("does not truncate %i keys", (count) => {
    const listed = encodeResponse(count, 32);

    expect(listed?.keys).toHaveLength(count);
    expect(listed?.message).toBe("");
  });

  it("returns undefined if even an empty list does not fit", () => {
    expect(encodeResponse(3, 32, { bytesLimit: 100 })).toBeUndefined();
    expect(encodeResponse(0, 32, { bytesLimit: 60 })).toBeUndefined();
  });
});
