import { deepStrictEqual } from "node:assert";
import { expect, it } from "vitest";
import { allocatePacket } from "../../src/wire/packet-allocator.ts";

it("allocates zero-filled packets that do not overlap", () => {
  const lengths = Array.from({ length: 200 }, (_, index) => (index * 137) % 3_000);

  const packets = lengths.map((length, index) => {
    const packet = allocatePacket(length);
    deepStrictEqual(packet, new Uint8Array(length));
    return packet.fill(index + 1);
  });

  expect(packets.every((packet, index) => packet.every((byte) => byte === index + 1))).toBe(true);
});
