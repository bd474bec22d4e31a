/**
 * The startup banner ("Serf agent running!"), in the same layout as HashiCorp Serf's.
 *
 * Source: agent specification §3.
 */
import type { AgentNetwork, AgentConfig } from "@x/agent";
import { joinHostPort } from "@x/agent/formats";
import type { RunningNode } from "@x/gateway/node";

/** Labels are right-aligned, so that every colon is in column 32. */
const LABEL_WIDTH = 31;

function line(label: string, value: string): string {
  return `${label.padStart(LABEL_WIDTH)}: ${value}\n`;
}

/**
 * Formats the startup banner.
 *
 * @param network - the resolved bind and advertise addresses.
 * @param rpcAddress - the address of the RPC server, or `undefined` if the server is disabled.
 * @param gateway - the URLs of the HTTP and Consul APIs, if they are enabled.
 */
export function banner(
  config: AgentConfig,
  network: AgentNetwork,
  rpcAddress: string | undefined,
  gateway?: Partial<Pick<RunningNode, "httpUrl" | "consulUrl">>,
): string {
  const bind = joinHostPort(network.bind.address, network.bind.port);
  const { advertise } = network;
  const { httpUrl, consulUrl } = gateway ?? {};
  const advertised =
    advertise === undefined
      ? ""
      : `    Advertise addr: '${joinHostPort(advertise.address, advertise.port)}'\n`;
  return (
    "==> Serf agent running!\n" +
    line("Node name", `'${config.nodeName}'`) +
    line("Bind addr", `'${bind}'`) +
    advertised +
    line("RPC addr", rpcAddress === undefined ? "off" : `'${rpcAddress}'`) +
    (httpUrl === undefined ? "" : line("HTTP", httpUrl)) +
    (consulUrl === undefined ? "" : line("Consul API", consulUrl)) +
    (config.dnsAddress === "" ? "" : line("DNS addr", `'${config.dnsAddress}'`)) +
    line("Encrypted", String(config.encryptKey !== "" || config.keyringFile !== "")) +
    line("Snapshot", String(config.snapshotPath !== "")) +
    line("Profile", config.profile) +
    line("Message Compression Enabled", String(config.enableCompression)) +
    (config.discover === "" ? "" : line("mDNS cluster", config.discover))
  );
}
