/** Turns the bytes of a question into the bytes of its answer. It has no socket. */
import { unmappedAddress } from "@x/swim/address/internal";
import type { ClusterCatalogue, ServiceList } from "../agent/cluster-agent.ts";
import { dnsLimits } from "./dns-limits.ts";
import {
  DnsFault,
  type DnsQuestion,
  readQuestion,
  recordType,
  responseCode,
} from "./dns-message.ts";
import { isAlias } from "./dns-records.ts";
import { type DnsAnswer, MESSAGE_BYTE_LIMIT, writeAnswer, writeFault } from "./dns-writer.ts";
import { hostAddresses } from "./host-addresses.ts";
import { type HostLookup, OutsideNames } from "./outside-names.ts";
import { shuffled } from "./record-choice.ts";
import { Zone, type ZoneOptions } from "./zone.ts";

/**
 * How an answer travels: over TCP; over UDP to this machine and its networks (`near`) or to others
 * (`far`); or over UDP without records, which tells the client to use TCP (`referral`).
 */
export type AnswerWay = "tcp" | "near" | "far" | "referral";

/** An answer that waits for the addresses of a host name. Other questions must not wait for it. */
export interface LateAnswer {
  readonly late: Promise<Buffer>;
}

export interface ResponderOptions extends ZoneOptions {
  /** For host names in other domains. Default: they have no address. */
  readonly lookUp?: HostLookup;
}

/** The longest answer for clients without EDNS, in bytes. Source: RFC 1035 §4.2.1. */
const PLAIN_BYTE_LIMIT = 512;
/** Source: RFC 2181 §8. */
const LONGEST_TTL_SECONDS = 2 ** 31 - 1;

export class DnsResponder {
  readonly #zone: Zone;
  readonly #outside: OutsideNames;
  readonly #ttlSeconds: number;

  /** @throws {RangeError} if the domain or the time to live is invalid. */
  constructor(options: ResponderOptions) {
    const { ttlSeconds, lookUp = () => Promise.resolve([]) } = options;
    if (!(ttlSeconds >= 0 && ttlSeconds <= LONGEST_TTL_SECONDS)) {
      throw new RangeError(
        `the TTL must be between 0 and ${LONGEST_TTL_SECONDS} s, got ${ttlSeconds} s`,
      );
    }
    this.#ttlSeconds = Math.floor(ttlSeconds);
    this.#zone = new Zone({ ...options, ttlSeconds: this.#ttlSeconds });
    this.#outside = new OutsideNames(lookUp);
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
    way: AnswerWay,
    list: ServiceList | undefined,
    address = "",
  ): Buffer | LateAnswer | undefined {
    let question: DnsQuestion;
    try {
      question = readQuestion(packet);
    } catch (error) {
      if (!(error instanceof DnsFault)) throw error;
      return error.code === undefined ? undefined : writeFault(packet, error.code);
    }
    const answer: DnsAnswer =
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
    if (list === undefined || !records.some(isAlias)) return writeAnswer(question, answer, setting);
    // A name can have only one.
    const alias = { ...answer, records: [...shuffled(records.filter(isAlias))].slice(0, 1) };
    if (question.type === recordType.CNAME || way === "referral") {
      return writeAnswer(question, alias, setting);
    }
    const asked = { type: question.type, isLocal: isLocalClient(address) };
    const late = hostAddresses(records, asked, {
      inside: (labels) => this.#zone.findHost(labels, list.catalogue),
      outside: this.#outside,
      ownAddress: list.catalogue.member(list.catalogue.self)?.addressBytes,
    }).then((addresses): DnsAnswer => {
      const wanted = addresses.filter(({ type }) => type === question.type);
      if (wanted.length > 0) return { ...answer, records: wanted };
      if (addresses.length > 0) {
        return { code: answer.code, authority: this.#zone.authority(list.catalogue) };
      }
      // The name may be that of a member of which this agent has not heard yet.
      return list.state === "unknown" ? { code: responseCode.serverFailure } : alias;
    });
    return { late: late.then((found) => writeAnswer(question, found, setting)) };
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

function byteLimit(way: AnswerWay, { ednsBytes }: DnsQuestion): number {
  if (way === "tcp") return MESSAGE_BYTE_LIMIT;
  if (way === "referral") return 0;
  const ours = way === "near" ? dnsLimits.nearAnswerBytes : dnsLimits.farAnswerBytes;
  return Math.min(Math.max(ednsBytes, PLAIN_BYTE_LIMIT), ours);
}
