/**
 * Parses and formats `host:port` strings for the other packages of this project. This internal API
 * may change in any release.
 *
 * Callers add their own validation (such as "the host must be an IP address") and error messages.
 * The module has no runtime imports, because every CLI command loads it.
 *
 * @internal
 * @packageDocumentation
 */
import type { Endpoint } from "./endpoint.ts";

/** The host and port of an address. Both are unvalidated and may be empty. */
export interface AddressParts {
  /** The host, without IPv6 brackets. */
  readonly host: string;
  /** The text after the port separator, or `undefined` if the address has no separator. */
  readonly port: string | undefined;
}

/**
 * Splits `host[:port]`. Never throws. A string with several colons and no brackets is treated as an
 * IPv6 address without a port.
 *
 * @example
 * splitAddress("[::1]:7946"); // => { host: "::1", port: "7946" }
 * splitAddress("::1"); // => { host: "::1", port: undefined }
 */
export function splitAddress(text: string): AddressParts {
  const colon = text.lastIndexOf(":");
  const hasPort = text.startsWith("[")
    ? colon > text.lastIndexOf("]")
    : colon >= 0 && colon === text.indexOf(":");
  if (!hasPort) return { host: withoutBrackets(text), port: undefined };
  return { host: withoutBrackets(text.slice(0, colon)), port: text.slice(colon + 1) };
}

/**
 * Formats a host and port as `host:port`, with brackets around an IPv6 address (the inverse of
 * `splitAddress`).
 */
export function joinHostPort(host: string, port: number | string): string {
  return host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`;
}

/**
 * Formats an endpoint as `host:port`.
 *
 * @returns `address:port`, with brackets around IPv6.
 */
export function endpointText({ address, port }: Endpoint): string {
  return joinHostPort(address, port);
}

/**
 * Parses a decimal port number from 0 to 65535. Returns `defaultPort` if `text` is absent, and
 * `undefined` if it is invalid.
 */
export function portNumber(text: string | undefined, defaultPort?: number): number | undefined {
  if (text === undefined) return defaultPort;
  return /^\d+$/.test(text) && Number(text) <= 65_535 ? Number(text) : undefined;
}

/** Strips IPv6 brackets, if present: `[::1]` becomes `::1`. */
export function withoutBrackets(host: string): string {
  return host.startsWith("[") && host.endsWith("]") ? host.slice(1, -1) : host;
}

/** Strips the IPv6 zone ID, which is only meaningful locally: `fe80::1%eth0` becomes `fe80::1`. */
export function withoutZone(address: string): string {
  return address.replace(/%.*/s, "");
}

/**
 * Adds a zone ID to a link-local IPv6 address that lacks one. Members advertise addresses without a
 * zone ID, but the socket needs the zone to send to a link-local address.
 */
export function withZone(address: string, zone: string): string {
  const needsZone = isLinkLocal(address) && address.includes(":") && !address.includes("%");
  return needsZone ? `${address}%${zone}` : address;
}

/**
 * Converts an IPv4-mapped address (`::ffff:10.0.0.1`) to plain IPv4, and returns other input
 * unchanged. Dual-stack sockets report the mapped form, which would otherwise make one member
 * appear to have two addresses.
 */
export function unmappedAddress(address: string): string {
  return /^::ffff:/i.test(address) && IPV4.test(address.slice(7)) ? address.slice(7) : address;
}

/** Whether an IP address is a loopback address. */
export function isLoopback(address: string): boolean {
  return address === "::1" || unmappedAddress(address).startsWith("127.");
}

/** Whether an IP address is link-local (169.254.0.0/16 or fe80::/10). */
export function isLinkLocal(address: string): boolean {
  return /^(?:169\.254\.|fe[89ab][\da-f]:)/i.test(address);
}

/**
 * Whether a host resembles an IPv4 address but is not in strict dotted-decimal form.
 *
 * The C library accepts such strings: `010.001.002.003` becomes 8.1.2.3 (octal), and `10.1.2`
 * becomes 10.1.0.2. A typo could therefore connect to the wrong machine.
 *
 * @example
 * isMalformedIpv4("10.1.2"); // => true
 * isMalformedIpv4("10.1.0.2"); // => false
 */
export function isMalformedIpv4(host: string): boolean {
  return IPV4_LOOKALIKE.test(host) && !IPV4.test(host);
}

/** Matches a strict IPv4 address: four numbers from 0 to 255, without leading zeros. */
const IPV4 = /^(?:(?:25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)(?:\.(?!$)|$)){4}$/;
/**
 * Matches one to four dot-separated numbers, in decimal or hexadecimal. If the first number is
 * decimal, it may have at most ten digits. A longer run of digits, such as an all-numeric container
 * name, is therefore treated as a host name.
 */
const IPV4_LOOKALIKE = /^(?:0x[\da-f]+|\d{1,10})(?:\.(?:0x[\da-f]+|\d+)){0,3}\.?$/i;
