/**
 * Looks up SRV records using the current name servers and search domains from `resolv.conf`.
 *
 * Node's global `resolveSrv` ignores the search domains and caches the name servers on first use.
 * That cache goes stale if `resolv.conf` is written later, when the network comes up.
 *
 * Source: resolv.conf(5); RFC 2782.
 */
import { readResolverFile, searchedNames } from "./resolv-conf.ts";
import { errorCode } from "../../support/error-inspection.ts";

/** The target host and port of an SRV record. */
interface SrvTarget {
  readonly name: string;
  readonly port: number;
}

/** Options for `lookupSrv`. */
export interface SrvLookupOptions {
  /**
   * The resolver configuration file. If the file is missing, as on Windows, the system's name
   * servers are used. Default `/etc/resolv.conf`.
   */
  readonly dnsConfigPath?: string;
}

const TIMEOUT_MS = 2_000;
const TRIES = 2;
/** The DNS errors after which the lookup moves on to the next search domain. */
const CONTINUE_SEARCH_CODES: ReadonlySet<string> = new Set([
  "ENOTFOUND",
  "ENODATA",
  "ESERVFAIL",
  "EREFUSED",
]);

/**
 * Tries `name` with each search domain, and returns the first set of SRV targets found.
 *
 * @param signal - cancels the lookup, which would otherwise keep the process running.
 * @throws the resolver's error if no candidate name has records.
 */
export async function lookupSrv(
  name: string,
  options: SrvLookupOptions = {},
  signal?: AbortSignal,
): Promise<readonly SrvTarget[]> {
  const file = await readResolverFile(options.dnsConfigPath);
  // Load `node:dns` lazily, because most members are configured with IP addresses and never need
  // it.
  const { Resolver } = process.getBuiltinModule("node:dns").promises;
  const resolver = new Resolver({ timeout: TIMEOUT_MS, tries: TRIES });
  if (file.servers.length > 0) resolver.setServers(file.servers);
  const cancel = (): void => resolver.cancel();
  let failure: unknown;
  for (const candidate of searchedNames(name, file)) {
    signal?.throwIfAborted();
    signal?.addEventListener("abort", cancel);
    try {
      // Skip the target ".", which means "service unavailable". Node reports it as an empty name.
      return (await resolver.resolveSrv(candidate)).filter((record) => record.name !== "");
    } catch (error) {
      if (!CONTINUE_SEARCH_CODES.has(errorCode(error))) throw error;
      failure = error;
    } finally {
      signal?.removeEventListener("abort", cancel);
    }
  }
  throw failure;
}
