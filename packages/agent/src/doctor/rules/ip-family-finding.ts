/**
 * Detects members that advertise an IPv4 address to IPv6-only members, or vice versa.
 *
 * The join can still succeed, if it uses a seed's host name or an address in the other IP family.
 * Gossip, however, is sent to the advertised address and never arrives. The symptoms resemble those
 * of a firewall or a partition.
 */
import { type DoctorFacts, isLiving, type Path } from "../facts/doctor-facts.ts";
import { isOnEveryMachine } from "../facts/host-local-networks.ts";
import { formatEndpoint } from "../facts/quoting.ts";
import type { Finding } from "./finding.ts";
import { groupOf } from "./member-findings.ts";
import { addressFlags } from "./local-agent-findings.ts";
import { remedy, restartWith, STOP_FIRST } from "./remedies.ts";

type Family = "IPv4" | "IPv6";

/** The finding, and the broken paths that it explains. */
interface IpFamilyMismatch {
  readonly finding: Finding;
  readonly paths: readonly Path[];
}

/**
 * Finds the paths that are broken because the agent and a member use different IP families. Returns
 * `undefined` if all members advertise the same family, or both families work.
 */
export function findIpFamilyMismatch(facts: DoctorFacts): IpFamilyMismatch | undefined {
  const { network, paths, self } = facts;
  if (network === undefined) return undefined;
  const own = familyOf(self.address);
  const other = own === "IPv4" ? "IPv6" : "IPv4";
  const foreign = paths.filter(
    ({ member, refusal }) =>
      familyOf(member.address) === other && member.status !== "left" && refusal === undefined,
  );
  const usable = [network.sourceAddress ?? [], ...network.interfaces.keys()]
    .flat()
    .filter((each) => !isOnEveryMachine(each));
  const address = usable.find((each) => familyOf(each) === other);
  const sameFamily = paths.filter(
    ({ member, tcp }) => familyOf(member.address) === own && isLiving(member) && tcp === "answers",
  );
  // An IP family mismatch is not the cause in these cases:
  // - This machine has no routable address at all.
  // - UDP fails even with all the reachable members in this agent's own IP family.
  if (usable.length === 0 || (sameFamily.length > 0 && sameFamily.every(isUnheard)))
    return undefined;
  // Find the unreachable members of the other IP family. If this machine has no address in that
  // family, judge by TCP alone. The UDP test could pass without a direct path, because other
  // members relay the acks.
  const broken = foreign.filter((path) =>
    address === undefined ? path.tcp === "unanswered" : path.tcp === "answers" && isUnheard(path),
  );
  if (broken.length === 0) return undefined;
  const { names, places } = groupOf(broken);
  const texts =
    address === undefined
      ? {
          problem: `This machine has no ${other}, so it cannot reach the members that advertise an ${other} address: ${names}.`,
          evidence: `No local interface has a routable ${other} address, and connections to ${places} fail.`,
          fix: remedy(
            restartWith("-advertise=ADDRESS"),
            `on ${names}, with that machine's ${own} address ('serf doctor' prints it there); ${STOP_FIRST}. If it has no such address, give this machine an ${other} address`,
          ),
        }
      : {
          problem: `This agent advertises an ${own} address, ${formatEndpoint(self)}, but some members probably have only ${other}: ${names}.`,
          evidence: `They advertise ${other} addresses and accept TCP connections at ${places}, but no UDP packet came back from them.`,
          fix: remedy(
            restartWith(...addressFlags(facts, address)),
            `here; ${STOP_FIRST}. Switch every other member that advertises ${own} to its own ${other} address too. If all machines have ${own}, look for a firewall that drops UDP instead`,
          ),
        };
  return { finding: { kind: "unreachable-address", member: self.name, ...texts }, paths: broken };
}

function isUnheard({ udp }: Path): boolean {
  return udp === "lost" || udp === "inward-lost";
}

function familyOf(address: string): Family {
  return address.includes(":") ? "IPv6" : "IPv4";
}
