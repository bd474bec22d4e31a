/**
 * Encodes and truncates DNS responses. Source: RFC 1035 §4.1, RFC 6891 §6.
 *
 * If the address records do not all fit, a random subset is sent, to spread the load. A random
 * subset of SRV records would make servers flap in HAProxy, which accepts a truncated response and
 * marks a server as down if its record is missing. So if the SRV records do not all fit, a given
 * client always gets the same subset.
 */
import { dnsLimits } from "./dns-limits.ts";
import {
  type DnsQuery,
  HEADER_BYTES,
  INTERNET_CLASS,
  recordType,
  responseCode,
} from "./dns-query-parser.ts";
import { type DnsRecord, isAddressType, SRV_TARGET_OFFSET } from "./dns-records.ts";
import { sample, shuffled, type StableSubsets } from "./record-selection.ts";

export interface DnsResponse {
  readonly code: number;
  /** The records of the answer section. Their order must be stable for a given query. */
  readonly records?: readonly DnsRecord[];
  /** Whether the client gets the records in random order. */
  readonly isShuffled?: boolean;
  /**
   * The authority section of a response without records: the SOA record and its encoded owner name.
   */
  readonly authority?: { readonly name: Uint8Array; readonly record: DnsRecord };
}

/** The maximum message size, which follows from the two-byte TCP length prefix. */
export const MESSAGE_BYTE_LIMIT = 65_535;

const OPT_BYTES = 11;
/** The size of a record's fixed fields: type, class, TTL and data length. */
const FIELD_BYTES = 10;
/** The largest offset that a name compression pointer can hold in its 14 bits. */
const MAX_POINTER_OFFSET = 0x3fff;
const FLAGS = { response: 0x8000, authoritative: 0x0400, truncated: 0x0200 } as const;

/** A compression pointer to the name in the question section. */
export const QUESTION_NAME: Uint8Array = pointerTo(HEADER_BYTES);

/** A scratch buffer shared by all responses. `finish` copies the result out. */
const buffer = Buffer.allocUnsafe(MESSAGE_BYTE_LIMIT);

/**
 * Encodes a response, and sets the TC (truncated) flag if its records do not fit. The addresses of
 * SRV targets in the additional section are optional, so omitting them does not set the flag.
 *
 * @param limit - the maximum size in bytes. The header, the question and any OPT record are written
 *   even if they exceed it.
 * @param aRecordLimit - the maximum number of records for an A or AAAA query. Omitting the rest does
 *   not set the flag either, because the client would retry over TCP.
 * @param client - identifies the client, so that it always gets the same subset of SRV records.
 */
export function writeResponse(
  query: DnsQuery,
  { code, records: all = [], isShuffled = false, authority }: DnsResponse,
  {
    ttlSeconds,
    limit,
    aRecordLimit,
    client,
    subsets,
  }: {
    readonly ttlSeconds: number;
    readonly limit: number;
    readonly aRecordLimit: number;
    readonly client: string;
    readonly subsets: StableSubsets;
  },
): Buffer {
  const records = isAddressType(query.type) ? sample(all, aRecordLimit) : all;
  const isEdns = query.ednsBytes > 0;
  const writer = new RecordWriter(query, ttlSeconds, limit - (isEdns ? OPT_BYTES : 0));
  let fitting = writer.firstThatFit(records);
  if (isShuffled && fitting.length > 0 && fitting.length < records.length) {
    fitting = isAddressType(query.type)
      ? writer.firstThatFit(shuffled(records))
      : subsets.select(client, records, writer);
  }
  const targets = new Map<DnsRecord, number>();
  for (const record of isShuffled ? shuffled(fitting) : fitting) {
    const dataOffset = writer.write(QUESTION_NAME, record);
    if (record.targetAddress !== undefined) targets.set(record, dataOffset + SRV_TARGET_OFFSET);
  }
  const hasAuthority = authority !== undefined && writer.fits(authority.name, authority.record);
  if (hasAuthority) writer.write(authority.name, authority.record);
  const isTruncated = fitting.length < records.length || hasAuthority !== (authority !== undefined);
  const addressCount = isTruncated ? 0 : writeTargetAddresses(writer, fitting, targets);
  if (isEdns) writer.writeOpt(code >> 4);
  const isAuthoritative = code === responseCode.ok || code === responseCode.unknownName;
  const flags =
    FLAGS.response |
    (isAuthoritative ? FLAGS.authoritative : 0) |
    (isTruncated ? FLAGS.truncated : 0) |
    (code & 0xf);
  return writer.finish([
    query.id,
    flags | query.flags,
    1,
    fitting.length,
    Number(hasAuthority),
    addressCount + Number(isEdns),
  ]);
}

