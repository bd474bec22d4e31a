/** The time in which clients accept a certificate. */

/** In milliseconds since 1970. */
export interface CertificateDates {
  readonly startMs: number;
  readonly endMs: number;
}

/**
 * @param pem - a chain, of which the first certificate counts. Clients may know other ways to a root
 *   than the rest of it.
 * @throws OpenSSL's error if the text holds no certificate.
 */
export function certificateDates(pem: string): CertificateDates {
  // Loaded only when needed, since it would slow down the start of every command.
  const { X509Certificate } = process.getBuiltinModule("node:crypto");
  const { validFrom, validTo } = new X509Certificate(pem);
  return { startMs: Date.parse(validFrom), endMs: Date.parse(validTo) };
}

/**
 * @param nowMs - milliseconds since 1970.
 * @returns why clients refuse it, to follow "the certificate"; `undefined` if it is valid now.
 * @throws as `certificateDates`.
 */
export function certificateFault(pem: string, nowMs: number): string | undefined {
  const { startMs, endMs } = certificateDates(pem);
  if (nowMs > endMs) return `expired on ${timeText(endMs)}`;
  return nowMs < startMs ? `is not valid before ${timeText(startMs)}` : undefined;
}

function timeText(ms: number): string {
  return new Date(ms).toISOString().replace(".000", "");
}
