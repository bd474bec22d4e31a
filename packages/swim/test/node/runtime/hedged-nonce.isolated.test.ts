import { expect, it, vi } from "vitest";

/** Derives a nonce from fixed inputs, with the state of a newly started process. */
async function firstNonce(): Promise<Uint8Array> {
  vi.resetModules();
  const { deriveNonce } = await import("../../../src/node/runtime/hedged-nonce.ts");
  return deriveNonce(new Uint8Array(12), Uint8Array.of(1), new Uint8Array());
}

it("each process derives nonces with its own key, so a nonce cannot confirm a guessed plaintext", async () => {
  expect(await firstNonce()).not.toEqual(await firstNonce());
});
