/**
 * Finds the addresses behind the host names of instances. They are given under the name that was
 * asked: that name has SRV records too, and may have no CNAME beside them (RFC 1034 §3.6.2).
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

/** Where host names are found. */
export interface HostSources {
  /** As `Zone.findHost`. */
  readonly inside: (labels: Labels) => readonly DnsRecord[] | undefined;
  readonly outside: ExternalResolver;
  /** The advertised address of the machine that resolves the names. */
  readonly ownAddress: Uint8Array | undefined;
}

/** Who asks for what. */
export interface HostQuery {
  /** A or AAAA. */
  readonly type: number;
  /** Whether the client has a loopback address itself. */
  readonly isLocal: boolean;
}

/** Source: RFC 6761 §6.3. */
const LOCALHOST = /(?:^|\.)localhost\.?$/i;

/**
 * Looks up several names at once, so that one wrong name fails no client.
 *
 * @param records - the addresses of instances, and the CNAME records of those that have a host name.
 * @returns addresses of both families.
 */
export async function hostAddresses(
  records: readonly DnsRecord[],
  { type, isLocal }: HostQuery,
  sources: HostSources,
): Promise<readonly DnsRecord[]> {
  const addresses: DnsRecord[] = [];
  const outside: DnsRecord[] = [];
  // An instance may name another service, or its own.
  const chosen = new Set<DnsRecord>();
  const take = (found: readonly DnsRecord[]): void => {
    for (const record of found) if (isAddressType(record.type)) addresses.push(record);
    for (const alias of shuffled(found.filter(isCname))) {
      if (chosen.size >= dnsLimits.triedHosts) return;
      if (chosen.has(alias)) continue;
      chosen.add(alias);
      const inside = sources.inside(hostLabels(alias.host ?? ""));
      if (inside === undefined) outside.push(alias);
      else take(inside);
    }
  };
  take(records);
  const isEnough = (): boolean => addresses.some((each) => each.type === type);
  // A name that resolves to loopback means this machine, whichever member registered it: Debian maps
  // a machine's own name to 127.0.1.1. Remote clients cannot use a loopback address.
  const own = addressRecords(sources.ownAddress ?? new Uint8Array()).filter(
    (record) => isLocal || !isLoopback(record),
  );
  await sources.outside.findAll(outside, isEnough, (alias, found) => {
    const isLocalhost = LOCALHOST.test(alias.host ?? "");
    addresses.push(
      ...found.flatMap((record) => (isLoopback(record) && !isLocalhost ? own : record)),
    );
  });
  return distinct(addresses);
}
