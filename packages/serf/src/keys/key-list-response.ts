/**
 * Encodes the response to a list-keys query within a size limit. Source: Serf specification §11.3.
 */
import { encodeBase64 } from "./base64.ts";
import type { LamportTime } from "../serf-event.ts";
import { encodeSerfMessage } from "../wire/message-codec.ts";

/** The contents of an answer that lists keys. */
export interface KeyListResponse {
  readonly lamportTime: LamportTime;
  readonly id: number;
  /** Name of the answering member. */
  readonly from: string;
  /** Raw keys, primary first; empty when there is none. */
  readonly keys: readonly Uint8Array[];
  /** Longest encoded answer, in bytes. */
  readonly bytesLimit: number;
}

/** A lower bound used to estimate how many keys fit. Source: Serf specification §17. */
const MIN_BYTES_PER_KEY = 25;

/**
 * Encodes the query response that lists the keys, truncating the list if necessary.
 *
 * The full list is always tried first, because it needs no space for the truncation notice.
 *
 * @returns `undefined` if not even a response without keys fits. Then no answer is sent.
 */
export function encodeKeyListResponse(answer: KeyListResponse): Uint8Array | undefined {
  const keys = answer.keys.map(encodeBase64);
  const mostKeys = Math.min(Math.floor(answer.bytesLimit / MIN_BYTES_PER_KEY), keys.length);
  let encoded = encodeListed(answer, keys, "");
  for (let count = mostKeys; encoded.length > answer.bytesLimit; count--) {
    if (count < 0) return undefined;
    const message = `truncated key list response, showing first ${count} of ${keys.length} keys`;
    encoded = encodeListed(answer, keys.slice(0, count), message);
  }
  return encoded;
}

function encodeListed(
  answer: KeyListResponse,
  keys: readonly string[],
  message: string,
): Uint8Array {
  const [primary] = answer.keys;
  const { lamportTime, id, from } = answer;
  const payload = encodeSerfMessage({
    kind: "key-response",
    result: true,
    message,
    keys,
    primaryKey: primary === undefined ? "" : encodeBase64(primary),
  });
  return encodeSerfMessage({ kind: "query-response", lamportTime, id, from, flags: 0, payload });
}
