import { crc32 } from "node:zlib";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { portableCrc32 } from "../../src/wire/crc32.ts";
import { encodeMessage, openPacket, sealPacket, type PacketSettings } from "@x/swim/wire";
import { packetSettings } from "../harness/packet-settings.ts";

const NACK = encodeMessage({ kind: "nack", sequenceNumber: 5 });
const CHECKED = { checksum: true, compress: false };

/** Decodes a packet and returns its message kinds and error codes. */
function opened(packet: Uint8Array, settings: PacketSettings): string[] {
  const results: string[] = [];
  openPacket(packet, settings, {
    handleMessage: ({ kind }) => results.push(kind),
    handleRejected: ({ code }) => results.push(code),
  });
  return results;
}

describe("CRC-32", () => {
  it("is the same in JavaScript as in zlib", async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 100 }), (bytes) => {
        expect(portableCrc32(bytes)).toBe(crc32(bytes));
      }),
    );
  });

  it.each([[[NACK]], [[NACK, NACK]]])(
    "interoperates between cores with and without zlib",
    (parts) => {
      const [portable, native] = [packetSettings(), { ...packetSettings(), crc32 }];
      const kinds = parts.map(() => "nack");

      expect(opened(sealPacket(parts, portable, CHECKED), native)).toEqual(kinds);
      expect(opened(sealPacket(parts, native, CHECKED), portable)).toEqual(kinds);
    },
  );

  it("is calculated by the function in the settings", () => {
    const settings = { ...packetSettings(), crc32: () => 0x01020304 };

    const packet = sealPacket([NACK], settings, CHECKED);

    expect([...packet.subarray(1, 5)]).toEqual([1, 2, 3, 4]);
    expect(opened(packet, settings)).toEqual(["nack"]);
    expect(opened(packet, packetSettings())).toEqual(["checksum-mismatch"]);
  });
});
