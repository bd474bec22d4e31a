import crypto from "node:crypto";
import { syncBuiltinESMExports } from "node:module";
import { expect, it, vi } from "vitest";

it("derives nonces with a random key, so a nonce cannot confirm a guessed plaintext", async () => {
  const key = crypto.randomBytes(32);
  vi.spyOn(crypto, "randomBytes").mockImplementation(() => Buffer.from(key));
  syncBuiltinESMExports();
  const { deriveNonce } = await import("../../../src/node/runtime/hedged-nonce.ts");

  const nonce = deriveNonce(new Uint8Array(12), Uint8Array.of(1), new Uint8Array());

  // The input is the random bytes, the length of the additional data, and the plaintext.
  const input = Uint8Array.of(...new Uint8Array(14), 1);
  const digest = crypto.createHmac("sha256", key).update(input).digest();
  expect(nonce).toEqual(Uint8Array.from(digest.subarray(0, 12)));
});
