/**
 * Writes the commands of findings.
 *
 * A remedy is a command for a shell, and a comment that says where to run it. `serf agent FLAGS ...`
 * means: start that agent again with these flags after its usual ones.
 */
import { defaultRpcAddress } from "../../config/config-keys.ts";
import type { FirewallChain } from "../facts/examination.ts";
import { shellWord } from "../facts/wording.ts";

/** Packets that a firewall should let through. */
export interface Opening {
  readonly hook: FirewallChain["hook"];
  readonly protocol: "udp" | "tcp";
  readonly side: "sport" | "dport";
  readonly port: number;
}

/** The chains of Debian's `/etc/nftables.conf`, and of the examples of nftables. */
const USUAL_CHAINS: readonly FirewallChain[] = [
  { family: "inet", table: "filter", name: "input", hook: "input" },
  { family: "inet", table: "filter", name: "output", hook: "output" },
];

/** @param comment - must begin with the place, and have no line break. */
export function remedy(commands: string | readonly string[], comment: string): string {
  return `${[commands].flat().join(" && ")}    # ${comment}`;
}

/** Starts an agent with other flags. */
export function restartWith(...flags: readonly string[]): string {
  return ["serf agent", ...flags.map(shellWord), "..."].join(" ");
}

/** Writes a command for the examined agent. */
export type AgentCommand = (name: string, flags: readonly string[], ...words: string[]) => string;

/** @param rpcAddress - where the operator reaches the agent. */
export function agentCommand(rpcAddress: string = defaultRpcAddress): AgentCommand {
  const place = rpcAddress === defaultRpcAddress ? [] : [`-rpc-addr=${rpcAddress}`];
  return (name, flags, ...words) => {
    // A member's name must not be read as a flag.
    const dashes = words.some((word) => word.startsWith("-")) ? ["--"] : [];
    return ["serf", name, ...place, ...flags, ...dashes, ...words].map(shellWord).join(" ");
  };
}

/** @param chains - of that machine's firewall, if they are known. */
export function openFirewall(
  openings: readonly Opening[],
  chains: readonly FirewallChain[] = [],
): readonly string[] {
  const isKnown = chains.some((chain) => openings.some(({ hook }) => hook === chain.hook));
  return openings.flatMap(({ hook, protocol, side, port }) =>
    (isKnown ? chains : USUAL_CHAINS)
      .filter((chain) => chain.hook === hook)
      .map(({ family, table, name }) => {
        // iptables keeps its rules in these chains, and cannot read all that nft writes.
        if (name === hook.toUpperCase() && family !== "inet") {
          const program = family === "ip6" ? "ip6tables" : "iptables";
          return `${program} -t ${shellWord(table)} -I ${name} -p ${protocol} --${side} ${port} -j ACCEPT`;
        }
        return `nft insert rule ${family} ${shellWord(table)} ${shellWord(name)} ${protocol} ${side} ${port} accept`;
      }),
  );
}

/**
 * Gives an agent the cluster's key. The key itself is never part of a finding.
 *
 * @param hasKeyringFile - such an agent refuses `-encrypt`.
 */
export function takeKey(
  serf: AgentCommand,
  { hasKeyringFile }: { readonly hasKeyringFile: boolean },
): readonly string[] {
  if (!hasKeyringFile) return [restartWith("-encrypt=KEY")];
  return [serf("keys", ["-install=KEY"]), serf("keys", ["-use=KEY"])];
}

/** Gives the key of the examined agent to another one, whose settings are not known. */
export function giveKey(place: string, { isEncrypted }: { readonly isEncrypted: boolean }): string {
  if (!isEncrypted) {
    const comment = `on ${place}: without encrypt_key and keyring_file, since this cluster has no key`;
    return remedy(restartWith(), comment);
  }
  const withFile = takeKey(agentCommand(), { hasKeyringFile: true }).join(" && ");
  return remedy(
    restartWith("-encrypt=KEY"),
    `on ${place}; to get the KEY, run 'serf keys -list' here. If that agent has a keyring file, instead: ${withFile}`,
  );
}
