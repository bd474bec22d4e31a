/** Asks one member for all pages of a document. */
import {
  checkDocumentSize,
  DOCUMENT_QUERY,
  type DocumentPage,
  documentRequest,
  parseDocumentResponse,
} from "../internal.ts";
import type { Clock } from "@x/swim/node";
import { documentHash } from "./hashed-document.ts";

/** How many pages are asked for at a time. */
const PAGE_WINDOW = 10;
/** A member that has begun to answer is given up after this many rounds without a further page. */
const STALL_LIMIT = 3;
/** The time that a member gets for all pages. It stands still while a question waits for its turn. */
const DEADLINE_MS = 30_000;
/** An answer names its offset, so later pages are shorter than the first, by at most this many bytes. */
const OFFSET_BYTES = 5;
/** Shorter pages count as no answer, or one member could use up the rate of queries for hours. */
const MIN_PAGE_BYTES = 256;

/** A query to the members that it names. */
export interface MemberQuery {
  readonly name: string;
  readonly payload: Uint8Array;
  readonly filterNodes: readonly string[];
  readonly timeoutMs: number;
  /** Both are set if the answer should also come through other members. */
  readonly relayFactor?: number;
  readonly staysDirect?: boolean;
}

/** An ack or a response. */
export type MemberAnswer =
  | { readonly kind: "ack"; readonly from: string }
  | { readonly kind: "response"; readonly from: string; readonly payload: Uint8Array };

/** Answers until the query's deadline, or until `close`. */
export interface MemberAnswers extends AsyncIterable<MemberAnswer> {
  close(): unknown;
}

/** Sends a query. @returns `undefined` if that is not possible now. */
export type AskMember = (query: MemberQuery) => Promise<MemberAnswers | undefined>;

/** One attempt at a document. */
export interface DocumentFetch {
  readonly hash: string;
  readonly member: string;
  /** For each answer. */
  readonly timeoutMs: number;
  readonly clock: Pick<Clock, "nowMs">;
  /** Sends a query when its turn has come. Only a query that is gossiped needs pages that are later. */
  readonly ask: (query: MemberQuery, page: { readonly isLater: boolean }) => ReturnType<AskMember>;
}

/**
 * @returns bytes that have this hash; `undefined` if the member does not answer, or too slowly.
 * @throws {RangeError} if it sends too much, or other bytes; else what `ask` or its answers throw.
 */
export async function fetchDocumentPages({
  hash,
  member,
  timeoutMs,
  clock,
  ask,
}: DocumentFetch): Promise<Uint8Array | undefined> {
  let slowestMs = 0;
  const fetchPage = async (offset: number): Promise<DocumentPage | undefined> => {
    const payload = documentRequest(hash, offset);
    const query = { name: DOCUMENT_QUERY, payload, filterNodes: [member], timeoutMs };
    const answers = await ask(query, { isLater: offset > 0 });
    const askedMs = clock.nowMs();
    const response = await firstResponse(answers, member);
    slowestMs = Math.max(slowestMs, clock.nowMs() - askedMs);
    const page = response && parseDocumentResponse(response, hash, offset);
    const isTiny = page && page.bytes.length < Math.min(MIN_PAGE_BYTES, page.totalBytes - offset);
    return isTiny === true ? undefined : page;
  };
  const first = await fetchPage(0);
  if (first === undefined) return undefined;
  const { totalBytes } = first;
  checkDocumentSize(totalBytes);
  const bytes = new Uint8Array(totalBytes);
  bytes.set(first.bytes.subarray(0, totalBytes));
  const stride = first.bytes.length - OFFSET_BYTES;
  for (let end = first.bytes.length, stallCount = 0, waitedMs = 0; end < totalBytes;) {
    waitedMs += slowestMs;
    slowestMs = 0;
    if (waitedMs > DEADLINE_MS) return undefined;
    const offsets = Array.from({ length: PAGE_WINDOW }, (_, index) => end + index * stride);
    const pages = await Promise.all(offsets.filter((each) => each < totalBytes).map(fetchPage));
    stallCount = pages[0] === undefined ? stallCount + 1 : 0;
    if (stallCount === STALL_LIMIT) return undefined;
    for (const [index, page] of pages.entries()) {
      const offset = offsets[index] ?? totalBytes;
      if (page === undefined || offset > end) break;
      bytes.set(page.bytes.subarray(0, totalBytes - offset), offset);
      end = offset + page.bytes.length;
    }
  }
  if (documentHash(bytes) !== hash) throw new RangeError("its content does not match its hash");
  return bytes;
}

async function firstResponse(
  answers: MemberAnswers | undefined,
  member: string,
): Promise<Uint8Array | undefined> {
  try {
    for await (const answer of answers ?? []) {
      if (answer.kind === "response" && answer.from === member) return answer.payload;
    }
    return undefined;
  } finally {
    await answers?.close();
  }
}
