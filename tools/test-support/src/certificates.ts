/** Writes X.509 certificates (RFC 5280) for tests, without depending on `openssl`. */
import { generateKeyPairSync, randomBytes, sign, X509Certificate } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/** The paths of a certificate and its private key, both in PEM format. */
export interface CertificateFiles {
  readonly httpCertFile: string;
  readonly httpKeyFile: string;
}

interface CertificateOptions {
  /** The CA that signs the certificate, from {@link writeCa}. Default: self-signed. */
  readonly issuer?: CertificateFiles;
  /** The host names to certify instead of 127.0.0.1 and ::1. */
  readonly dnsNames?: readonly string[];
  /** Whether to restrict the key usage to keyAgreement, which excludes digitalSignature. */
  readonly forbidsSigning?: boolean;
}

const DAY_MS = 86_400_000;
const LOOPBACK_ADDRESSES = [Buffer.of(127, 0, 0, 1), Buffer.alloc(16).fill(1, 15)];

/** ASN.1 tags. The last four are context-specific tags, which RFC 5280 defines for certificates. */
const TAG = {
  boolean: 0x01,
  integer: 0x02,
  bitString: 0x03,
  octetString: 0x04,
  objectId: 0x06,
  utf8String: 0x0c,
  utcTime: 0x17,
  generalizedTime: 0x18,
  sequence: 0x30,
  set: 0x31,
  dnsName: 0x82,
  ipAddress: 0x87,
  version: 0xa0,
  extensions: 0xa3,
};
const COMMON_NAME = objectId("550403");
const SUBJECT_ALT_NAME = objectId("551d11");
const KEY_USAGE = objectId("551d0f");
const KEY_AGREEMENT = der(TAG.bitString, Buffer.of(3, 0b0000_1000));
const BASIC_CONSTRAINTS = objectId("551d13");
const ECDSA_WITH_SHA256 = sequence(objectId("2a8648ce3d040302"));
const TRUE = der(TAG.boolean, Buffer.of(0xff));
const VERSION_3 = der(TAG.version, der(TAG.integer, Buffer.of(2)));

/**
 * Writes a server certificate and its key. By default, the certificate is self-signed and valid for
 * the loopback addresses.
 *
 * @param name - the common name, and the base name of both files.
 * @param days - the time until the certificate expires. If negative, it has already expired.
 */
export function writeCertificate(
  directory: string,
  name: string,
  days = 2,
  { issuer, dnsNames, forbidsSigning = false }: CertificateOptions = {},
): CertificateFiles {
  const names =
    dnsNames?.map((host) => der(TAG.dnsName, Buffer.from(host))) ??
    LOOPBACK_ADDRESSES.map((address) => der(TAG.ipAddress, address));
  const extensions = [sequence(SUBJECT_ALT_NAME, der(TAG.octetString, sequence(...names)))];
  if (forbidsSigning) extensions.push(sequence(KEY_USAGE, der(TAG.octetString, KEY_AGREEMENT)));
  return issue(directory, name, { days, extensions, issuer });
}

/** Writes the root certificate and key of a private CA. */
export function writeCa(directory: string, name: string): CertificateFiles {
  const extension = sequence(BASIC_CONSTRAINTS, TRUE, der(TAG.octetString, sequence(TRUE)));
  return issue(directory, name, { days: 2, extensions: [extension], issuer: undefined });
}

interface Contents {
  readonly days: number;
  readonly extensions: readonly Buffer[];
  readonly issuer: CertificateFiles | undefined;
}

function issue(directory: string, name: string, contents: Contents): CertificateFiles {
  const { days, extensions, issuer } = contents;
  const { publicKey, privateKey } = generateKeyPairSync("ec", {
    namedCurve: "P-256",
    publicKeyEncoding: { type: "spki", format: "der" },
    privateKeyEncoding: { type: "pkcs8", format: "pem" },
  });
  const body = sequence(
    VERSION_3,
    // The leading 1 keeps the serial number positive.
    der(TAG.integer, Buffer.of(1), randomBytes(8)),
    ECDSA_WITH_SHA256,
    distinguishedName(issuer ? commonNameOf(issuer) : name),
    // Backdate the start, because OpenSSL reads a coarse clock that can lag behind `Date.now`.
    sequence(daysFromNow(days > 0 ? -0.001 : days - 1), daysFromNow(days)),
    distinguishedName(name),
    publicKey,
    der(TAG.extensions, sequence(...extensions)),
  );
  const signature = sign("sha256", body, issuer ? readFileSync(issuer.httpKeyFile) : privateKey);
  const signed = sequence(body, ECDSA_WITH_SHA256, der(TAG.bitString, Buffer.of(0), signature));

  const [httpCertFile, httpKeyFile] = [
    join(directory, `${name}.crt`),
    join(directory, `${name}.key`),
  ];
  writeFileSync(httpCertFile, new X509Certificate(signed).toString());
  writeFileSync(httpKeyFile, privateKey, { mode: 0o600 });
  return { httpCertFile, httpKeyFile };
}

function commonNameOf({ httpCertFile }: CertificateFiles): string {
  return new X509Certificate(readFileSync(httpCertFile)).subject.slice("CN=".length);
}

function distinguishedName(commonName: string): Buffer {
  return sequence(
    der(TAG.set, sequence(COMMON_NAME, der(TAG.utf8String, Buffer.from(commonName)))),
  );
}

/**
 * Encodes the time that is `days` from now. RFC 5280 requires UTCTime (a two-digit year) until the
 * end of 2049, and GeneralizedTime after that.
 */
function daysFromNow(days: number): Buffer {
  const date = new Date(Date.now() + days * DAY_MS);
  const digits = date.toISOString().replaceAll(/[-:T]|\.\d+/g, "");
  return date.getUTCFullYear() < 2050
    ? der(TAG.utcTime, Buffer.from(digits.slice(2)))
    : der(TAG.generalizedTime, Buffer.from(digits));
}

function objectId(hex: string): Buffer {
  return der(TAG.objectId, Buffer.from(hex, "hex"));
}

function sequence(...items: readonly Buffer[]): Buffer {
  return der(TAG.sequence, ...items);
}

/** Encodes a DER value of less than 64 KiB as tag, length and content. */
function der(tag: number, ...parts: readonly Buffer[]): Buffer {
  const content = Buffer.concat(parts);
  const { length } = content;
  const longForm = length < 0x100 ? [0x81, length] : [0x82, length >> 8, length & 0xff];
  return Buffer.concat([Buffer.of(tag, ...(length < 0x80 ? [length] : longForm)), content]);
}
