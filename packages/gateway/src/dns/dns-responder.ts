/** Turns the bytes of a question into the bytes of its answer. It has no socket. */
import { unmappedAddress } from "@x/swim/address/internal";
import type { ClusterCatalogue, ServiceList } from "../agent/cluster-agent.ts";
import { dnsLimits } from "./dns-limits.ts";
import {
  DnsFault,
  type DnsQuery,
  parseQuery,
  recordType,
  responseCode,
} from "./dns-query-parser.ts";
import { isCname } from "./dns-records.ts";
import {
  type DnsResponse,
  MESSAGE_BYTE_LIMIT,
  writeResponse,
  writeErrorResponse,
} from "./dns-response-writer.ts";
import { hostAddresses } from "./cname-flattening.ts";
import { type HostLookup, ExternalResolver } from "./external-resolver.ts";
import { shuffled } from "./record-selection.ts";
import { Zone, type ZoneOptions } from "./zone.ts";

/**
 * How an answer travels: over TCP; over UDP to this machine and its networks (`near`) or to others
 * (`far`); or over UDP without records, which tells the client to use TCP (`referral`).
 */
export type ResponseTransport = "tcp" | "near" | "far" | "referral";

/** An answer that waits for the addresses of a host name. Other questions must not wait for it. */
export interface DeferredResponse {
  readonly late: Promise<Buffer>;
}

export interface ResponderOptions extends ZoneOptions {
  /** For host names in other domains. Default: they have no address. */
  readonly lookUp?: HostLookup;
}

/** The longest answer for clients without EDNS, in bytes. Source: RFC 1035 §4.2.1. */
const NON_EDNS_BYTE_LIMIT = 512;
/** Source: RFC 2181 §8. */
const MAX_TTL_SECONDS = 2 ** 31 - 1;

export class DnsResponder {
  readonly #zone: Zone;
  readonly #externalResolver: ExternalResolver;
  readonly #ttlSeconds: number;

  /** @throws {RangeError} if the domain or the time to live is invalid. */
  constructor(options: ResponderOptions) {
    const { ttlSeconds, lookUp = () => Promise.resolve([]) } = options;
    if (!(ttlSeconds >= 0 && ttlSeconds <= MAX_TTL_SECONDS)) {
      throw new RangeError(
        `the TTL must be between 0 and ${MAX_TTL_SECONDS} s, got ${ttlSeconds} s`,
      );
    }
    this.#ttlSeconds = Math.floor(ttlSeconds);
    this.#zone = new Zone({ ...options, ttlSeconds: this.#ttlSeconds });
    this.#externalResolver = new ExternalResolver(lookUp);
  }

  /** The domain in its normal form, such as `serf.`. */
  get domain(): string {
    return this.#zone.domain;
  }

  /**
   * No packet makes it throw.
   *
   * @param list - `undefined` while there is no list of members.
   * @param address - that of the client.
   * @returns `undefined` if the packet gets no answer.
   */
  respond(
    packet: Buffer,
    way: ResponseTransport,
    list: ServiceList | undefined,
    address = "",
  ): Buffer | DeferredResponse | undefined {
    let question: DnsQuery;
    try {
      question = parseQuery(packet);
    } catch (error) {
      if (!(error instanceof DnsFault)) throw error;
      return error.code === undefined ? undefined : writeErrorResponse(packet, error.code);
    }
    const answer: DnsResponse =
      question.ednsVersion === 0
        ? this.#zone.answer(question, list)
        : { code: responseCode.badVersion };
    const limit = byteLimit(way, question);
    const setting = {
      ttlSeconds: this.#ttlSeconds,
      limit,
      client: clientOf(address, list?.catalogue),
    };
    const { records = [] } = answer;
    if (list === undefined || !records.some(isCname))
      return writeResponse(question, answer, setting);
    // A name can have only one.
    const alias = { ...answer, records: [...shuffled(records.filter(isCname))].slice(0, 1) };
    if (question.type === recordType.CNAME || way === "referral") {
      return writeResponse(question, alias, setting);
    }
    const asked = { type: question.type, isLocal: isLocalClient(address) };
    const late = hostAddresses(records, asked, {
      inside: (labels) => this.#zone.findHost(labels, list.catalogue),
      outside: this.#externalResolver,
      ownAddress: list.catalogue.member(list.catalogue.self)?.addressBytes,
    }).then((addresses): DnsResponse => {
      const wanted = addresses.filter(({ type }) => type === question.type);
      if (wanted.length > 0) return { ...answer, records: wanted };
      if (addresses.length > 0) {
        return { code: answer.code, authority: this.#zone.authority(list.catalogue) };
      }
      // The name may be that of a member of which this agent has not heard yet.
      return list.state === "unknown" ? { code: responseCode.serverFailure } : alias;
    });
    return { late: late.then((found) => writeResponse(question, found, setting)) };
  }

  /** Stops following the catalogue. */
  close(): void {
    this.#zone.close();
  }
}

/**
 * Most clients ask the agent of their own machine, and all of these have the same address. They count
 * as their member, which is also how other servers see them.
 */
function clientOf(address: string, catalogue: ClusterCatalogue | undefined): string {
  const plain = unmappedAddress(address);
  const isOwn = plain === "127.0.0.1" || plain === "::1";
  return (isOwn ? catalogue?.member(catalogue.self)?.address : undefined) ?? plain;
}

function isLocalClient(address: string): boolean {
  return /^(?:127\.|::1$)/.test(unmappedAddress(address));
}

function byteLimit(way: ResponseTransport, { ednsBytes }: DnsQuery): number {
  if (way === "tcp") return MESSAGE_BYTE_LIMIT;
  if (way === "referral") return 0;
  const ours = way === "near" ? dnsLimits.nearAnswerBytes : dnsLimits.farAnswerBytes;
  return Math.min(Math.max(ednsBytes, NON_EDNS_BYTE_LIMIT), ours);
}
