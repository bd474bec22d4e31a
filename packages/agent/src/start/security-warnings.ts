/**
 * Startup warnings about unauthenticated RPC and unencrypted gossip.
 *
 * Source: agent specification §4; RFC 6890 for public addresses.
 */
import type { RunningSerf } from "@x/serf/node";
import type { AgentLog } from "../log/agent-log.ts";
import { addressBytes, NetworkList } from "@x/swim/support/internal";

/** The RPC server's address and the protections that are enabled. */
interface Exposure {
  /** The IP address the RPC port is bound to. */
  readonly rpcHost: string;
  readonly rpcAddress: string;
  readonly hasToken: boolean;
  readonly isEncrypted: boolean;
}

/** Special-purpose address ranges, which are not routed on the internet. */
const SPECIAL_NETWORKS = `
  0.0.0.0/8 10.0.0.0/8 100.64.0.0/10 127.0.0.0/8 169.254.0.0/16 172.16.0.0/12 192.0.0.0/24
  192.0.2.0/24 192.88.99.0/24 192.168.0.0/16 198.18.0.0/15 198.51.100.0/24 203.0.113.0/24 240.0.0.0/4
  ::/127 64:ff9b::/96 100::/64 2001::/23 2001:db8::/32 2002::/16 fc00::/7 fe80::/10`;
const LOOPBACK = "127.0.0.0/8 ::1/128";

/**
 * Returns a warning if the RPC server needs a token but has none. A token is needed if the server
 * listens on a non-loopback address. It is also needed if gossip is encrypted, because any local
 * user could read the keys over RPC.
 */
export function rpcWarnings(exposure: Exposure): readonly string[] {
  const { rpcHost, rpcAddress, hasToken, isEncrypted } = exposure;
  if (hasToken) return [];
  const advice = "Set rpc_auth_file";
  if (!contains(LOOPBACK, rpcHost)) {
    return [
      `The RPC port listens on ${rpcAddress} without a token: everybody who can reach it controls the cluster. ${advice}, or listen on 127.0.0.1`,
    ];
  }
  if (!isEncrypted) return [];
  return [
    `The RPC port has no token: every user on this machine can read the encryption keys. ${advice}`,
  ];
}

/** Whether packets to this address may come from the whole internet. */
export function isPublicAddress(address: string): boolean {
  return !contains(SPECIAL_NETWORKS, address);
}

/**
 * Whether any of the networks contains the address. IPv4-mapped addresses count as IPv4. Node's
 * `BlockList` is avoided because it would slow down startup.
 */
function contains(networks: string, address: string): boolean {
  const bytes = addressBytes(address);
  return networks
    .trim()
    .split(/\s+/)
    .some((network) => new NetworkList([network]).allows(bytes));
}

/** Warns if gossip is unencrypted on a public address, or if encryption is not enforced. */
export function warnOfUnencryptedGossip(
  serf: RunningSerf,
  config: { readonly encryptVerifyIncoming: boolean },
  log: Pick<AgentLog, "log">,
): void {
  if (!serf.isEncrypted && isPublicAddress(serf.localMember.endpoint.address)) {
    log.log("WARN", "memberlist", "Binding to public address without encryption!");
  }
  if (serf.isEncrypted && !config.encryptVerifyIncoming) {
    log.log(
      "WARN",
      "agent",
      "Unencrypted messages are accepted (encrypt_verify_incoming is false)",
    );
  }
}
