/**
 * A pool of cryptographically secure random bytes.
 *
 * Every encrypted packet needs a 12-byte nonce, and generating nonces one at a time takes longer
 * than encrypting a small packet. The pool is therefore refilled in bulk. Each byte is handed out
 * once and then zeroed.
 */
import { randomFillSync } from "node:crypto";

const POOL_BYTES = 8_192;
/** Requests larger than this bypass the pool. */
const MAX_POOLED_REQUEST_BYTES = 256;

const POOL = new Uint8Array(POOL_BYTES);
let usedBytes = POOL_BYTES;

/** Fills `bytes` with cryptographically secure random data. @internal */
export function fillRandom(bytes: Uint8Array): void {
  if (bytes.length > MAX_POOLED_REQUEST_BYTES) {
    randomFillSync(bytes);
    return;
  }
  if (usedBytes + bytes.length > POOL_BYTES) {
    randomFillSync(POOL);
    usedBytes = 0;
  }
  bytes.set(POOL.subarray(usedBytes, usedBytes + bytes.length));
  POOL.fill(0, usedBytes, usedBytes + bytes.length);
  usedBytes += bytes.length;
}
