/**
 * Findings about packet loss between running members.
 *
 * If there are several peers and all show the same symptom, a single finding blames this machine.
 */
import { PACKET_BYTES } from "../../config/settings/network.ts";
import { type DoctorFacts, isLiving, type Path } from "../facts/doctor-facts.ts";
import { isSendingForbidden } from "../facts/log-parser.ts";
import { formatNameList, printableShellWord } from "../facts/quoting.ts";
import type { Finding } from "./finding.ts";
import { type Group, groupOf, groupsOf } from "./member-findings.ts";
import { openFirewall, type FirewallOpening, remedy, restartWith } from "./remedies.ts";
import type { Symptom } from "./path-symptoms.ts";

/**
 * A suggested firewall rule whose port number is filled in later. For `TCP_OUT`, that is the peer's
 * gossip port. For all other rules, it is the gossip port of the machine that gets the rule.
 */
type Rule = Omit<FirewallOpening, "value">;

const UDP_IN: Rule = { hook: "input", protocol: "udp", field: "dport" };
const UDP_OUT: Rule = { hook: "output", protocol: "udp", field: "sport" };
const TCP_IN: Rule = { hook: "input", protocol: "tcp", field: "dport" };
const TCP_OUT: Rule = { hook: "output", protocol: "tcp", field: "dport" };

/**
 * A kind of packet loss. The first element builds the sentence that describes the problem, where
 * `who` is "this machine" or a list of members. The remaining elements are the firewall rules that
 * fix the problem.
 */
type Loss = readonly [problem: (who: string) => string, ...rules: Rule[]];

const NO_UDP: Loss = [
  (who) => `UDP packets to or from ${who} are lost, though TCP works.`,
  UDP_IN,
  UDP_OUT,
];
/**
 * This machine's UDP traffic is lost in both directions. The suggested rules also allow inbound
 * TCP, because the doctor cannot tell whether the firewall blocks only UDP or the whole port.
 */
const NO_UDP_PERHAPS_TCP: Loss = [
  (who) =>
    `UDP packets to or from ${who} are lost, and inbound TCP connections may be blocked too.`,
  UDP_IN,
  UDP_OUT,
  TCP_IN,
];
const NO_UDP_IN: Loss = [(who) => `UDP packets do not reach ${who}.`, UDP_IN];
const NO_UDP_OUT: Loss = [(who) => `Outbound UDP packets from ${who} are lost.`, UDP_OUT];
const NO_TCP_IN: Loss = [(who) => `TCP connections to ${who} fail, though UDP works.`, TCP_IN];
const NO_TCP_OUT: Loss = [(who) => `TCP connections from ${who} fail, though UDP works.`, TCP_OUT];

/**
 * For each symptom: the problem to report if the cause is on this machine (`here`), the problem to
 * report if it is on the peer (`there`), and the start of the evidence sentence.
 */
const LOSSES: Partial<Record<Symptom, readonly [here: Loss, there: Loss, evidence: string]>> = {
  lost: [NO_UDP_PERHAPS_TCP, NO_UDP, "Direct UDP probes got no reply from"],
  "outward-lost": [NO_UDP_OUT, NO_UDP_IN, "UDP probes from this agent got no reply from"],
  "inward-lost": [
    NO_UDP_IN,
    NO_UDP_OUT,
    "UDP packets from this agent arrive, but none came back directly from",
  ],
  "tcp-lost": [
    NO_TCP_OUT,
    NO_TCP_IN,
    "UDP probes succeeded, but no TCP connection was accepted by",
  ],
};

/** The combined size of the IP and UDP headers. Source: RFC 791, RFC 8200, RFC 768. */
const HEADER_BYTES = { 4: 28, 6: 48 } as const;
/**
 * The minimum MTU for IPv6. An interface with a lower MTU loses its IPv6 addresses. Source: RFC
 * 8200 §5.
 */
const MIN_IPV6_MTU = 1_280;
/**
 * The lowest Lifeguard health score that is reported as a problem (0 is healthy). At this score,
 * the agent takes several times longer to suspect a member.
 */
const POOR_HEALTH_SCORE = 3;
const BUSY = "check for high CPU load or memory pressure";
const ELSEWHERE = "or open the port in whichever host or network firewall blocks it";

/**
 * Returns the findings for paths that share a symptom of packet loss or latency. The result is
 * empty for other symptoms, which `memberFindings` handles.
 */
