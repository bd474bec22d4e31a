/**
 * The reason why received data was rejected. Branch on this code rather than on the error message.
 *
 * - `empty`: a datagram, compound part or plaintext is empty.
 * - `truncated`: the input ends unexpectedly.
 * - `parts-missing`: a compound message is incomplete. Its intact parts are still processed.
 * - `unknown-type`: the type byte is not recognised.
 * - `misplaced-type`: the message type is not allowed in this context.
 * - `too-deep`, `too-many`, `too-large`: one of the `WireLimits` was exceeded.
 * - `malformed`: a msgpack value has the wrong type, or an LZW code or compound message is invalid.
 * - `out-of-range`: a number does not fit in its field.
 * - `invalid-field`: a field has an invalid value, such as a 5-byte address or an empty name.
 * - `unknown-algorithm`: the compression or encryption algorithm is not recognised.
 * - `checksum-mismatch`: the checksum is wrong.
 * - `label-invalid`: the label header is empty.
 * - `label-mismatch`: the label belongs to another cluster.
 * - `undecryptable`: no key decrypts the data, or a datagram is not encrypted.
 * - `not-encrypted`: a plaintext stream arrived although encryption is required.
 * - `no-key`: an encrypted frame arrived although no key is configured.
 * - `bad-padding`: decryption succeeded, but the padding is invalid.
 *
 * Source: wire specification §13.
 */
export type WireErrorCode =
  | "empty"
  | "truncated"
  | "parts-missing"
  | "unknown-type"
  | "misplaced-type"
  | "too-deep"
  | "too-many"
  | "too-large"
  | "malformed"
  | "out-of-range"
  | "invalid-field"
  | "unknown-algorithm"
  | "checksum-mismatch"
  | "label-invalid"
  | "label-mismatch"
  | "undecryptable"
  | "not-encrypted"
  | "no-key"
  | "bad-padding";

/** The error for received bytes that are not a valid message. Decoders throw no other error. */
export class WireError extends Error {
  /** A machine-readable error code. */
  readonly code: WireErrorCode;

  /**
   * Creates an error with the given code.
   *
   * @param message - a human-readable description, which must not include untrusted input.
   */
  constructor(code: WireErrorCode, message: string) {
    super(message);
    this.name = "WireError";
    this.code = code;
  }
}
