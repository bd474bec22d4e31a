/**
 * The gateway's part of the `serf` commands. This internal API may change in any release.
 *
 * @packageDocumentation
 */
export { dnsOptionsOf } from "./dns/dns-options.ts";
