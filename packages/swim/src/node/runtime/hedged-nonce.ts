/**
 * Hedged nonces for AES-GCM.
 *
 * A process that resumes from a memory snapshot draws the same random bytes again, and encrypting
 * two different messages with one nonce breaks AES-GCM. A nonce that also depends on the message
 * repeats only for an identical message, which produces an identical ciphertext.
 *
 * See docs/internals/decisions/0004-packet-encryption.md.
 */
import { createHmac, createSecretKey, type KeyObject, randomBytes } from "node:crypto";
import { NONCE_BYTES } from "../../wire/encryption.ts";

const HMAC_KEY_BYTES = 32;
/** Two bytes hold the length of the additional data, which is at most a label and a frame header. */
const HEAD_BYTES = NONCE_BYTES + 2;

/** Keeps a nonce from revealing anything about its plaintext. Receivers do not need this key. */
let hmacKey: KeyObject | undefined;

/**
 * Returns the first 12 bytes of the HMAC-SHA-256 of the random bytes, the additional data and the
 * plaintext.
 */
export function deriveNonce(
  random: Uint8Array,
  plaintext: Uint8Array,
  additionalData: Uint8Array,
): Uint8Array {
  hmacKey ??= createSecretKey(randomBytes(HMAC_KEY_BYTES));
  // The length marks where the additional data ends and the plaintext begins.
  const head = new Uint8Array(HEAD_BYTES + additionalData.length);
  head.set(random);
  head[NONCE_BYTES] = additionalData.length >>> 8;
  head[NONCE_BYTES + 1] = additionalData.length;
  head.set(additionalData, HEAD_BYTES);
  // A string is cheaper to allocate than a Buffer, by a quarter of the whole call for a ping.
  const digest = createHmac("sha256", hmacKey).update(head).update(plaintext).digest("binary");
  const nonce = new Uint8Array(NONCE_BYTES);
  for (let index = 0; index < NONCE_BYTES; index++) nonce[index] = digest.charCodeAt(index);
  return nonce;
}
