/**
 * Detects seeds that respond at the address that this agent joined, but not at the address that
 * they advertise. This evidence holds whatever the cause, such as a container with two networks.
 */
import {
  type DoctorFacts,
  isUnreachable,
  type Path,
  unadvertisedSeeds,
} from "../facts/doctor-facts.ts";
import { hostLocalNetworkOf } from "../facts/host-local-networks.ts";
import { formatEndpoint } from "../facts/quoting.ts";
import type { Finding } from "./finding.ts";
import { groupOf } from "./member-findings.ts";
import { remedy, restartWith, STOP_FIRST } from "./remedies.ts";

/** Returns a finding if the member of this path is a seed that advertises the wrong address. */
export function seedAddressFinding(facts: DoctorFacts, path: Path): Finding | undefined {
  if (!isUnreachable(path)) return undefined;
  const seed = path.seedAddress ?? seedOfOnlyPeer(facts);
  if (seed === undefined) return undefined;
  const { member, names } = groupOf([path]);
  return {
    kind:
      hostLocalNetworkOf(path.member.address) === undefined
        ? "unreachable-address"
        : "private-address",
    member,
    problem: `${names} advertises an address that this agent cannot reach: ${formatEndpoint(path.member)}.`,
    evidence:
      path.seedAddress === undefined
        ? `That address does not respond, but the seed address ${seed} accepts connections. If that seed is a load balancer, ${names} may simply be down.`
        : `That address does not respond, but the member responds at the seed address ${seed}.`,
    fix: remedy(restartWith(`-advertise=${seed}`), `on ${names}; ${STOP_FIRST}`),
  };
}

/**
 * A seed's ack does not arrive if this agent advertises a wrong address too. With only one peer,
 * no ack is needed to tell who the seed is.
 */
function seedOfOnlyPeer({
  respondingAddresses,
  joinAttempts,
  members,
}: DoctorFacts): string | undefined {
  if (members.filter(({ status }) => status !== "left").length !== 2) return undefined;
  return unadvertisedSeeds(joinAttempts, members).find((seed) => respondingAddresses.has(seed));
}
