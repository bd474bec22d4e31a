/**
 * Detects members that protected mode separates from this agent, in either direction. Its
 * rejections would otherwise look like a firewall that drops UDP.
 */
import type { DoctorFacts, JoinAttempt, Path } from "../facts/doctor-facts.ts";
import { isProtectedResponse, rejectedPublicSources } from "../facts/log-parser.ts";
import { formatEndpoint, formatNameList } from "../facts/quoting.ts";
import type { Finding } from "./finding.ts";
import { groupOf } from "./member-findings.ts";
import { remedy, restartWith } from "./remedies.ts";

/**
 * How often an address that no member advertises must have been rejected to count as a member's
 * source address. A member responds to each of the doctor's probes, whereas a port scan moves on.
 */
const MEMBER_REJECTION_COUNT = 3;

/** Findings, and the facts without the paths and join attempts that they explain. */
interface Explained {
  readonly findings: readonly Finding[];
  readonly rest: DoctorFacts;
}

/** Reports the members that this agent rejects, and the members and seeds that reject it. */
export function findProtectedMode(facts: DoctorFacts): Explained {
  const { joinAttempts, paths, self } = facts;
  const present = paths.filter(({ member }) => member.status !== "left");
  const rejecting = present.filter(({ isProtected }) => isProtected === true);
  const known = new Set(rejecting.map(({ member }) => formatEndpoint(member)));
  const isRejected = ({ kind, message }: JoinAttempt): boolean =>
    kind === "failed" && isProtectedResponse(message);
  const seeds = joinAttempts
    .filter(isRejected)
    .map(({ address, text }) => address || text)
    .filter((address) => !known.has(address));
  const { rejected, sources } = rejectedMembers(facts, present);
  const findings: Finding[] = [];
  if (rejected.length > 0) {
    findings.push({
      kind: "public-source",
      member: self.name,
      problem: `This agent has no encryption key, so it rejects ${groupOf(rejected).names}, whose packets come from a public address.`,
      evidence: `The agent has rejected packets from ${formatNameList(sources)}.`,
      quotesLog: true,
      fix: consentRemedy("here"),
    });
  }
  const peers = [...rejecting.map(({ member }) => member.name), ...seeds];
  if (peers.length > 0) {
    const names = formatNameList(peers);
    findings.push({
      kind: "public-source",
      member: peers.join(", "),
      problem: `This agent sends from a public address, and is rejected by members without an encryption key: ${names}.`,
      evidence: `A push/pull with ${names} was rejected for this reason.`,
      fix: consentRemedy(`on ${names}`),
    });
  }
  const rest = {
    ...facts,
    paths: paths.filter((path) => !rejected.includes(path) && !rejecting.includes(path)),
    joinAttempts: joinAttempts.filter((attempt) => !isRejected(attempt)),
  };
  return { findings, rest };
}

/** Finds the running members whose packets this agent rejects, and their source addresses. */
function rejectedMembers(
  { log, members }: DoctorFacts,
  present: readonly Path[],
): { readonly rejected: readonly Path[]; readonly sources: readonly string[] } {
  const counts = rejectedPublicSources(log);
  const advertised = new Set(members.map(({ address }) => address));
  // A multi-homed member can send from an address that it does not advertise.
  const unadvertised = [...counts].flatMap(([address, count]) =>
    count >= MEMBER_REJECTION_COUNT && !advertised.has(address) ? address : [],
  );
  const rejected = present.filter(
    ({ member, tcp, udp, refusal }) =>
      counts.has(member.address) ||
      (unadvertised.length > 0 &&
        (udp === "lost" || udp === "inward-lost") &&
        tcp === "answers" &&
        refusal === undefined),
  );
  const own = rejected.map(({ member }) => member.address).filter((each) => counts.has(each));
  return { rejected, sources: [...new Set([...own, ...unadvertised])] };
}

/**
 * Returns a note about rejected peers that are not members. This is not a finding, because a host
 * on the internet is scanned all the time.
 */
export function rejectedStrangerNotes({ log }: DoctorFacts): readonly string[] {
  if (rejectedPublicSources(log).size === 0) return [];
  return [
    "Peers at public addresses, which this agent has just rejected because it has no encryption key. Its log lists them. " +
      "If they should be members, enable encryption or, behind a firewall, set encrypt_verify_incoming to false.",
  ];
}

function consentRemedy(place: string): string {
  return remedy(
    restartWith("-config-file=FILE"),
    `${place}, with {"encrypt_verify_incoming": false} in FILE, if a firewall protects the cluster; otherwise enable encryption`,
  );
}
