/** Opens a health check's connection, with or without TLS. */
import { once } from "node:events";
import { isIP } from "node:net";
import type { Duplex } from "node:stream";
import type { SecureContext } from "node:tls";
import type { TlsSettings } from "@x/services/internal";
import { connectHost, type HostPort } from "./resolve-and-connect.ts";
import { loadTrustStore } from "./trust-store.ts";

/** Loaded on first use and shared by all checks, because parsing the certificates is slow. */
let trustStore: SecureContext | undefined;
/** Problems found in the configured CA files when the trust store was loaded. */
let caFileProblems: readonly string[] = [];

/**
 * @param tls - `undefined` for a plain connection.
 * @param signal - closes the connection, also after it was opened.
 */
export async function connectCheck(
  address: HostPort,
  tls: (TlsSettings & { readonly protocol?: string }) | undefined,
  signal: AbortSignal,
): Promise<Duplex> {
  if (tls === undefined) return connectHost(address, signal);
  // Import `node:tls` lazily, because it uses megabytes of memory.
  const { connect } = await import("node:tls");
  const name = tls.serverName ?? address.host;
  const trust = tls.skipsVerify ? {} : { secureContext: sharedTrustStore() };
  const secure = connect({
    ...trust,
    socket: await connectHost(address, signal),
    host: name,
    ...(isIP(name) === 0 && { servername: name }),
    ...(tls.protocol !== undefined && { ALPNProtocols: [tls.protocol] }),
    rejectUnauthorized: !tls.skipsVerify,
  });
  await once(secure, "secureConnect", { signal }).catch((error: Error) => {
    throw Object.assign(error, { caFileProblems });
  });
  return secure;
}

function sharedTrustStore(): SecureContext {
  if (trustStore === undefined) {
    const problems: string[] = [];
    trustStore = loadTrustStore(process.env, undefined, (problem) => problems.push(problem));
    caFileProblems = problems;
  }
  return trustStore;
}
