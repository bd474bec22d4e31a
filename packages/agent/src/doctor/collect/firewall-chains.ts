/**
 * Lists this machine's nftables chains, so that a suggested firewall rule can be added to every
 * chain that needs it. If several base chains are attached to a hook such as `input`, a packet gets
 * through only if all of them accept it.
 *
 * Source: nft(8).
 */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import type { FirewallChain } from "../facts/doctor-facts.ts";

const TIMEOUT_MS = 2_000;

/**
 * Lists the input and output filter chains. Returns an empty array if `nft` is not installed or
 * permission is denied.
 */
export function readFirewallChains(): Promise<readonly FirewallChain[]> {
  const listing = promisify(execFile)("nft", ["list", "chains"], { timeout: TIMEOUT_MS });
  return listing.then(({ stdout }) => parseChains(stdout)).catch(() => []);
}

/** Extracts the input and output filter chains from the output of `nft list chains`. */
export function parseChains(output: string): readonly FirewallChain[] {
  const chains: FirewallChain[] = [];
  let [family, table, name] = ["", "", ""];
  for (const line of output.split("\n")) {
    const [first, second = "", third = "", fourth] = line.trim().split(" ");
    if (first === "table") [family, table] = [second, third];
    else if (first === "chain") name = second;
    else if (first === "type" && second === "filter" && /^(?:inet|ip6?)$/.test(family)) {
      if (fourth === "input" || fourth === "output")
        chains.push({ family, table, name, hook: fourth });
    }
  }
  return chains;
}
