/** Size limits for responses to service queries. Service documents are paginated to fit them. */
import { encodeName } from "@x/swim/wire/internal";
import { SerfError } from "../errors.ts";
import type { QueryEvent } from "../serf-event.ts";

/** The maximum payload of a response to a direct query. */
const DIRECT_RESPONSE_BYTES = 96_000;
/**
 * The space for the sender's name and payload in other responses: the default limit minus headers.
 */
const RESPONSE_BYTES = 1024 - 64;
/** The overhead of a relay message, excluding the requester's name. */
const RELAY_BYTES = 64;

/**
 * Returns the largest response payload that every agent accepts from a member with this name.
 *
 * @internal
 */
export function answerBytes(memberName: string): number {
  return RESPONSE_BYTES - encodeName(memberName).length;
}

/**
 * Responds with the largest payload that the query allows.
 *
 * @param answerWithin - builds the payload, or returns `undefined` if it cannot serve the request.
 * @param onFailure - called if sending fails, for example after the deadline. Consumers then retry.
 * @returns whether `answerWithin` produced a payload.
 * @internal
 */
export function respondWithin(
  query: QueryEvent,
  memberName: string,
  answerWithin: (byteLimit: number) => Uint8Array | undefined,
  onFailure?: (error: SerfError) => void,
): boolean {
  const shortBytes = answerBytes(memberName);
  const relayedBytes = shortBytes - RELAY_BYTES - encodeName(query.sourceNode).length;
  const isRelayed = query.wantsRelays === true && relayedBytes >= RESPONSE_BYTES / 2;
  for (const byteLimit of isRelayed ? [relayedBytes] : [DIRECT_RESPONSE_BYTES, shortBytes]) {
    const answer = answerWithin(byteLimit);
    if (answer === undefined) return false;
    try {
      query.respond(answer);
    } catch (error) {
      if (!(error instanceof SerfError)) throw error;
      // Gossiped queries allow only small responses, so retry with the lower limit.
      if (error.code === "response-too-large") continue;
      onFailure?.(error);
    }
    break;
  }
  return true;
}
