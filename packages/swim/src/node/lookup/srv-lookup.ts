/**
 * Looks up SRV records as the system looks up addresses: with the search list of the current resolver file.
 *
 * Node's own `resolveSrv` ignores the search list, and keeps the servers that it found at its first use. The file
 * may be written later than that, when a machine gets its network.
 *
 * Source: resolv.conf(5); RFC 2782.
 */
import { readResolverFile, searchedNames } from "./resolv-conf.ts";
import { errorCode } from "../runtime/error-inspection.ts";

/** The host and port that one record names. */
export interface SrvTarget {
  readonly name: string;
  readonly port: number;
}

/** Where the lookup asks. */
export interface SrvLookupOptions {
  /** Default `/etc/resolv.conf`. Without this file, as on Windows, the system's servers are asked. */
  readonly dnsConfigPath?: string;
}

const TIMEOUT_MS = 2_000;
const TRIES = 2;
/** After these answers the next name of the search list is tried. */
const CONTINUE_SEARCH_CODES: ReadonlySet<string> = new Set([
  "ENOTFOUND",
  "ENODATA",
  "ESERVFAIL",
  "EREFUSED",
]);

/**
 * @returns the targets of the first name of the search list that has records.
 * @throws the resolver's error if none has.
 */
export async function lookupSrv(
  name: string,
  options: SrvLookupOptions = {},
): Promise<readonly SrvTarget[]> {
  const file = await readResolverFile(options.dnsConfigPath);
  // Load the module only now: most members are given IP addresses and do not need it.
  const { Resolver } = process.getBuiltinModule("node:dns").promises;
  const resolver = new Resolver({ timeout: TIMEOUT_MS, tries: TRIES });
  if (file.servers.length > 0) resolver.setServers(file.servers);
  let failure: unknown;
  for (const candidate of searchedNames(name, file)) {
    try {
      // The target "." says that the service is not offered. Node gives it as an empty name.
      return (await resolver.resolveSrv(candidate)).filter((record) => record.name !== "");
    } catch (error) {
      if (!CONTINUE_SEARCH_CODES.has(errorCode(error))) throw error;
      failure = error;
    }
  }
  throw failure;
}
