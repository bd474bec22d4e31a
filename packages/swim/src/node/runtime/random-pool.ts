/**
 * Provides random bytes in small portions.
 *
 * Every encrypted packet needs a nonce of 12 bytes. To ask the system for each one takes longer than to
 * encrypt a small packet. So many bytes are fetched at once. Each is used only once, and then deleted.
 */
import { randomFillSync } from "node:crypto";

const POOL_BYTES = 8_192;
/** For more bytes than this, the system is asked directly. */
const PORTION_LIMIT_BYTES = 256;

const POOL = new Uint8Array(POOL_BYTES);
let usedBytes = POOL_BYTES;

/** Fills with unpredictable bytes from the operating system's generator. @internal */
export function fillRandom(bytes: Uint8Array): void {
  if (bytes.length > PORTION_LIMIT_BYTES) {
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
