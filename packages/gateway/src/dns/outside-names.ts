/**
 * Finds the addresses of host names that are not in our zone. Any member can choose such names, and
 * their name servers may be silent, so every lookup has a deadline and delays no other one.
 */
import { addressBytes } from "@x/swim/wire/internal";
import { dnsLimits } from "./dns-limits.ts";
import { recordType } from "./dns-message.ts";
import { addressRecords, distinct, type DnsRecord } from "./dns-records.ts";

/** The IP addresses of a name. It must end, in any way, when the signal aborts. */
export type HostLookup = (host: string, signal: AbortSignal) => Promise<readonly string[]>;

/**
 * How long a result is used again, in milliseconds. Our answers have no time to live, so every
 * question would otherwise cause a lookup, which reads two files and asks a name server twice.
 */
const KEPT_MS = 1_000;

export class OutsideNames {
  readonly #lookUp: HostLookup;
  /** The lookups that run, and those that have just ended. */
  readonly #lookups = new Map<string, Promise<readonly DnsRecord[]>>();
  #waitingCount = 0;

  constructor(lookUp: HostLookup) {
    this.#lookUp = lookUp;
  }

  /** Never rejects. @returns the A and AAAA records; none if the lookup fails, or a limit is reached. */
  async find(host: string): Promise<readonly DnsRecord[]> {
    if (this.#waitingCount >= dnsLimits.waitingQuestions) return [];
    const key = host.toLowerCase();
    let lookup = this.#lookups.get(key);
    if (lookup === undefined) {
      if (this.#lookups.size >= dnsLimits.lookups) return [];
      lookup = this.#records(key).finally(() => {
        setTimeout(() => this.#lookups.delete(key), KEPT_MS).unref();
      });
      this.#lookups.set(key, lookup);
    }
    this.#waitingCount += 1;
    const records = await lookup;
    this.#waitingCount -= 1;
    return records;
  }

  async #records(host: string): Promise<readonly DnsRecord[]> {
    try {
      const found = await this.#lookUp(host, AbortSignal.timeout(dnsLimits.lookupMs));
      const records = distinct(found.flatMap((address) => addressRecords(addressBytes(address))));
      return [recordType.A, recordType.AAAA].flatMap((wanted) =>
        records.filter(({ type }) => type === wanted).slice(0, dnsLimits.hostAddresses),
      );
    } catch {
      // The client gets the name alone, and its own resolver may know more.
      return [];
    }
  }
}