export function networkFindings(
  facts: DoctorFacts,
  symptom: Symptom,
  paths: readonly Path[],
): readonly Finding[] {
  const running = facts.paths.filter(
    ({ member, tcp, udp, refusal }) =>
      isLiving(member) &&
      refusal === undefined &&
      (udp !== "lost" || tcp === "answers" || tcp === "untried"),
  );
  const isForbidden = symptom === "outward-lost" && isSendingForbidden(facts.log);
  const isLocalCause =
    running.every((path) => paths.includes(path)) && (paths.length > 1 || isForbidden);
  const place = isLocalCause ? "here" : "there";
  if (symptom === "large-lost") return [mtuFinding(facts, groupOf(paths), place)];
  if (symptom === "slow") return groupsOf(paths).map(slowFinding);
  const losses = LOSSES[symptom];
  if (losses === undefined) return [];
  const [here, there, seen] = losses;
  if (isLocalCause) {
    const which =
      paths.length === 1 ? groupOf(paths).names : `any of the ${paths.length} other members`;
    return [localLoss(facts, here, `${seen} ${which}.`)];
  }
  return groupsOf(paths).map((group) => {
    const evidence = `${seen} ${group.names}.`;
    if (symptom !== "tcp-lost" && group.paths.every((path) => path.worksWithOthers)) {
      return pathFinding(facts, group, symptom, evidence);
    }
    // With only one peer, the cause could be at either end.
    const localCauseHint =
      running.length === 1 ? "; if that does not help, the cause is on this machine" : "";
    const [problem, ...rules] = there;
    const fix = remedy(
      openRemoteFirewall(group, rules),
      `on ${group.names}; ${ELSEWHERE}${localCauseHint}`,
    );
    return {
      kind: kindOf(rules),
      member: group.member,
      problem: problem(group.names),
      evidence,
      fix,
    };
  });
}

/**
 * Reports that other members cannot open TCP connections to this agent. Unlike the other network
 * tests, this test has a single result instead of one per member.
 */
export function localNetworkFindings(facts: DoctorFacts): readonly Finding[] {
  const evidence = "Members were asked to connect to this agent, and none could.";
  return facts.acceptsTcp === false ? [localLoss(facts, NO_TCP_IN, evidence)] : [];
}

/** Returns a note about the members whose TCP test was inconclusive although UDP works. */
export function connectionNotes({ paths }: DoctorFacts): readonly string[] {
  const names = paths
    .filter(({ member, tcp, udp }) => isLiving(member) && udp === "works" && tcp === "silent")
    .map(({ member }) => member.name);
  if (names.length === 0) return [];
  return [
    `TCP connections to ${formatNameList(names)}, and large packets from there: the test connection was accepted, but not served. Check for a proxy or an overloaded agent.`,
  ];
}

/**
 * Reports a poor health score. Many problems raise the score, so this rule is used only if no other
 * cluster rule has a finding.
 */
export function healthFindings({ healthScore, self }: DoctorFacts): readonly Finding[] {
  if (!(healthScore >= POOR_HEALTH_SCORE)) return [];
  const problem = "This agent is slow or is losing many packets, which delays failure detection.";
  const evidence = `Its health score is ${healthScore}; 0 is healthy.`;
  return [
    { kind: "slow", member: self.name, problem, evidence, fix: remedy("top", `here: ${BUSY}`) },
  ];
}

function localLoss(facts: DoctorFacts, [problem, ...rules]: Loss, evidence: string): Finding {
  const fix = remedy(openLocalFirewall(facts, rules), `here; ${ELSEWHERE}`);
  const member = facts.self.name;
  return { kind: kindOf(rules), member, problem: problem("this machine"), evidence, fix };
}

function kindOf([rule]: readonly Rule[]): Finding["kind"] {
  return rule?.protocol === "tcp" ? "tcp-blocked" : "udp-blocked";
}

function openLocalFirewall(
  { network, paths, self }: DoctorFacts,
  rules: Rule[],
): readonly string[] {
  const peerPorts = new Set(paths.flatMap(({ member }) => (isLiving(member) ? member.port : [])));
  const openings = rules.flatMap((rule) =>
    (rule === TCP_OUT ? [...peerPorts].slice(0, 3) : [self.port]).map((value) => ({
      ...rule,
      value,
    })),
  );
  return openFirewall(openings, network?.chains);
}

function openRemoteFirewall({ paths: [first] }: Group, rules: Rule[]): readonly string[] {
  return openFirewall(rules.map((rule) => ({ ...rule, value: first?.member.port ?? 0 })));
}

/**
 * Reports loss that affects only the path between this agent and a member. The remedy targets the
 * receiver, because most firewalls filter inbound traffic.
 */
