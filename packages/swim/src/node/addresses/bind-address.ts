/** Parses the address to listen on, as users write it. */
import { isIPv4, isIPv6 } from "node:net";
import { portNumber, splitAddress } from "../../address.ts";

/** An IP address and a port to bind. @internal */
export interface BindAddress {
  readonly address: string;
  /** 0 lets the system choose. */
  readonly port: number;
}

/** The port members of the reference listen on. Source: behaviour specification §16. */
export const DEFAULT_PORT = 7_946;

/**
 * Parses `address`, `address:port`, `[v6]` or `[v6]:port`. Host names are not allowed, so that the start of a
 * member does not depend on DNS.
 *
 * @internal
 * @param defaultPort - for texts without a port. Default 7946.
 * @throws {TypeError} if it is none of these.
 *
 * @example
 * parseBindAddress("[::1]:0"); // => { address: "::1", port: 0 }
 */
export function parseBindAddress(text: string, defaultPort: number = DEFAULT_PORT): BindAddress {
  const { host: address, port: portText } = splitAddress(text);
  const port = portNumber(portText, defaultPort);
  if (!isAddress(address) || port === undefined) {
    throw new TypeError(
      `${JSON.stringify(text)} is not a valid bind address: expected an IP address and a port, such as "0.0.0.0:7946" or "[::]:7946"`,
    );
  }
  return { address, port };
}

/** Counts colons first: `isIPv6` takes 5 ms when it is called for the first time. */
function isAddress(text: string): boolean {
  return text.indexOf(":") === text.lastIndexOf(":") ? isIPv4(text) : isIPv6(text);
}
