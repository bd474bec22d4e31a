/** The helpers that need only Node, so scripts can load them before anything is installed. */
export { acceptsConnections, freePort } from "./free-port.ts";
export { hasIpv6, loopback } from "./loopback.ts";
export { isPrivilegedRoot } from "./privileges.ts";
export { hashicorpSerf, programOnPath, reportMissing } from "./external-programs.ts";
export {
  checkoutOf,
  documentedVersions,
  recordedCommits,
  releasedCheckout,
  releasesToTest,
} from "./releases.ts";
export { waitTimeoutMs, until } from "./until.ts";
export { isFullSuite, runCount, workload } from "./workload.ts";
