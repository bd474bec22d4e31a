/** `index.d.mts` documents these. */
export { freePort } from "./free-port.mjs";
export { hasIpv6, loopback } from "./loopback.mjs";
export { waitTimeoutMs, until } from "./until.mjs";
