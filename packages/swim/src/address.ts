/**
 * `@x/swim/address`: addresses as text, for our own packages. Any version may change it.
 *
 * Here is the one place that knows where a host ends and a port begins. Callers add their own rule, such as
 * "the host must be an IP address", and their own error. It loads nothing, since every command uses it.
 *
 * @internal
 * @packageDocumentation
 */
import type { Endpoint } from "./endpoint.ts";

/** The two parts of an address. Neither is checked, and either may be empty. */
export interface AddressParts {
  /** Without brackets. */
  readonly host: string;
  /** `undefined` if no colon announces a port. */
  readonly port: string | undefined;
}

/**
 * Splits `host[:port]`, and never fails. An IPv6 address needs brackets only if a port follows, so a text
 * with several colons and no brackets is all host.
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

/** @returns `defaultPort` if there is no text; `undefined` unless the text is 0 to 65535 in digits. */
export function portNumber(text: string | undefined, defaultPort?: number): number | undefined {
  if (text === undefined) return defaultPort;
  return /^\d+$/.test(text) && Number(text) <= 65_535 ? Number(text) : undefined;
}

/** `::1` for `[::1]`; any other host unchanged. */
export function withoutBrackets(host: string): string {
  return host.startsWith("[") && host.endsWith("]") ? host.slice(1, -1) : host;
}

/** `fe80::1` for `fe80::1%eth0`. A zone has a meaning only on one machine. */
export function withoutZone(address: string): string {
  return address.replace(/%.*/s, "");
}

/**
 * Adds a zone to a link-local IPv6 address that has none. Members announce addresses without a zone, but a
 * socket that is bound to one needs it to send.
 */
export function withZone(address: string, zone: string): string {
  const needsZone = isLinkLocal(address) && address.includes(":") && !address.includes("%");
  return needsZone ? `${address}%${zone}` : address;
}

/**
 * `10.0.0.1` for `::ffff:10.0.0.1`, which is how a socket for both IPv4 and IPv6 shows it; any other text
 * unchanged. Without this, one member would have two addresses.
 */
export function unmappedAddress(address: string): string {
  return /^::ffff:/i.test(address) && IPV4.test(address.slice(7)) ? address.slice(7) : address;
}

/** Whether only this machine can be reached at an IP address. */
export function isLoopback(address: string): boolean {
  return address === "::1" || unmappedAddress(address).startsWith("127.");
}

/** Whether an IP address is valid only on one link: 169.254.0.0/16 or fe80::/10. */
export function isLinkLocal(address: string): boolean {
  return /^(?:169\.254\.|fe[89ab][\da-f]:)/i.test(address);
}

/**
 * Whether a text only looks like an IPv4 address.
 *
 * The C library reads such text in its own way: `010.001.002.003` becomes 8.1.2.3 (octal), and
 * `10.1.2` becomes 10.1.0.2. A typing error would then lead to another machine.
 *
 * @internal
 * @example
 * isMalformedIpv4("10.1.2"); // => true
 * isMalformedIpv4("10.1.0.2"); // => false
 */
export function isMalformedIpv4(host: string): boolean {
  return IPV4_LOOKALIKE.test(host) && !IPV4.test(host);
}

/** Four numbers from 0 to 255, without leading zeros. */
const IPV4 = /^(?:(?:25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)(?:\.(?!$)|$)){4}$/;
/** One to four numbers. A name of more than ten digits, as containers have, is no address. */
const IPV4_LOOKALIKE = /^(?:0x[\da-f]+|\d{1,10})(?:\.(?:0x[\da-f]+|\d+)){0,3}\.?$/i;
