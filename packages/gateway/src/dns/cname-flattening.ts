/**
 * CNAME flattening: resolves instance host names and returns the addresses under the queried name.
 * Returning a CNAME instead would be invalid, because the queried name also has SRV records, which
 * cannot coexist with a CNAME (RFC 1034 §3.6.2).
 */
import { dnsLimits } from "./dns-limits.ts";
import {
  addressRecords,
  distinct,
  type DnsRecord,
  hostLabels,
  isAddressType,
  isCname,
  isLoopback,
  type Labels,
} from "./dns-records.ts";
import type { ExternalResolver } from "./external-resolver.ts";
import { shuffled } from "./record-selection.ts";

/** The resolvers for host names inside and outside our zone. */
interface HostSources {
  /** Resolves a host name inside our zone. Returns `undefined` if the name is outside the zone. */
  readonly resolveInZone: (labels: Labels) => readonly DnsRecord[] | undefined;
  readonly externalResolver: ExternalResolver;
  /** The advertised address of the machine that resolves the names. */
  readonly ownAddress: Uint8Array | undefined;
}

interface HostQuery {
  /** The queried record type: A or AAAA. */
  readonly type: number;
  /** Whether the query came from a loopback address. */
  readonly isLocal: boolean;
}

/** Matches `localhost` and its subdomains. Source: RFC 6761 §6.3. */
const LOCALHOST = /(?:^|\.)localhost\.?$/i;

/**
 * Returns the IP addresses of a service's instances, resolving host names where necessary. Several
 * names are resolved concurrently, so that one bad name does not fail the query.
 *
 * @param records - the address and CNAME records of the instances.
 * @returns both IPv4 and IPv6 addresses, regardless of the queried type.
 */
export async function hostAddresses(
  records: readonly DnsRecord[],
  { type, isLocal }: HostQuery,
  sources: HostSources,
): Promise<readonly DnsRecord[]> {
  const addresses: DnsRecord[] = [];
  const externalAliases: DnsRecord[] = [];
  // Track visited aliases, because a host name can point to a service and form a cycle.
  const chosen = new Set<DnsRecord>();
  const take = (found: readonly DnsRecord[]): void => {
    for (const record of found) if (isAddressType(record.type)) addresses.push(record);
    for (const alias of shuffled(found.filter(isCname))) {
      if (chosen.size >= dnsLimits.triedHosts) return;
      if (chosen.has(alias)) continue;
      chosen.add(alias);
      const inZoneRecords = sources.resolveInZone(hostLabels(alias.host ?? ""));
      if (inZoneRecords === undefined) externalAliases.push(alias);
      else take(inZoneRecords);
    }
  };
  take(records);
  const isEnough = (): boolean => addresses.some((each) => each.type === type);
  // A name that resolves to a loopback address means this machine, whichever member registered it.
  // For example, Debian maps a machine's own name to 127.0.1.1. Remote clients cannot use that
  // address, so replace it with this machine's advertised address. `localhost` and its subdomains
  // keep their loopback address.
  const own = addressRecords(sources.ownAddress ?? new Uint8Array()).filter(
    (record) => isLocal || !isLoopback(record),
  );
  await sources.externalResolver.findAll(externalAliases, isEnough, (alias, found) => {
    const isLocalhost = LOCALHOST.test(alias.host ?? "");
    addresses.push(
      ...found.flatMap((record) => (isLoopback(record) && !isLocalhost ? own : record)),
    );
  });
  return distinct(addresses);
}
