/**
 * The error boundary around decoders. A decoder changes no protocol state, so a bug in a decoder
 * only has to reject one message. Never put a message handler inside the boundary: after an
 * exception there, the state may be inconsistent.
 */
import { WireError } from "./errors.ts";

const DESCRIPTION_LENGTH = 200;

let rethrowsBugs = false;

/** Disables the boundary in this process, so that fuzzers and tests fail on a bug. */
export function rethrowDecoderBugs(shouldRethrow: boolean): void {
  rethrowsBugs = shouldRethrow;
}

/** Converts anything that a decoder has thrown to the reason for rejecting its input. */
export function toWireError(error: unknown): WireError {
  if (error instanceof WireError) return error;
  if (rethrowsBugs) throw error;
  const description = JSON.stringify(String(error).slice(0, DESCRIPTION_LENGTH));
  const rejection = new WireError("malformed", `decoder bug, please report it: ${description}`);
  rejection.cause = error;
  return rejection;
}
