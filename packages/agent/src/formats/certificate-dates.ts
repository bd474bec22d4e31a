/** Reads and checks the validity period of an X.509 certificate. */

/** A certificate's validity period, in milliseconds since the Unix epoch. */
export interface CertificateDates {
  readonly startMs: number;
  readonly endMs: number;
}

/**
 * Returns the validity period of the leaf certificate in a chain. The intermediate certificates are
 * ignored. Even if one has expired, a client may still verify the leaf through a different chain.
 *
 * @param pem - a certificate chain, with the leaf first.
 * @throws OpenSSL's error if the text holds no certificate.
 */
export function certificateDates(pem: string): CertificateDates {
  // Load `node:crypto` lazily, because a static import would slow down the start of every command.
  const { X509Certificate } = process.getBuiltinModule("node:crypto");
  const { validFrom, validTo } = new X509Certificate(pem);
  return { startMs: Date.parse(validFrom), endMs: Date.parse(validTo) };
}

/**
 * Checks whether a certificate has expired or is not yet valid.
 *
 * @param nowMs - the current time, in milliseconds since the Unix epoch.
 * @returns a phrase such as "expired on …", or `undefined` if the certificate is currently valid.
 * @throws the same errors as `certificateDates`.
 */
export function certificateError(pem: string, nowMs: number): string | undefined {
  const { startMs, endMs } = certificateDates(pem);
  if (nowMs > endMs) return `expired on ${timeText(endMs)}`;
  return nowMs < startMs ? `is not valid before ${timeText(startMs)}` : undefined;
}

function timeText(ms: number): string {
  return new Date(ms).toISOString().replace(".000", "");
}
