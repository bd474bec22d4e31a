/**
 * Benchmarks the encryption of a full 1400-byte packet and of a ping.
 *
 * For comparison, memberlist takes 1.05 µs (950,000 per second) for 1400 bytes on a two-core VM.
 * See docs/internals/decisions/0004-packet-encryption.md for the alternatives on Node and why they
 * were rejected.
 */
import { createCipheriv, createSecretKey, randomFillSync, webcrypto } from "node:crypto";
import { test } from "vitest";
import { hedgedAead, nodeAead } from "../src/node/runtime/aes-gcm.ts";
import { deriveNonce } from "../src/node/runtime/hedged-nonce.ts";
import { fillRandom } from "../src/node/runtime/random-pool.ts";
import { openPacket, sealPacket } from "../src/wire/packet.ts";
import { packetSettings } from "../test/harness/packet-settings.ts";

const options = { compress: false, checksum: false };
const sink = {
  handleMessage: () => undefined,
  handleRejected: (error: Error) => {
    throw error;
  },
};

for (const size of [60, 1400]) {
  const part = new Uint8Array(size).fill(8);
  const keys = [new Uint8Array(32).fill(1)];
  const settings = { ...packetSettings({ keys }), aead: hedgedAead, fillRandom };
  const unpooled = { ...settings, fillRandom: (bytes: Uint8Array) => void randomFillSync(bytes) };
  const packet = sealPacket([part], settings, options);
  test(`AES-256-GCM, ${size} bytes`, async ({ bench }) => {
    await bench("seal a packet", () => void sealPacket([part], settings, options)).run();
    await bench("encrypt a packet without the random pool for nonces", () =>
      void sealPacket([part], unpooled, options)).run();
    await bench("open a packet", () => openPacket(packet, settings, sink)).run();
  });

  const key = new Uint8Array(32);
  const nonce = new Uint8Array(12);
  const none = new Uint8Array(0);
  const sealed = nodeAead.seal(key, nonce, part, none);
  test(`node:crypto alone, ${size} bytes`, async ({ bench }) => {
    await bench("derive the nonce", () => void deriveNonce(nonce, part, none)).run();
    await bench("encrypt", () => void nodeAead.seal(key, nonce, part, none)).run();
    await bench("decrypt", () => void nodeAead.open(key, nonce, sealed, none)).run();
  });
}

/**
 * Benchmarks the cost of creating a cipher object, and the alternative designs that
 * docs/internals/decisions/0004-packet-encryption.md rejects.
 */
test("AES-256, 1400 bytes, alternative approaches", async ({ bench }) => {
  const part = new Uint8Array(1400).fill(8);
  const key = new Uint8Array(32).fill(1);
  const nonce = new Uint8Array(12);
  const keyObject = createSecretKey(key);
  await bench("create a cipher object from a raw key", () => {
    createCipheriv("aes-256-gcm", key, nonce);
  }).run();
  await bench("create a cipher object from a KeyObject", () => {
    createCipheriv("aes-256-gcm", keyObject, nonce);
  }).run();

  // A design that implemented GCM itself could reuse one ECB cipher to generate the CTR keystream.
  // This measures only that step, without the GHASH authentication tag.
  const blocks = createCipheriv("aes-256-ecb", key, null).setAutoPadding(false);
  const counters = new Uint8Array(1424);
  await bench("generate the keystream with a reused cipher, without a tag", () => {
    blocks.update(counters);
  }).run();

  const imported = webcrypto.subtle.importKey("raw", key, "AES-GCM", false, ["encrypt"]);
  await bench("encrypt sequentially with WebCrypto", async () => {
    await webcrypto.subtle.encrypt({ name: "AES-GCM", iv: nonce }, await imported, part);
  }).run();
});
