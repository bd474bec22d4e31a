import { describe, expect, it } from "vitest";
import { Keyring } from "../../../src/keyring.ts";
import { hedgedAead, nodeAead } from "../../../src/node/runtime/aes-gcm.ts";
import { open, seal, type SealVersion } from "../../../src/wire/encryption.ts";

const key = new Uint8Array(16).fill(9);
const message = {
  version: 1 as SealVersion,
  random: new Uint8Array(12).fill(7),
  plaintext: Uint8Array.of(1, 2),
  additionalData: Uint8Array.of(3),
  aead: hedgedAead,
};

function sealed(changes: Partial<typeof message> = {}): Uint8Array {
  const { version, random, plaintext, additionalData, aead } = { ...message, ...changes };
  return seal(version, key, random, plaintext, additionalData, aead);
}

function nonceOf(changes: Partial<typeof message> = {}): Uint8Array {
  return sealed(changes).slice(1, 13);
}

describe("hedged nonces", () => {
  it("repeat only together with the whole ciphertext", () => {
    expect(sealed()).toEqual(sealed());
  });

  it.each<[string, Partial<typeof message>]>([
    ["the random bytes", { random: message.random.with(11, 8) }],
    ["the plaintext", { plaintext: Uint8Array.of(1, 4) }],
    ["the additional data", { additionalData: Uint8Array.of(4) }],
    ["the padding", { version: 0 }],
  ])("depend on %s", (_, changes) => {
    expect(nonceOf(changes)).not.toEqual(nonceOf());
  });

  it.each([1_400, 100_000])("depend on the last of %i bytes of plaintext", (length) => {
    const plaintext = new Uint8Array(length);

    expect(nonceOf({ plaintext: plaintext.with(-1, 1) })).not.toEqual(nonceOf({ plaintext }));
  });

  it("depend on where the additional data ends, up to its longest length", () => {
    const zeros = new Uint8Array(300);
    const nonces = Array.from({ length: 261 }, (_, end) =>
      nonceOf({ additionalData: zeros.subarray(0, end), plaintext: zeros.subarray(end) }).join(),
    );

    expect(new Set(nonces).size).toBe(nonces.length);
  });

  it("use all 96 bits", () => {
    const nonces = Array.from({ length: 200 }, (_, byte) =>
      BigInt(`0x${Buffer.from(nonceOf({ plaintext: Uint8Array.of(byte) })).toString("hex")}`),
    );

    expect(nonces.reduce((all, nonce) => all | nonce)).toBe(2n ** 96n - 1n);
    expect(nonces.reduce((all, nonce) => all & nonce)).toBe(0n);
  });

  it.each([0, 1] as const)("need nothing from the receiver, in format version %i", (version) => {
    const keyring = Keyring.create([], key);

    expect(open(sealed({ version }), keyring, message.additionalData, nodeAead)).toEqual(
      message.plaintext,
    );
  });

  it("are not used by nodeAead or by a caller's own implementation", () => {
    const own: typeof nodeAead = {
      seal: (...args) => nodeAead.seal(...args),
      open: (...args) => nodeAead.open(...args),
    };

    expect(nonceOf({ aead: nodeAead })).toEqual(message.random);
    expect(nonceOf({ aead: own })).toEqual(message.random);
  });
});
