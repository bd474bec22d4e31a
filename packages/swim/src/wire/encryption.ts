/**
 * Encryption with AES-GCM: a version byte, a nonce of 12 bytes, the ciphertext, a tag of 16.
 *
 * Version 0 pads the plaintext to blocks of 16 bytes, version 1 does not. The version byte is not
 * authenticated. So an attacker can change it from 1 to 0, and the packet still decrypts. Therefore all
 * bytes of the padding are checked.
 *
 * Source: wire specification §4.1, §13.
 */
import type { Keyring } from "../keyring.ts";
import type { Aead } from "./aead.ts";
import { WireError } from "./errors.ts";

/** Version 0 is for members with protocol 1. */
export type SealVersion = 0 | 1;

/** The size of a nonce. */
export const NONCE_BYTES = 12;

const TAG_BYTES = 16;
const BLOCK_BYTES = 16;
const HEAD_BYTES = 1 + NONCE_BYTES;

/** The most bytes that encryption adds. */
export function maxSealOverheadBytes(version: SealVersion): number {
  return version === 0 ? HEAD_BYTES + TAG_BYTES + BLOCK_BYTES : HEAD_BYTES + TAG_BYTES;
}

/** The size of an encrypted plaintext of `plaintextBytes`. */
export function sealedBytes(version: SealVersion, plaintextBytes: number): number {
  const padding = version === 0 ? BLOCK_BYTES - (plaintextBytes % BLOCK_BYTES) : 0;
  return HEAD_BYTES + plaintextBytes + padding + TAG_BYTES;
}

/**
 * Encrypts.
 *
 * @param version - the version of the format.
 * @param key - 16, 24 or 32 bytes: the keyring's primary.
 * @param nonce - 12 fresh random bytes, never used twice with one key.
 * @param additionalData - authenticated, but not part of the result.
 * @returns version, nonce, ciphertext, tag.
 */
export function seal(
  version: SealVersion,
  key: Uint8Array,
  nonce: Uint8Array,
  plaintext: Uint8Array,
  additionalData: Uint8Array,
  aead: Aead,
): Uint8Array {
  const padded = version === 0 ? pad(plaintext) : plaintext;
  const sealed = aead.seal(key, nonce, padded, additionalData);
  const payload = new Uint8Array(HEAD_BYTES + sealed.length);
  payload[0] = version;
  payload.set(nonce, 1);
  payload.set(sealed, HEAD_BYTES);
  return payload;
}

/**
 * Decrypts with the first key that fits. Tries the primary key first.
 *
 * @param payload - version, nonce, ciphertext, tag.
 * @param additionalData - the same as when it was sealed.
 * @returns the plaintext, at least one byte.
 * @throws {WireError} `empty`, `truncated`, `unknown-algorithm` for a version above 1,
 *   `undecryptable` if no key fits, `bad-padding`.
 */
export function open(
  payload: Uint8Array,
  keyring: Keyring,
  additionalData: Uint8Array,
  aead: Aead,
): Uint8Array {
  const version = payload[0];
  if (version === undefined) throw new WireError("empty", "the encrypted payload is missing");
  if (version !== 0 && version !== 1) {
    throw new WireError("unknown-algorithm", `Unsupported encryption version ${version}`);
  }
  if (payload.length < maxSealOverheadBytes(version)) {
    throw new WireError("truncated", `Payload is too small to decrypt: ${payload.length}`);
  }
  const nonce = payload.subarray(1, HEAD_BYTES);
  const sealed = payload.subarray(HEAD_BYTES);
  for (const key of keyring.keys) {
    const plaintext = aead.open(key, nonce, sealed, additionalData);
    if (plaintext === undefined) continue;
    const message = version === 0 ? unpad(plaintext) : plaintext;
    if (message.length === 0) throw new WireError("empty", "the decrypted payload is empty");
    return message;
  }
  throw new WireError("undecryptable", "No installed keys could decrypt the message");
}

/** Up to a whole block; each added byte is their number. Source: PKCS#7, RFC 5652 §6.3. */
function pad(plaintext: Uint8Array): Uint8Array {
  const padding = BLOCK_BYTES - (plaintext.length % BLOCK_BYTES);
  const padded = new Uint8Array(plaintext.length + padding).fill(padding);
  padded.set(plaintext);
  return padded;
}

/** Deviation: the reference checks only the last byte, and crashes if it is larger than the plaintext. */
function unpad(padded: Uint8Array): Uint8Array {
  const padding = padded[padded.length - 1] ?? 0;
  const isPadded =
    padding >= 1 &&
    padding <= BLOCK_BYTES &&
    padding <= padded.length &&
    padded.subarray(padded.length - padding).every((byte) => byte === padding);
  if (!isPadded)
    throw new WireError("bad-padding", "decrypted bytes have invalid padding for version 0");
  return padded.subarray(0, padded.length - padding);
}
