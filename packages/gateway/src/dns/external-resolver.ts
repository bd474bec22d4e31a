/**
 * Finds the addresses of host names that are not in our zone. Any member can choose such names, and
 * their name servers may be silent, so every lookup has a deadline and delays no other one.
 */
import { addressBytes } from "@x/swim/wire/internal";
import { dnsLimits } from "./dns-limits.ts";
import { recordType } from "./dns-query-parser.ts";
import { addressRecords, distinct, type DnsRecord } from "./dns-records.ts";

/** The IP addresses of a name. It must end, in any way, when the signal aborts. */
export type HostLookup = (host: string, signal: AbortSignal) => Promise<readonly string[]>;

/**
 * How long a result is used again, in milliseconds. Our answers have no time to live, so every
 * question would otherwise cause a lookup, which reads two files and asks a name server twice.
 */
const CACHE_TTL_MS = 1_000;

/** How long an answer that has an address waits for further names, in milliseconds. */
const STRAGGLER_MS = 50;

export class ExternalResolver {
  readonly #lookUp: HostLookup;
  /** The lookups that run, and those that have just ended. */
  readonly #lookups = new Map<string, Promise<readonly DnsRecord[]>>();
  #waitingCount = 0;

  constructor(lookUp: HostLookup) {
    this.#lookUp = lookUp;
  }

  /**
   * Looks up the names of one question together. Never rejects.
   *
   * @param isEnough - whether there is an answer already, which a silent name must not delay.
   * @param onFound - gets the A and AAAA records of each; none if its lookup fails, or a limit is reached.
   */
  async findAll<Named extends { readonly host?: string }>(
    names: readonly Named[],
    isEnough: () => boolean,
    onFound: (name: Named, records: readonly DnsRecord[]) => void,
  ): Promise<void> {
    if (this.#waitingCount >= dnsLimits.waitingQuestions) return;
    this.#waitingCount += 1;
    let timer: NodeJS.Timeout | undefined;
    await new Promise<void>((resolve) => {
      let openCount = names.length;
      const look = (): void => {
        if (openCount === 0) resolve();
        else if (timer === undefined && isEnough()) timer = setTimeout(resolve, STRAGGLER_MS);
      };
      for (const name of names) {
        void this.#find(name.host ?? "").then((records) => {
          onFound(name, records);
          openCount -= 1;
          look();
        });
      }
      look();
    });
    clearTimeout(timer);
    this.#waitingCount -= 1;
  }

  #find(host: string): Promise<readonly DnsRecord[]> {
    const key = host.toLowerCase();
    let lookup = this.#lookups.get(key);
    if (lookup === undefined) {
      if (this.#lookups.size >= dnsLimits.lookups) return Promise.resolve([]);
      lookup = this.#records(key).finally(() => {
        setTimeout(() => this.#lookups.delete(key), CACHE_TTL_MS).unref();
      });
      this.#lookups.set(key, lookup);
    }
    return lookup;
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
