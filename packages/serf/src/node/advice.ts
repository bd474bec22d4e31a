/**
 * Adds to an error what a program can do about it. The core uses the reference's words, which clients of
 * an agent depend on. They stay at the start of the message, and the `cause` has them alone.
 */
import { shownValue } from "@x/swim/core/internal";
import { type Payload, payloadBytes } from "../core/arguments.ts";
import { SerfError, type SerfErrorCode } from "../errors.ts";

const REMEDIES: Partial<Record<SerfErrorCode, string>> = {
  "event-too-large": "send less, or raise the option userEventSizeLimit (at most 9216)",
  "query-too-large":
    "send less. A query for up to 8 living members in filterNodes may have 96 KiB with its headers; the option querySizeLimit limits others",
};

/** @returns the error to throw for an event or a query that was refused. */
export function withAdvice(error: unknown, name: string, payload: Payload | undefined): unknown {
  if (!(error instanceof SerfError) || REMEDIES[error.code] === undefined) return error;
  const size = `${shownValue(name)} has a payload of ${payloadBytes(payload)?.length ?? 0} bytes`;
  const message = `${error.message}. ${size}: ${REMEDIES[error.code]}`;
  return new SerfError(error.code, message, { cause: error });
}
