/**
 * A CIDR allowlist for member addresses, equivalent to memberlist's `CIDRsAllowed`.
 *
 * Source: behaviour specification §13, "CIDR allow list".
 */
import { addressBytes, canonicalAddress } from "./ip.ts";

interface Network {
  readonly bytes: Uint8Array;
  readonly prefixBits: number;
}

/** A list of CIDR blocks. An empty list allows all addresses. */
export class NetworkList {
  readonly #networks: readonly Network[];

  /** @throws {TypeError} if an entry is not valid CIDR notation. */
  constructor(texts: readonly string[]) {
    this.#networks = texts.map(parseNetwork);
  }

  /**
   * Whether the allowlist permits an address. An IPv4 address never matches an IPv6 network, and
   * vice versa.
   *
   * @param address - 4 or 16 bytes. An IPv4-mapped address counts as IPv4.
   */
  allows(address: Uint8Array): boolean {
    if (this.#networks.length === 0) return true;
    const canonical = canonicalAddress(address);
    return this.#networks.some((network) => contains(network, canonical));
  }
}

function parseNetwork(text: string): Network {
  const [address = "", prefix, ...rest] = text.split("/");
  let bytes: Uint8Array;
  try {
    bytes = canonicalAddress(addressBytes(address));
  } catch (cause) {
    throw new TypeError(
      `${JSON.stringify(text)} is not a valid network: use CIDR notation, such as 10.0.0.0/8 or fd00::/8`,
      {
        cause,
      },
    );
  }
  const prefixBits =
    prefix !== undefined && /^[0-9]{1,3}$/.test(prefix) ? Number(prefix) : Number.NaN;
  if (rest.length > 0 || !(prefixBits <= 8 * bytes.length)) {
    throw new TypeError(
      `${JSON.stringify(text)} is not a valid network: the prefix length must be between 0 and ${8 * bytes.length}`,
    );
  }
  return { bytes, prefixBits };
}

function contains(network: Network, address: Uint8Array): boolean {
  if (address.length !== network.bytes.length) return false;
  for (let bit = 0; bit < network.prefixBits; bit += 8) {
    const index = bit >> 3;
    const mask = network.prefixBits - bit >= 8 ? 0xff : 0xff << (8 - (network.prefixBits - bit));
    if ((((address[index] ?? 0) ^ (network.bytes[index] ?? 0)) & mask & 0xff) !== 0) return false;
  }
  return true;
}
