/**
 * Benchmarks the encryption of a full 1400-byte packet and of a ping.
 *
 * For comparison, memberlist takes 1.05 µs (950,000 per second) for 1400 bytes on a two-core VM.
 * See docs/internals/decisions/0004-packet-encryption.md for the alternatives on Node and why they
 * were rejected.
 */
import { createCipheriv, createSecretKey, randomFillSync, webcrypto } from "node:crypto";
import { bench, describe } from "vitest";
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
  describe(`AES-256-GCM, ${size} bytes`, () => {
    bench("seal a packet", () => void sealPacket([part], settings, options));
    bench("encrypt a packet without the random pool for nonces", () =>
      void sealPacket([part], unpooled, options));
    bench("open a packet", () => openPacket(packet, settings, sink));
  });

  const key = new Uint8Array(32);
  const nonce = new Uint8Array(12);
  const none = new Uint8Array(0);
  const sealed = nodeAead.seal(key, nonce, part, none);
  describe(`node:crypto alone, ${size} bytes`, () => {
    bench("derive the nonce", () => void deriveNonce(nonce, part, none));
    bench("encrypt", () => void nodeAead.seal(key, nonce, part, none));
    bench("decrypt", () => void nodeAead.open(key, nonce, sealed, none));
  });
}

/**
 * Benchmarks the cost of creating a cipher object, and the alternative designs that
 * docs/internals/decisions/0004-packet-encryption.md rejects.
 */
describe("AES-256, 1400 bytes, alternative approaches", () => {
  const part = new Uint8Array(1400).fill(8);
  const key = new Uint8Array(32).fill(1);
  const nonce = new Uint8Array(12);
  const keyObject = createSecretKey(key);
  bench("create a cipher object from a raw key", () => {
    createCipheriv("aes-256-gcm", key, nonce);
  });
  bench("create a cipher object from a KeyObject", () => {
    createCipheriv("aes-256-gcm", keyObject, nonce);
  });

  // A design that implemented GCM itself could reuse one ECB cipher to generate the CTR keystream.
  // This measures only that step, without the GHASH authentication tag.
  const blocks = createCipheriv("aes-256-ecb", key, null).setAutoPadding(false);
  const counters = new Uint8Array(1424);
  bench("generate the keystream with a reused cipher, without a tag", () => {
    blocks.update(counters);
  });

  const imported = webcrypto.subtle.importKey("raw", key, "AES-GCM", false, ["encrypt"]);
  bench("encrypt sequentially with WebCrypto", async () => {
    await webcrypto.subtle.encrypt({ name: "AES-GCM", iv: nonce }, await imported, part);
  });
});