function pathFinding(facts: DoctorFacts, group: Group, symptom: Symptom, seen: string): Finding {
  const { member, names, paths } = group;
  // If TCP fails as well as UDP, assume that a firewall blocks the sender's IP address, not just
  // the UDP port.
  const isAll = paths.every(({ tcp }) => tcp === "unanswered");
  const [packets, evidence] = isAll
    ? ["Packets", `${seen} TCP connections fail too.`]
    : ["UDP packets", seen];
  if (symptom === "outward-lost") {
    const problem = `${packets} from this agent do not reach ${names}, though packets from other members do.`;
    const commands = isAll
      ? openFirewall([allTrafficFrom(facts.self)])
      : openRemoteFirewall(group, [UDP_IN]);
    const fix = remedy(commands, `on ${names}; ${ELSEWHERE}`);
    return { kind: "cannot-reach", member, problem, evidence, fix };
  }
  const openings = paths.slice(0, 3).map((path) => allTrafficFrom(path.member));
  const commands = isAll
    ? openFirewall(openings, facts.network?.chains)
    : openLocalFirewall(facts, [UDP_IN]);
  if (symptom === "lost") {
    const problem = `Packets between this agent and ${names} are lost in both directions, though other members reach both.`;
    const fix = remedy(
      commands,
      `here, and add the matching rule on the other member; ${ELSEWHERE}`,
    );
    return { kind: "cannot-reach", member, problem, evidence, fix };
  }
  const problem = `${packets} from ${names} reach other members, but not this agent.`;
  return {
    kind: "not-heard",
    member,
    problem,
    evidence,
    fix: remedy(commands, `here; ${ELSEWHERE}`),
  };
}

function allTrafficFrom({ address: value }: { readonly address: string }): FirewallOpening {
  return { hook: "input", protocol: value.includes(":") ? "ip6" : "ip", field: "saddr", value };
}

function mtuFinding(facts: DoctorFacts, group: Group, place: "here" | "there"): Finding {
  const isLocalCause = place === "here";
  const bytes = Math.min(...group.paths.map(({ passingBytes }) => passingBytes ?? Infinity));
  const streams = facts.areStreamsLost === true ? " Large TCP messages were lost too." : "";
  return {
    kind: "large-packets-lost",
    member: isLocalCause ? facts.self.name : group.member,
    problem: `Large UDP packets between this machine and ${isLocalCause ? "all other members" : group.names} are lost, which delays events and membership updates.`,
    evidence: `Packets of ${bytes} bytes get through. The agents also send larger packets, and those were lost in every test.${streams}`,
    fix: mtuRemedy(facts, group, bytes),
  };
}

/**
 * Suggests a smaller `packet_size` or a smaller interface MTU. If large TCP messages are lost too,
 * `packet_size` is not suggested. Changing it needs a restart, and the agent might then be unable
 * to rejoin, because joining uses TCP.
 */
function mtuRemedy(
  { areStreamsLost, canShrinkPackets, network, self }: DoctorFacts,
  { paths: [first] }: Group,
  bytes: number,
): string {
  const family = self.address.includes(":") ? 6 : 4;
  const mtu = bytes + HEADER_BYTES[family];
  const flag = `-packet-size=${bytes}`;
  const place = "on every member; or fix the MTU of that path";
  let flagCaveat = "only affects UDP";
  if (bytes < PACKET_BYTES.min) flagCaveat = `cannot be below ${PACKET_BYTES.min}`;
  else if (canShrinkPackets !== true) flagCaveat = "is not supported by HashiCorp Serf";
  else if (areStreamsLost !== true) return remedy(restartWith(flag), place);
  const flagNote = `The flag ${flag} (packet_size) ${flagCaveat}`;
  // Do not suggest an MTU that would disable IPv6 on an interface that the members reach over IPv6.
  if (family === 6 && mtu < MIN_IPV6_MTU) {
    return remedy(
      `ip route get ${printableShellWord(first?.member.address ?? "ADDRESS")}`,
      `here, to see the first hop; every link on that path needs an MTU of at least ${MIN_IPV6_MTU} for IPv6. ${flagNote}`,
    );
  }
  const device = printableShellWord(network?.interfaces.get(self.address) ?? "INTERFACE");
  const warning = mtu < MIN_IPV6_MTU ? `. This MTU disables IPv6 on ${device}` : "";
  return remedy(`ip link set dev ${device} mtu ${mtu}`, `${place}. ${flagNote}${warning}`);
}

function slowFinding({ paths, member, names }: Group): Finding {
  const delayMs = Math.min(...paths.map((path) => path.delayMs ?? Infinity));
  return {
    kind: "slow",
    member,
    problem: `Responses from ${names} are slow, which can cause false positives in failure detection.`,
    evidence: `The fastest acknowledgement took ${Math.round(delayMs)} ms.`,
    fix: remedy("top", `on ${names}: ${BUSY}`),
  };
}
