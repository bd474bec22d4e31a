/** Decides what the answer to a question is: records, none, an unknown name, or a refusal. */
import type { TrustedList } from "../agent/gateway-agent.ts";
import { type DnsQuestion, recordType, responseCode } from "./dns-message.ts";
import {
  addressRecords,
  type DnsRecord,
  fitsName,
  type Labels,
  nameBytes,
  nameRecord,
  soaRecord,
} from "./dns-records.ts";
import { type DnsAnswer, QUESTION_NAME } from "./dns-writer.ts";
import { MemberBranches, substituteLabel } from "./member-branches.ts";

export interface ZoneOptions {
  /** The domain of the zone, such as `serf.`. */
  readonly domain: string;
  /** The address of this server, for the zone's NS record; empty = unknown. */
  readonly serverAddress: Uint8Array;
  readonly ttlSeconds: number;
}

/** What the zone has for one list of members. */
interface Edition {
  readonly branches: MemberBranches;
  readonly soa: DnsRecord;
}

const REFUSAL: DnsAnswer = { code: responseCode.refused };
const REVERSE_DOMAINS: readonly Labels[] = [
  ["in-addr", "arpa"],
  ["ip6", "arpa"],
];

/** Answers questions about one domain, and about the addresses of its members. */
export class Zone {
  readonly #options: ZoneOptions;
  readonly #domain: Labels;
  readonly #domainBytes: Uint8Array;
  #edition: Edition | undefined;

  /** @throws {RangeError} if the domain is invalid, or leaves no room for the names of members. */
  constructor(options: ZoneOptions) {
    const labels = parseDnsDomain(options.domain);
    this.#options = options;
    this.#domain = labels;
    this.#domainBytes = nameBytes(labels);
  }

  /** The domain, with a dot at its end. */
  get domain(): string {
    return `${this.#domain.join(".")}.`;
  }

  /** @param list - `undefined` while no list of members can be trusted. */
  answer({ labels, type, isInternet }: DnsQuestion, list: TrustedList | undefined): DnsAnswer {
    const isOwn = endsWith(labels, this.#domain);
    const isKnown = isOwn || REVERSE_DOMAINS.some((domain) => endsWith(labels, domain));
    const isTransfer = type === recordType.AXFR || type === recordType.IXFR;
    if (!isKnown || !isInternet || isTransfer) return REFUSAL;
    if (list === undefined) return { code: responseCode.serverFailure };
    const edition = this.#editionOf(list);
    const found = isOwn
      ? this.#find(labels.slice(0, -this.#domain.length), edition)
      : edition.branches.addresses.find(joined(labels.slice(0, -1)));
    // Other servers know the addresses that belong to no member.
    if (found === undefined && !isOwn) return REFUSAL;
    const records = (found ?? []).filter(
      (record) => type === recordType.ANY || type === record.type,
    );
    if (records.length > 0) {
      return { code: responseCode.ok, records, isShuffled: type !== recordType.TXT };
    }
    return {
      code: found === undefined ? responseCode.unknownName : responseCode.ok,
      authority: { name: isOwn ? this.#domainBytes : QUESTION_NAME, record: edition.soa },
    };
  }

  #editionOf(list: TrustedList): Edition {
    if (this.#edition?.branches.list !== list) {
      const serial = Math.floor(Date.now() / 1_000);
      const soa = soaRecord(this.#domain, { serial, ttlSeconds: this.#options.ttlSeconds });
      this.#edition = { branches: new MemberBranches(list, this.#domain), soa };
    }
    return this.#edition;
  }

  /**
   * @param labels - those before the domain.
   * @returns `undefined` if the name does not exist.
   */
  #find(labels: Labels, { branches, soa }: Edition): readonly DnsRecord[] | undefined {
    const name = joined(labels.slice(0, -1));
    switch (labels.at(-1)?.toLowerCase()) {
      case undefined:
        return [soa, nameRecord("NS", ["ns", ...this.#domain])];
      case "ns":
        return name === "" ? addressRecords(this.#options.serverAddress) : undefined;
      case "node":
        return branches.nodes.find(name);
      case "service":
        return branches.services.find(name);
      case "tag":
        return branches.tags.find(name);
      default:
        return undefined;
    }
  }
}

function joined(labels: Labels): string {
  return labels.join(".").toLowerCase();
}

/** @param end - in lower case. */
function endsWith(labels: Labels, end: Labels): boolean {
  const start = labels.length - end.length;
  return start >= 0 && end.every((label, index) => labels[start + index]?.toLowerCase() === label);
}

/**
 * @returns the labels of a domain, in lower case.
 * @throws {RangeError} if it is invalid, or leaves no room for the names of members.
 */
export function parseDnsDomain(domain: string): readonly string[] {
  const labels = domain.trim().toLowerCase().replace(/\.$/, "").split(".");
  if (fitsName([substituteLabel("x".repeat(255)), "node", ...labels])) return labels;
  throw new RangeError(`${JSON.stringify(domain)} is no domain: write one such as serf.`);
}
