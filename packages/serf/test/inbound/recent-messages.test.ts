import { describe, expect, it } from "vitest";
import { encodeSerfMessage } from "../../src/wire/message-codec.ts";
import type { SerfMessage } from "../../src/wire/message.ts";
import { SerfParts } from "../support/serf-parts.ts";

const payload = Uint8Array.of(1, 2, 3, 4);
const event = {
  kind: "user-event",
  lamportTime: 3n,
  name: "deploy",
  payload,
  coalesce: false,
} as const;
const join = { kind: "join", lamportTime: 3n, node: "bar" } as const;

/** Offers bytes in the middle of a packet. */
function isSkipped(parts: SerfParts, bytes: Uint8Array): boolean {
  return parts.intake.handleRepeated(Uint8Array.of(9, ...bytes, 9), 1, 1 + bytes.length);
}

describe.each<SerfMessage>([event, join])("a repeated $kind", (message) => {
  const bytes = encodeSerfMessage(message);

  it("is skipped, but only after it was handled once", () => {
    const parts = new SerfParts().joined("bar");

    expect(isSkipped(parts, bytes)).toBe(false);
    expect(isSkipped(parts.receive(message), bytes)).toBe(true);
  });

  it("is not mistaken for one that differs in any byte, or in its length", () => {
    const parts = new SerfParts().joined("bar").receive(message);
    const others = [...bytes].map((byte, at) => bytes.with(at, byte ^ 1));
    others.push(bytes.slice(0, -1), Uint8Array.of(...bytes, 0), new Uint8Array(0));

    expect(others.filter((other) => isSkipped(parts, other))).toEqual([]);
  });

  it("saves transmissions, but never the first", () => {
    const parts = new SerfParts().joined("bar").receive(message);
    const packetAfterCopies = (): SerfMessage[] => {
      for (let copy = 0; copy < 5; copy += 1) isSkipped(parts, bytes);
      return parts.packet();
    };

    expect(packetAfterCopies()).toEqual([message]);
    expect(packetAfterCopies()).toEqual([]);
  });
});

it("does not count an old join as a copy of the leave that followed it", () => {
  const parts = new SerfParts().joined("bar").receive(join).leaveIntent("bar", 4n);

  expect(isSkipped(parts, encodeSerfMessage(join))).toBe(false);
});

it("does not keep a long message", () => {
  const long = { ...event, payload: new Uint8Array(2_000) };

  expect(isSkipped(new SerfParts().receive(long), encodeSerfMessage(long))).toBe(false);
});
