/**
 * The reason why received data was rejected. Programs branch on the code, not on the text.
 *
 * - `empty`: an empty datagram, part or plaintext instead of a message.
 * - `truncated`: the bytes end too early.
 * - `parts-missing`: a compound message lacks some of its parts. The others are used.
 * - `unknown-type`: there is no message with this type byte. `misplaced-type`: such a message is not
 *   allowed here.
 * - `too-deep`, `too-many`, `too-large`: a named limit of `WireLimits` is reached.
 * - `malformed`: the wrong kind of msgpack value, an impossible LZW code, or a bad compound message.
 * - `out-of-range`: a number the field cannot hold.
 * - `invalid-field`: a value that no correct member sends (an address of 5 bytes, an empty name).
 * - `unknown-algorithm`: an unknown number of a compression or encryption algorithm.
 * - `checksum-mismatch`: the checksum is wrong. `label-invalid`: the label header has no label.
 *   `label-mismatch`: the label of another cluster.
 * - `undecryptable`: no key fits, or a datagram is not encrypted. `not-encrypted`: a stream must be
 *   encrypted, but is not.
 * - `no-key`: an encrypted frame, but there is no key.
 * - `bad-padding`: a key fits, but the padding is wrong.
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

/** Received bytes are not a valid message. Decoders throw only this error. */
export class WireError extends Error {
  /** A machine-readable error code. */
  readonly code: WireErrorCode;

  /** @param message - for people. It must not contain received text. */
  constructor(code: WireErrorCode, message: string) {
    super(message);
    this.name = "WireError";
    this.code = code;
  }
}
