/**
 * Resolves host names outside our zone. Any member can register a name whose name server is
 * unresponsive, so lookups run independently and have a timeout.
 */
import { addressBytes } from "@x/swim/wire/internal";
import { dnsLimits } from "./dns-limits.ts";
import { recordType } from "./dns-query-parser.ts";
import { addressRecords, distinct, type DnsRecord } from "./dns-records.ts";

/** Resolves a name to IP addresses. The promise must settle when the signal aborts. */
export type HostLookup = (host: string, signal: AbortSignal) => Promise<readonly string[]>;

/**
 * How long lookups are cached. With a TTL of 0 on our responses, every query would otherwise cause
 * a lookup, which reads two files and sends two upstream queries.
 */
const CACHE_TTL_MS = 1_000;

/** How long to wait for slower lookups once a usable address has been found. */
const STRAGGLER_MS = 50;

export class ExternalResolver {
  readonly #lookUp: HostLookup;
  /** In-flight and recently completed lookups, by host name. */
  readonly #lookups = new Map<string, Promise<readonly DnsRecord[]>>();
  #waitingCount = 0;

  constructor(lookUp: HostLookup) {
    this.#lookUp = lookUp;
  }

  /**
   * Resolves the names concurrently. Never rejects.
   *
   * @param isEnough - whether enough addresses have been found to stop waiting for slow lookups.
   * @param onFound - receives each name's addresses, which are empty if the lookup failed or the
   *   limit on lookups has been reached.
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
      const checkDone = (): void => {
        if (openCount === 0) resolve();
        else if (timer === undefined && isEnough()) timer = setTimeout(resolve, STRAGGLER_MS);
      };
      for (const name of names) {
        void this.#find(name.host ?? "").then((records) => {
          onFound(name, records);
          openCount -= 1;
          checkDone();
        });
      }
      checkDone();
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
      // Without addresses, the response falls back to a plain CNAME record, which the client's
      // resolver may be able to resolve.
      return [];
    }
  }
}
