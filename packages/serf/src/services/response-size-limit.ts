/** How long the answer to a query about services may be. A document comes in pages of that length. */
import { encodeName } from "@x/swim/wire/internal";
import { SerfError } from "../errors.ts";
import type { QueryEvent } from "../serf-event.ts";

/** An answer to a query that came straight from its asker may be this long. */
const DIRECT_RESPONSE_BYTES = 96_000;
/** The default limit of any other answer, less its fields other than sender and payload. */
const RESPONSE_BYTES = 1024 - 64;
/** A relay message needs this much, and the name of the asker. */
const RELAY_BYTES = 64;

/**
 * The longest answer that every agent passes on. The name of its sender takes a part of its room.
 *
 * @internal
 */
export function answerBytes(memberName: string): number {
  return RESPONSE_BYTES - encodeName(memberName).length;
}

/**
 * Responds with the longest answer that the query takes.
 *
 * @param answerWithin - gives `undefined` if the query asks for something else.
 * @param onFailure - called if the answer cannot be sent, as after the query's deadline. Readers ask again.
 * @returns whether there was an answer.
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
      // A query that came by gossip takes only a short answer.
      if (error.code === "response-too-large") continue;
      onFailure?.(error);
    }
    break;
  }
  return true;
}