/** Encodes a header-only error response to a packet that could not be parsed. */
export function writeErrorResponse(packet: Buffer, code: number): Buffer {
  const response = Buffer.alloc(HEADER_BYTES);
  packet.copy(response, 0, 0, 2);
  response.writeUInt16BE(FLAGS.response | (packet.readUInt16BE(2) & 0x7900) | code, 2);
  return response;
}

/**
 * Writes the address records of the SRV targets into the additional section.
 *
 * @param targets - where each SRV record's target name starts in the message, for name compression.
 * @returns how many address records fitted.
 */
function writeTargetAddresses(
  writer: RecordWriter,
  records: readonly DnsRecord[],
  targets: ReadonlyMap<DnsRecord, number>,
): number {
  let count = 0;
  for (const record of records) {
    const offset = targets.get(record);
    if (offset === undefined || record.targetAddress === undefined) continue;
    const name =
      offset <= MAX_POINTER_OFFSET ? pointerTo(offset) : record.data.subarray(SRV_TARGET_OFFSET);
    if (!writer.fits(name, record.targetAddress)) break;
    writer.write(name, record.targetAddress);
    count += 1;
  }
  return count;
}

class RecordWriter {
  readonly #ttlSeconds: number;
  readonly #limit: number;
  #offset: number;

  constructor(query: DnsQuery, ttlSeconds: number, limit: number) {
    this.#ttlSeconds = ttlSeconds;
    this.#limit = limit;
    buffer.set(query.bytes, HEADER_BYTES);
    this.#offset = HEADER_BYTES + query.bytes.length;
  }

  get freeBytes(): number {
    return this.#limit - this.#offset;
  }

  fits(name: Uint8Array, record: DnsRecord): boolean {
    return this.#offset + recordBytes(name, record) <= this.#limit;
  }

  /** Returns the longest prefix of `records` that fits, assuming compressed owner names. */
  firstThatFit(records: Iterable<DnsRecord>): readonly DnsRecord[] {
    const fitting: DnsRecord[] = [];
    let end = this.#offset;
    for (const record of records) {
      end += recordBytes(QUESTION_NAME, record);
      if (end > this.#limit) break;
      fitting.push(record);
    }
    return fitting;
  }

  /** @returns the offset of the record's data. */
  write(name: Uint8Array, { type, data }: DnsRecord): number {
    buffer.set(name, this.#offset);
    let offset = buffer.writeUInt16BE(type, this.#offset + name.length);
    offset = buffer.writeUInt16BE(INTERNET_CLASS, offset);
    offset = buffer.writeUInt32BE(this.#ttlSeconds, offset);
    offset = buffer.writeUInt16BE(data.length, offset);
    buffer.set(data, offset);
    this.#offset = offset + data.length;
    return offset;
  }

  /**
   * Writes the EDNS OPT record.
   *
   * @param highCode - the bits of the response code above the four that fit in the header.
   */
  writeOpt(highCode: number): void {
    buffer.fill(0, this.#offset, this.#offset + OPT_BYTES);
    buffer.writeUInt16BE(recordType.OPT, this.#offset + 1);
    buffer.writeUInt16BE(dnsLimits.farAnswerBytes, this.#offset + 3);
    buffer[this.#offset + 5] = highCode;
    this.#offset += OPT_BYTES;
  }

  /** @param header - the six 16-bit header fields. */
  finish(header: readonly number[]): Buffer {
    for (const [index, value] of header.entries()) buffer.writeUInt16BE(value, 2 * index);
    return Buffer.from(buffer.subarray(0, this.#offset));
  }
}

function recordBytes(name: Uint8Array, { data }: DnsRecord): number {
  return name.length + FIELD_BYTES + data.length;
}

function pointerTo(offset: number): Uint8Array {
  return Uint8Array.of(0xc0 | (offset >> 8), offset);
}
