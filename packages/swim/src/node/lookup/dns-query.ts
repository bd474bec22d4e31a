/**
 * Asks one DNS server for the addresses of a name.
 *
 * One name may have more addresses than fit into a datagram, for example the name of a whole cluster. Node's
 * `Resolver` then asks again over TCP.
 *
 * Deviation: the reference asks for records of any type (ANY) over TCP. Many servers no longer answer that
 * completely (RFC 8482), so this function asks for A and AAAA records.
 *
 * Source: behaviour specification §9.
 */
import type { Endpoint } from "../../core/protocol-core.ts";
import { endpointText } from "../../address.ts";

/** One question. */
export interface AddressQuery {
  readonly server: Endpoint;
  /** An absolute name; a final dot may be missing. */
  readonly hostName: string;
  /** How long the server may take. */
  readonly timeoutMs: number;
  /** Rejects with `signal.reason`. */
  readonly signal?: AbortSignal;
}

/**
 * @returns the addresses of the name, IPv4 before IPv6; possibly none.
 * @throws the error of the resolver if the server gives no address of either family.
 */
export async function queryAddresses(query: AddressQuery): Promise<string[]> {
  const { server, hostName, timeoutMs, signal } = query;
  signal?.throwIfAborted();
  // Load the module only now: most members are given IP addresses and do not need it.
  const { Resolver } = process.getBuiltinModule("node:dns").promises;
  const resolver = new Resolver({ timeout: timeoutMs, tries: 1 });
  resolver.setServers([endpointText(server)]);
  const cancel = (): void => resolver.cancel();
  // The resolver's own time limit is only for one datagram. A second question over TCP takes longer.
  const timer = setTimeout(cancel, timeoutMs);
  signal?.addEventListener("abort", cancel, { once: true });
  try {
    const answers = await Promise.allSettled([
      resolver.resolve4(hostName),
      resolver.resolve6(hostName),
    ]);
    signal?.throwIfAborted();
    const addresses = answers.flatMap((answer) =>
      answer.status === "fulfilled" ? answer.value : [],
    );
    const [failed] = answers.filter((answer) => answer.status === "rejected");
    if (addresses.length === 0 && failed !== undefined) throw failed.reason;
    return addresses;
  } finally {
    clearTimeout(timer);
    signal?.removeEventListener("abort", cancel);
  }
}
