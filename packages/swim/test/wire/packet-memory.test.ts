import { expect, it } from "vitest";
import { packetMemory } from "../../src/wire/packet-memory.ts";

it("gives every packet zeros that no other packet shares", () => {
  const lengths = Array.from({ length: 200 }, (_, index) => (index * 137) % 3_000);

  const packets = lengths.map((length, index) => {
    const packet = packetMemory(length);
    expect(packet).toEqual(new Uint8Array(length));
    return packet.fill(index + 1);
  });

  expect(packets.every((packet, index) => packet.every((byte) => byte === index + 1))).toBe(true);
});
