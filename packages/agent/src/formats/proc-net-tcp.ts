/**
 * The format of Linux's TCP socket tables, `/proc/net/tcp` and `/proc/net/tcp6`.
 *
 * Source: proc_net_tcp in the kernel's networking documentation.
 */
import { addressBytes } from "@x/support";

/** Formats an address as the tables do: hexadecimal 32-bit words in host byte order. */
export function procAddress(address: string): string {
  const words = new Uint32Array(Uint8Array.from(addressBytes(address)).buffer);
  return [...words].map((word) => hex(word, 8)).join("");
}

/** Formats an endpoint as the tables do. */
export function procEndpoint(address: string, port: number): string {
  return `${procAddress(address)}:${hex(port, 4)}`;
}

function hex(value: number, digitCount: number): string {
  return value.toString(16).toUpperCase().padStart(digitCount, "0");
}
