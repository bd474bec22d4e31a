/**
 * The deprecated `@x/swim/address` entry point, kept for backward compatibility. Packages in this
 * project use `@x/swim/support/internal`.
 *
 * @packageDocumentation
 */
export {
  /** @deprecated Import it from `@x/swim/node`. */
  endpointText,
  /** @deprecated Use `node:net` and `URL`. */
  isLinkLocal,
  /** @deprecated Use `node:net` and `URL`. */
  isLoopback,
  /** @deprecated Use `node:net` and `URL`. */
  isMalformedIpv4,
  /** @deprecated Import it from `@x/agent/formats`. */
  joinHostPort,
  /** @deprecated Use `node:net` and `URL`. */
  portNumber,
  /** @deprecated Use `node:net` and `URL`. */
  splitAddress,
  /** @deprecated Use `node:net` and `URL`. */
  unmappedAddress,
  /** @deprecated Use `node:net` and `URL`. */
  withZone,
  /** @deprecated Use `node:net` and `URL`. */
  withoutBrackets,
  /** @deprecated Use `node:net` and `URL`. */
  withoutZone,
  /** @deprecated Use `node:net` and `URL`. */
  type AddressParts,
} from "../support/address.ts";
