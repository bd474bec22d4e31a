/**
 * Encodes the response to a list-keys query within a size limit. Source: Serf specification §11.3.
 */
import { encodeBase64 } from "./base64.ts";
import type { LamportTime } from "../serf-event.ts";
import { encodeSerfMessage } from "../wire/message-codec.ts";

/** The input for encoding a response to a list-keys query. */
interface KeyListResponse {
  readonly lamportTime: LamportTime;
  readonly id: number;
  /** The name of the responding member. */
  readonly from: string;
  /** The member's encryption keys as raw bytes, with the primary key first. May be empty. */
  readonly keys: readonly Uint8Array[];
  /** The maximum size of the encoded response, in bytes. */
  readonly bytesLimit: number;
}

/**
 * A lower bound on the bytes that one key adds to the response. It gives an upper bound on how many
 * keys can fit, which is the first count tried when the list must be truncated. Source: Serf
 * specification §17.
 */
const MIN_BYTES_PER_KEY = 25;

/**
 * Encodes the query response that lists the keys. If the response exceeds `bytesLimit`, keys are
 * dropped from the end of the list and a truncation notice is added.
 *
 * The full list is always tried first. It needs no notice, so it may fit even when a shorter list
 * with a notice would not.
 *
 * @returns the encoded response, or `undefined` if it does not fit even without any keys. In that
 *   case the caller sends no response.
 */
export function encodeKeyListResponse(response: KeyListResponse): Uint8Array | undefined {
  const keys = response.keys.map(encodeBase64);
  const maxKeyCount = Math.min(Math.floor(response.bytesLimit / MIN_BYTES_PER_KEY), keys.length);
  let encoded = encodeListed(response, keys, "");
  for (let count = maxKeyCount; encoded.length > response.bytesLimit; count--) {
    if (count < 0) return undefined;
    const message = `truncated key list response, showing first ${count} of ${keys.length} keys`;
    encoded = encodeListed(response, keys.slice(0, count), message);
  }
  return encoded;
}

function encodeListed(
  response: KeyListResponse,
  keys: readonly string[],
  message: string,
): Uint8Array {
  const [primary] = response.keys;
  const { lamportTime, id, from } = response;
  const payload = encodeSerfMessage({
    kind: "key-response",
    result: true,
    message,
    keys,
    primaryKey: primary === undefined ? "" : encodeBase64(primary),
  });
  return encodeSerfMessage({ kind: "query-response", lamportTime, id, from, flags: 0, payload });
}
