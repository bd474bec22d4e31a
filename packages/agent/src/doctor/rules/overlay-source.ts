/** Detects a cluster that was joined over a VPN, but whose members advertise their own LANs. */
import type { DoctorFacts, Path } from "../facts/doctor-facts.ts";

/**
 * Returns the address from which this agent reaches its seed, if it advertises another address and
 * that can explain the silent paths.
 *
 * A load balancer in front of dead members looks similar. The rule therefore trusts an address that
 * the user has set, a machine that refuses connections, and an address at which an ack has arrived.
 */
export function overlaySource(facts: DoctorFacts, silent: readonly Path[]): string | undefined {
  const source = facts.network?.seedSource;
  const isExplained =
    facts.settings?.advertise === "" &&
    source !== undefined &&
    source !== facts.self.address &&
    !isDualStackSeed(facts, source) &&
    silent.length > 0 &&
    silent.every(({ tcp, seedAddress }) => tcp === "unanswered" && seedAddress === undefined);
  return isExplained ? source : undefined;
}

/** A seed's name can have an address in each IP family, while the seed advertises only one. */
function isDualStackSeed({ joinAttempts, self }: DoctorFacts, source: string): boolean {
  const isIpv6 = self.address.includes(":");
  return (
    source.includes(":") !== isIpv6 &&
    joinAttempts.some(
      ({ address, kind }) => kind === "joined" && address.startsWith("[") === isIpv6,
    )
  );
}
