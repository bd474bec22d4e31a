/**
 * The address that this member announces to the others.
 *
 * Deviation: if the reference is bound to `::`, it advertises `::`, which cannot be reached; ours chooses a
 * private address, as for `0.0.0.0`. Deviation: without a private address the reference refuses to start; ours
 * takes a public one if all traffic is encrypted.
 *
 * Source: behaviour specification §17.
 */
import { isIP } from "node:net";
import { unmappedAddress, withoutZone } from "../../address.ts";
import { SwimError } from "../../errors.ts";
import type { Endpoint } from "../../core/protocol-core.ts";
import { parseBindAddress } from "./bind-address.ts";
import { configuredAddresses } from "./configured-addresses.ts";
import {
  choosePrivateAddress,
  choosePublicAddress,
  defaultInterfaceName,
  machineAddresses,
  type InterfaceAddress,
} from "./private-address.ts";

/** @internal */
export interface AdvertisedAddressOptions {
  /** The address that the sockets are bound to. */
  readonly bindAddress: string;
  readonly boundPort: number;
  /** An IP address set by the user. If given, it is used in any case. */
  readonly advertiseAddress?: string;
  /** Default: `boundPort`. Used only with `advertiseAddress`. */
  readonly advertisePort?: number;
  /** Only encrypted messages are accepted, so a public address may be chosen. Default false. */
  readonly isEncrypted?: boolean;
  /** The addresses of this machine. Default: asked from the system. */
  readonly machineAddresses?: readonly InterfaceAddress[];
  /** The interface of the default route. Default: asked from the system. */
  readonly defaultInterface?: string;
}

/**
 * @internal
 * @throws {TypeError} if `advertiseAddress` is no IP address.
 * @throws {SwimError} `no-private-address` if all addresses are bound, none is set, and the
 *   machine has no private one, nor a public one with `isEncrypted`.
 *
 * @example
 * advertisedAddress({ bindAddress: "127.0.0.1", boundPort: 7946 }); // => { address: "127.0.0.1", port: 7946 }
 */
export function advertisedAddress(options: AdvertisedAddressOptions): Endpoint {
  const { bindAddress, boundPort, advertiseAddress } = options;
  if (advertiseAddress !== undefined && advertiseAddress !== "") {
    if (isIP(advertiseAddress) === 0) {
      throw new TypeError(
        `advertiseAddress must be an IP address, got ${JSON.stringify(advertiseAddress)}`,
      );
    }
    return {
      address: unmappedAddress(withoutZone(advertiseAddress)),
      port: options.advertisePort ?? boundPort,
    };
  }
  if (!isUnspecified(bindAddress)) {
    return { address: unmappedAddress(withoutZone(bindAddress)), port: boundPort };
  }
  const defaultInterface = options.defaultInterface ?? defaultInterfaceName();
  const choose = (addresses: readonly InterfaceAddress[]): string | undefined =>
    choosePrivateAddress(addresses, defaultInterface) ??
    (options.isEncrypted === true ? choosePublicAddress(addresses, defaultInterface) : undefined);
  const address =
    options.machineAddresses === undefined
      ? (choose(machineAddresses()) ?? choose(configuredAddresses()))
      : choose(options.machineAddresses);
  if (address === undefined) {
    throw new SwimError(
      "no-private-address",
      "no private IP address found, and explicit IP not provided: set an advertise address",
    );
  }
  return { address, port: boundPort };
}

/**
 * Whether pings must contain the advertised endpoint. If they are sent from it, that is not needed.
 *
 * @param bound - the endpoint that the socket is bound to.
 *
 * @example
 * const bound = { address: "10.0.0.1", port: 7946 };
 * mustNameSource(bound, bound); // => false
 * mustNameSource({ address: "0.0.0.0", port: 7946 }, bound); // => true
 */
export function mustNameSource(bound: Endpoint, advertised: Endpoint): boolean {
  return bound.address !== advertised.address || bound.port !== advertised.port;
}

/** Where a member listens and can be reached: options for its core. @internal */
export interface WhereFound {
  readonly bindPort: number;
  readonly advertiseEndpoint: Endpoint;
  readonly nameSource: boolean;
  readonly mappedAddress?: boolean;
}

/**
 * Options of a member that listens at `bound`.
 *
 * @internal
 * @param found.advertise - the address that others must use, with or without a port, if the user set one.
 * @param found.isForeign - the user gave the transport, so we do not know from where it sends datagrams.
 * @param found.isEncrypted - only encrypted messages are accepted, so a public address may be chosen.
 * @throws {SwimError} `bad-address`, or `no-private-address` if none can be found.
 */
export function whereFound(found: {
  readonly bound: Endpoint;
  readonly advertise: string | undefined;
  readonly isForeign: boolean;
  readonly isEncrypted?: boolean;
}): WhereFound {
  const { advertise, bound, isForeign } = found;
  const wanted = advertise === undefined ? undefined : parseBindAddress(advertise, bound.port);
  const advertiseEndpoint = advertisedAddress({
    bindAddress: bound.address,
    boundPort: bound.port,
    isEncrypted: found.isEncrypted === true,
    ...(wanted && { advertiseAddress: wanted.address, advertisePort: wanted.port }),
  });
  const nameSource = isForeign || mustNameSource(bound, advertiseEndpoint);
  const isChosen = wanted === undefined && isUnspecified(bound.address);
  const form = isChosen && { mappedAddress: true };
  return { bindPort: bound.port, advertiseEndpoint, nameSource, ...form };
}

function isUnspecified(address: string): boolean {
  return address === "0.0.0.0" || /^[0:]+$/.test(address) || unmappedAddress(address) === "0.0.0.0";
}
