/**
 * Bounds the work of decoding one gossip message.
 *
 * Limits on individual lists are not enough. One nil byte stands for a whole record of zero values,
 * and a repeated key decodes its list again. A message therefore has one budget, counted in values.
 * Each array element, map entry, skipped value and defaulted field costs one.
 *
 * The budget is proportional to the message's size, so splitting a datagram into many messages
 * gains next to nothing. Real encoders write at least one byte for each value.
 */
import { MsgpackReader } from "./msgpack-reader.ts";

/** The allowance for fields that a short message omits. */
export const SPARE_VALUES = 64;

/**
 * The largest budget, because compression makes megabytes cheap to send. The state of 10,000 Serf
 * members needs about 600,000 values if its event history and session table are both full.
 */
const VALUE_LIMIT = 1_048_576;

/** Returns a reader for one message, which throws `too-many` when the budget is spent. */
export function budgetedReader(
  bytes: Uint8Array,
  start: number,
  end: number = bytes.length,
): MsgpackReader {
  return new MsgpackReader(bytes, start, end, Math.min(SPARE_VALUES + end - start, VALUE_LIMIT));
}
