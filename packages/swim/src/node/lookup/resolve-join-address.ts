/**
 * Finds the addresses to contact for a text that a user gave to `join`.
 *
 * Source: behaviour specification §9, "Address syntax".
 */
import { isIP } from "node:net";
import { endpointText, isMalformedIpv4 } from "../../address.ts";
import { parseJoinAddress, type JoinAddress } from "../../calls/parse-join-address.ts";
import { SwimError } from "../../errors.ts";
import type { JoinTarget } from "../../exchange/join.ts";
import type { Endpoint } from "../../core/protocol-core.ts";
import { lookupHost, malformedIpv4Advice } from "./host-lookup.ts";
import { DEFAULT_DNS_CONFIG_PATH, readFirstNameServer } from "./resolv-conf.ts";
import { queryAddresses } from "./dns-query.ts";
import { errorCode, isError } from "../runtime/error-inspection.ts";

/** @internal */
export interface ResolveOptions {
  /** Used if the text has no port: this member's own bind port, as in the reference. */
  readonly defaultPort: number;
  /** The resolver file whose first server is asked. Default `/etc/resolv.conf`. */
  readonly dnsConfigPath?: string;
  /** How long that server may take before the system's resolver is asked instead. Default 2 s. */
  readonly dnsTimeoutMs?: number;
  /** Aborting rejects with `signal.reason`. */
  readonly signal?: AbortSignal;
  /** The system's resolver. Default: `lookupHost`. */
  readonly systemLookup?: (hostName: string) => Promise<readonly string[]>;
}

const DEFAULT_DNS_TIMEOUT_MS = 2_000;

/**
 * Resolves `[name/]host[:port]`.
 *
 * For a host name with a dot, the first server in `dnsConfigPath` is asked. If that fails or finds
 * nothing, and for names without a dot, the system's resolver is asked.
 *
 * @internal
 * @returns one target for each address, at least one.
 * @throws {SwimError} `invalid-address` if the text has another form; `unresolved-address` if no resolver
 *   knows the name. Then `cause` is an `AggregateError` with the error of each resolver.
 *
 * @example
 * await resolveJoinAddress("blue/10.0.0.1", { defaultPort: 7946 });
 * // => [{ name: "blue", endpoint: { address: "10.0.0.1", port: 7946 }, text: "blue/10.0.0.1" }]
 */
export async function resolveJoinAddress(
  text: string,
  options: ResolveOptions,
): Promise<JoinTarget[]> {
  options.signal?.throwIfAborted();
  const parsed = parseJoinAddress(text, options.defaultPort);
  const addresses = isIP(parsed.host) === 0 ? await resolveHost(parsed, options) : [parsed.host];
  return addresses.map((address) => {
    const endpoint = { address, port: parsed.port };
    return parsed.name === undefined ? { endpoint, text } : { name: parsed.name, endpoint, text };
  });
}

async function resolveHost(
  parsed: JoinAddress,
  options: ResolveOptions,
): Promise<readonly string[]> {
  const { host } = parsed;
  if (isMalformedIpv4(host)) {
    const message = `lookup ${host}: no such host: ${malformedIpv4Advice}`;
    throw new SwimError("unresolved-address", message);
  }
  const errors: unknown[] = [];
  let server: Endpoint | undefined;
  if (host.includes(".")) {
    try {
      server = await readFirstNameServer(options.dnsConfigPath ?? DEFAULT_DNS_CONFIG_PATH);
      const addresses = await queryNameServer(server, host, options);
      if (addresses.length > 0) return addresses;
    } catch (error) {
      options.signal?.throwIfAborted();
      // Keep the error for the message, and ask the system's resolver.
      errors.push(error);
    }
  }
  try {
    const addresses = await unlessAborted(
      (options.systemLookup ?? lookupHost)(host),
      options.signal,
    );
    if (addresses.length > 0) return addresses;
  } catch (error) {
    options.signal?.throwIfAborted();
    errors.push(error);
  }
  const asked = server === undefined ? "" : ` on ${endpointText(server)}`;
  throw new SwimError("unresolved-address", `lookup ${host}${asked}: ${lastMessage(errors)}`, {
    cause: new AggregateError(errors, "all resolvers failed"),
  });
}

async function queryNameServer(
  server: Endpoint | undefined,
  hostName: string,
  options: ResolveOptions,
): Promise<string[]> {
  if (server === undefined) return [];
  const timeoutMs = options.dnsTimeoutMs ?? DEFAULT_DNS_TIMEOUT_MS;
  const query = { server, hostName, timeoutMs };
  return queryAddresses(
    options.signal === undefined ? query : { ...query, signal: options.signal },
  );
}

/** Rejects when the signal aborts. The system's resolver cannot be stopped, but nobody waits for it. */
async function unlessAborted<Result>(
  work: Promise<Result>,
  signal: AbortSignal | undefined,
): Promise<Result> {
  if (signal === undefined) return work;
  const { promise: aborted, reject } = withRejecter();
  const abort = (): void => reject(signal.reason);
  signal.addEventListener("abort", abort, { once: true });
  // The signal may have aborted while the work was started.
  if (signal.aborted) abort();
  try {
    return await Promise.race([work, aborted]);
  } finally {
    signal.removeEventListener("abort", abort);
  }
}

function withRejecter(): { promise: Promise<never>; reject: (reason: unknown) => void } {
  let reject: (reason: unknown) => void = () => undefined;
  const promise = new Promise<never>((_resolve, rejectPromise) => {
    reject = rejectPromise;
  });
  return { promise, reject };
}

function lastMessage(errors: readonly unknown[]): string {
  const last = errors.at(-1);
  const isUnknown = ["ENOTFOUND", "ENODATA"].includes(errorCode(last));
  if (isUnknown || !isError(last)) return "no such host";
  return errorCode(last) === "EAI_AGAIN" ? "temporary failure in name resolution" : last.message;
}
