/**
 * The query that fetches a document. It comes in pages, because an answer through HashiCorp's agent
 * has at most 1,024 bytes.
 *
 *     question: HASH OFFSET          answer: HASH OFFSET TOTAL, a line feed, bytes from OFFSET on
 *
 * Its name does not start with `_serf_`, since HashiCorp's agent would hide it from `serf check`.
 */
import { decodeName, encodeName } from "@x/swim/wire/internal";

/** The name of the query. */
export const DOCUMENT_QUERY = "serf.document";

/** The bytes of a document, with their `documentHash`. */
export interface HashedDocument {
  readonly hash: string;
  readonly bytes: Uint8Array;
}

/** A part of a document. */
export interface DocumentPage {
  /** The size of the whole document. */
  readonly totalBytes: number;
  readonly bytes: Uint8Array;
}

const LINE_FEED = 10;
/** No question and no first line of an answer is longer, in bytes. */
const LINE_LIMIT = 128;

/** The payload that asks for a document from `offset` on. */
export function documentRequest(hash: string, offset: number): Uint8Array {
  return encodeName(`${hash} ${offset}`);
}

/** The hash that a question asks for. */
export function requestedHash(question: Uint8Array): string {
  return decodeName(question.subarray(0, LINE_LIMIT)).split(" ")[0] ?? "";
}

/**
 * The answer to a question, with as much of the document as fits into `byteLimit`.
 *
 * @returns `undefined` if it asks for something else. Do not answer then.
 */
export function documentAnswer(
  question: Uint8Array,
  { hash, bytes }: HashedDocument,
  byteLimit: number,
): Uint8Array | undefined {
  const [asked, offsetText = ""] = decodeName(question.subarray(0, LINE_LIMIT)).split(" ");
  const offset = /^\d+$/.test(offsetText) ? Number(offsetText) : Number.POSITIVE_INFINITY;
  const line = encodeName(`${hash} ${offset} ${bytes.length}\n`);
  if (asked !== hash || offset >= bytes.length || line.length >= byteLimit) return undefined;
  const page = bytes.subarray(offset, offset + byteLimit - line.length);
  const answer = new Uint8Array(line.length + page.length);
  answer.set(line);
  answer.set(page, line.length);
  return answer;
}

/** @returns `undefined` for an answer to something else, as a handler for all queries gives. */
export function parseDocumentResponse(
  answer: Uint8Array,
  hash: string,
  offset: number,
): DocumentPage | undefined {
  const end = answer.subarray(0, LINE_LIMIT).indexOf(LINE_FEED);
  const [given, start, total = ""] = decodeName(answer, 0, Math.max(end, 0)).split(" ");
  const bytes = answer.subarray(end + 1);
  const isPage = given === hash && start === String(offset) && /^\d+$/.test(total);
  return isPage && bytes.length > 0 ? { totalBytes: Number(total), bytes } : undefined;
}
