/**
 * Finds members that announce an IPv4 address to others that have only IPv6, or the reverse.
 *
 * Such members can join, since a name or a second address of a seed leads to it. Afterwards every
 * datagram goes to the announced address, which looks like a firewall or a split network.
 */
import { type Examination, isLiving, type Path } from "../facts/examination.ts";
import { isOnEveryMachine } from "../facts/host-local-networks.ts";
import { at } from "../facts/quoting.ts";
import type { Finding } from "./finding.ts";
import { groupOf } from "./member-findings.ts";
import { addressFlags } from "./local-agent-findings.ts";
import { type AgentCommand, agentCommand, remedy, restartWith } from "./remedies.ts";

type Family = "IPv4" | "IPv6";

/** The finding, and the paths whose faults it explains. */
export interface IpFamilyMismatch {
  readonly finding: Finding;
  readonly paths: readonly Path[];
}

/** @returns nothing if all members announce one family, or the paths to the other family work. */
export function findIpFamilyMismatch(
  examination: Examination,
  serf: AgentCommand,
): IpFamilyMismatch | undefined {
  const { network, paths, self } = examination;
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
  const alike = paths.filter(
    ({ member, tcp }) => familyOf(member.address) === own && isLiving(member) && tcp === "answers",
  );
  // Without a network, or with losses in its own family too, the cause is another one.
  if (usable.length === 0 || (alike.length > 0 && alike.every(isUnheard))) return undefined;
  // Datagrams that others relay may still arrive from a member that this machine cannot reach.
  const broken = foreign.filter((path) =>
    address === undefined ? path.tcp === "unanswered" : path.tcp === "answers" && isUnheard(path),
  );
  if (broken.length === 0) return undefined;
  const { names, places } = groupOf(broken);
  // Without a leave, the new agent would answer at its old address too, and lose its name to that.
  const texts =
    address === undefined
      ? {
          problem: `This machine has no ${other}, so it cannot reach the members that advertise an ${other} address: ${names}.`,
          evidence: `No local interface has a routable ${other} address, and connections to ${places} fail.`,
          fix: remedy(
            [agentCommand()("leave", []), restartWith("-advertise=ADDRESS")],
            `on ${names}, with that machine's ${own} address ('serf doctor' prints it there); if it has none, give this machine an ${other} address`,
          ),
        }
      : {
          problem: `This agent advertises an ${own} address, ${at(self)}, but some members probably have only ${other}: ${names}.`,
          evidence: `They advertise ${other} addresses and accept TCP connections at ${places}, but no UDP packet came back from them.`,
          fix: remedy(
            [serf("leave", []), restartWith(...addressFlags(examination, address))],
            `here; switch every other member that advertises ${own} to its own ${other} address too. If all machines have ${own}, look for a firewall that drops UDP instead`,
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
