/** The CAs that HTTPS and gRPC checks trust. By default, Node ignores the system's CA store. */
import { readFileSync } from "node:fs";
import type * as NodeTls from "node:tls";

/** Where systems keep their CA bundle. The first readable file is used. */
const SYSTEM_BUNDLES = [
  "/etc/ssl/certs/ca-certificates.crt", // Debian, Ubuntu, Alpine, Arch
  "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", // Fedora, RHEL
  "/etc/pki/tls/certs/ca-bundle.crt", // Older RHEL
  "/etc/ssl/ca-bundle.pem", // SUSE
  "/etc/ssl/cert.pem", // macOS, BSD
];
const PEM_CERTIFICATE = /-----BEGIN ((?:TRUSTED )?CERTIFICATE)-----[^-]+-----END \1-----/g;

/** `getCACertificates` exists from Node 22.15. */
type Tls = typeof NodeTls & { getCACertificates?: (type: "system") => string[] };

/**
 * Creates a TLS context that trusts Node's default CAs, the system's CA store, `SSL_CERT_FILE` and
 * `NODE_EXTRA_CA_CERTS`. Unreadable files and malformed certificates are skipped.
 *
 * @throws if the process is out of file descriptors, so that an incomplete store is never cached.
 */
export function loadTrustStore(
  environment: NodeJS.ProcessEnv = process.env,
  systemBundles: readonly string[] = SYSTEM_BUNDLES,
): NodeTls.SecureContext {
  const tls: Tls = process.getBuiltinModule("node:tls");
  const hasNativeStore = process.platform === "darwin" || process.platform === "win32";
  const bundles = [
    systemBundles.reduce((found, path) => found || readBundle(path), ""),
    ...(hasNativeStore ? (tls.getCACertificates?.("system") ?? []) : []),
    readBundle(environment["SSL_CERT_FILE"]),
    // Node 20 drops these certificates from a context as soon as another CA is added.
    readBundle(environment["NODE_EXTRA_CA_CERTS"]),
  ];
  // The `ca` option would replace Node's defaults, including those from `--use-openssl-ca`.
  const store = tls.createSecureContext();
  const context = store.context as { addCACert(pem: string): void };
  for (const pem of new Set(bundles.join("\n").match(PEM_CERTIFICATE))) context.addCACert(pem);
  return store;
}

function readBundle(path: string | undefined): string {
  try {
    return path ? readFileSync(path, "latin1") : "";
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "EMFILE" || code === "ENFILE") throw error;
    return "";
  }
}
