/**
 * The label of a cluster. It comes first in every datagram, and in every connection from the side that
 * opens it. So members ignore packets from other clusters on the same network. The label is not secret and
 * does not protect against attacks. With a key, the encryption also authenticates it.
 *
 * Source: wire specification §3.
 */
import { WireError } from "./errors.ts";
import { MessageType } from "./message.ts";

const NO_LABEL = new Uint8Array(0);

/** The most bytes of a label. Source: wire specification §3. */
export const MAX_LABEL_BYTES = 255;

/** The size of the header for `label`. */
export function labelHeaderBytes(label: Uint8Array): number {
  return label.length === 0 ? 0 : 2 + label.length;
}

/** An empty label has no header. @throws {RangeError} if the label has more than 255 bytes. */
export function writeLabelHeader(label: Uint8Array, target: Uint8Array): void {
  if (label.length > MAX_LABEL_BYTES) {
    throw new RangeError(`a label must be at most ${MAX_LABEL_BYTES} bytes, got ${label.length}`);
  }
  if (label.length === 0) return;
  target[0] = MessageType.labelHeader;
  target[1] = label.length;
  target.set(label, 2);
}

/** @returns a view, empty without a header. @throws {WireError} `truncated`, `label-invalid`. */
export function readLabel(bytes: Uint8Array): Uint8Array {
  if (bytes[0] !== MessageType.labelHeader) return NO_LABEL;
  const length = bytes[1];
  if (length === 0) throw new WireError("label-invalid", "the label header is empty");
  if (length === undefined || bytes.length < 2 + length) {
    throw new WireError("truncated", "the label is truncated");
  }
  return bytes.subarray(2, 2 + length);
}

/** @throws {WireError} `label-mismatch`; for any label if a proxy checks and removes them. */
export function checkLabel(
  received: Uint8Array,
  configured: Uint8Array,
  { isCheckedElsewhere }: { readonly isCheckedElsewhere: boolean },
): void {
  const expected = isCheckedElsewhere ? configured.subarray(0, 0) : configured;
  if (received.length !== expected.length || received.some((byte, i) => byte !== expected[i])) {
    throw new WireError("label-mismatch", "the label is not that of this cluster");
  }
}
