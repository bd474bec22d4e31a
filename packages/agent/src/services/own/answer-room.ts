/** The queries about a member's instances, and how much an answer to one may say. */
import { DOCUMENT_QUERY } from "@x/serf/services";
import { CHECK_QUERY } from "../check-query.ts";
import { INSTANCE_QUERY } from "../instance-query.ts";

/** Their names. */
export const SERVICE_QUERIES: readonly string[] = [CHECK_QUERY, INSTANCE_QUERY, DOCUMENT_QUERY];

/** The default limit of an answer, less its fields other than sender and payload. */
const ANSWER_BYTES = 1024 - 64;

/** The longest answer that every agent passes on. The name of its sender takes a part of its room. */
export function answerBytes(memberName: string): number {
  return ANSWER_BYTES - Buffer.byteLength(memberName);
}
