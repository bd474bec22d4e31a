/**
 * Findings about packets that are lost between members that run.
 *
 * If the same is lost with all of several members, the cause is on this machine, and there is one
 * finding about it.
 */
import { PACKET_BYTES } from "../../config/config-keys.ts";
import { type Examination, isLiving, type Path } from "../facts/examination.ts";
import type { Finding, FindingKind } from "./finding.ts";
import { isSendingForbidden } from "../facts/log-lines.ts";
import { type Group, groupOf, groupsOf } from "./member-findings.ts";
import { openFirewall, type PortMatch, remedy, restartWith } from "./remedies.ts";
import type { Symptom } from "./symptom.ts";
import { shellWord } from "../facts/wording.ts";

/** A firewall's rule for a member's own port, or for that of the others. */
type Rule = Omit<PortMatch, "port"> & {
  readonly hook: "input" | "output";
  readonly isOwnPort: boolean;
};

const UDP_IN: Rule = { hook: "input", protocol: "udp", side: "dport", isOwnPort: true };
const UDP_OUT: Rule = { hook: "output", protocol: "udp", side: "sport", isOwnPort: true };
const TCP_IN: Rule = { hook: "input", protocol: "tcp", side: "dport", isOwnPort: true };
const TCP_OUT: Rule = { hook: "output", protocol: "tcp", side: "dport", isOwnPort: false };

/** A kind of loss, as seen from one of its two ends. */
interface Loss {
  readonly kind: FindingKind;
  /** @param who - `this machine`, or names of members. */
  readonly problem: (who: string) => string;
  readonly rules: readonly Rule[];
}

const NO_UDP: Loss = {
  kind: "udp-blocked",
  problem: (who) => `UDP packets to or from ${who} are lost, though TCP works.`,
  rules: [UDP_IN, UDP_OUT],
};
const NO_UDP_IN: Loss = {
  kind: "udp-blocked",
  problem: (who) => `UDP packets do not reach ${who}.`,
  rules: [UDP_IN],
};
const NO_UDP_OUT: Loss = {
  kind: "udp-blocked",
  problem: (who) => `UDP packets do not get out of ${who}.`,
  rules: [UDP_OUT],
};
const NO_TCP_IN: Loss = {
  kind: "tcp-blocked",
  problem: (who) => `TCP connections to ${who} fail, though UDP works.`,
  rules: [TCP_IN],
};
const NO_TCP_OUT: Loss = {
  kind: "tcp-blocked",
  problem: (who) => `TCP connections from ${who} fail, though UDP works.`,
  rules: [TCP_OUT],
};

/** For each symptom: the loss if its cause is here, the loss if it is there, and what was seen. */
const LOSSES: Partial<Record<Symptom, readonly [here: Loss, there: Loss, evidence: string]>> = {
  lost: [NO_UDP, NO_UDP, "No datagram was answered directly by"],
  "outward-lost": [NO_UDP_OUT, NO_UDP_IN, "Datagrams from here were not answered by"],
  "inward-lost": [NO_UDP_IN, NO_UDP_OUT, "Datagrams from here arrive, but none came directly from"],
  "tcp-lost": [NO_TCP_OUT, NO_TCP_IN, "Datagrams were answered, but no TCP connection by"],
};

/** IP and UDP headers. Source: RFC 791, RFC 8200, RFC 768. */
const HEADER_BYTES = { 4: 28, 6: 48 } as const;
/** With a lower MTU, an interface loses its IPv6 addresses. Source: RFC 8200 §5. */
const LEAST_IPV6_MTU = 1_280;
/** With this health score, an agent waits several times as long before it suspects others. */
const POOR_HEALTH_SCORE = 3;
const ELSEWHERE = "or open the port in the firewall that you use, or in one on the way";

/** @returns nothing for the symptoms that are about members. */
export function networkFindings(
  examination: Examination,
  symptom: Symptom,
  paths: readonly Path[],
): readonly Finding[] {
  const running = examination.paths.filter(
    ({ member, tcp, udp, refusal }) =>
      isLiving(member) &&
      refusal === undefined &&
      (udp !== "lost" || tcp === "answers" || tcp === "untried"),
  );
  const isForbidden = symptom === "outward-lost" && isSendingForbidden(examination.log);
  const isHere = paths.length >= running.length && (paths.length > 1 || isForbidden);
  if (symptom === "large-lost") return [largeFinding(examination, groupOf(paths), { isHere })];
  if (symptom === "slow") return groupsOf(paths).map(slowFinding);
  const losses = LOSSES[symptom];
  if (losses === undefined) return [];
  const [here, there, seen] = losses;
  if (isHere) {
    const which =
      paths.length === 1 ? groupOf(paths).names : `any of the ${paths.length} other members`;
    return [lossHere(examination, here, `${seen} ${which}.`)];
  }
  return groupsOf(paths).map((group) => {
    const evidence = `${seen} ${group.names}.`;
    if (
      group.paths.every(({ worksWithOthers }) => worksWithOthers === true) &&
      symptom !== "tcp-lost"
    ) {
      return pathFinding(examination, group, symptom, evidence);
    }
    // With one other member, nothing shows at which end the cause is.
    const orHere =
      running.length === 1 ? "; if that does not help, the cause is on this machine" : "";
    return {
      kind: there.kind,
      member: group.member,
      problem: there.problem(group.names),
      evidence,
      fix: remedy(openThere(group, there.rules), `on ${group.names}; ${ELSEWHERE}${orHere}`),
    };
  });
}

/** Findings about this agent that no single path shows. */
export function ownNetworkFindings(examination: Examination): readonly Finding[] {
  if (examination.acceptsTcp !== false) return [];
  return [
    lossHere(
      examination,
      NO_TCP_IN,
      "Members were asked to connect to this agent, and none could.",
    ),
  ];
}

/** Many faults raise the health score, so it is only a finding if there is no other. */
export function healthFindings({ healthScore, self }: Examination): readonly Finding[] {
  if (!(healthScore >= POOR_HEALTH_SCORE)) return [];
  return [
    {
      kind: "slow",
      member: self.name,
      problem: "This agent is slow, or loses many packets: it finds failures late.",
      evidence: `Its health score is ${healthScore}; 0 is healthy.`,
      fix: remedy("top", "here: look for a busy processor or a machine without memory"),
    },
  ];
}

function lossHere(
  examination: Examination,
  { kind, problem, rules }: Loss,
  evidence: string,
): Finding {
  const fix = remedy(openHere(examination, rules), `here; ${ELSEWHERE}`);
  return { kind, member: examination.self.name, problem: problem("this machine"), evidence, fix };
}

function openHere(
  { network, paths, self }: Examination,
  rules: readonly Rule[],
): readonly string[] {
  const theirs = new Set(
    paths.filter(({ member }) => isLiving(member)).map(({ member }) => member.port),
  );
  const openings = rules.flatMap((rule) =>
    (rule.isOwnPort ? [self.port] : [...theirs].slice(0, 3)).map((port) => ({ ...rule, port })),
  );
  return openFirewall(openings, network?.chains);
}

function openThere({ paths: [first] }: Group, rules: readonly Rule[]): readonly string[] {
  return openFirewall(rules.map((rule) => ({ ...rule, port: first?.member.port ?? 0 })));
}

/** Only the way between this agent and that member is broken. Most firewalls filter what comes in. */
function pathFinding(
  examination: Examination,
  group: Group,
  symptom: Symptom,
  evidence: string,
): Finding {
  const { member, names, paths } = group;
  const isThere = symptom === "outward-lost";
  // If TCP is lost too, the rule that drops the packets is not about a port.
  const isAll = paths.every(({ tcp }) => tcp === "unanswered");
  const sources = isThere ? [examination.self] : paths.slice(0, 3).map((path) => path.member);
  const commands = isAll
    ? openFirewall(
        sources.map(({ address }) => ({ hook: "input", source: address })),
        isThere ? [] : examination.network?.chains,
      )
    : isThere
      ? openThere(group, [UDP_IN])
      : openHere(examination, [UDP_IN]);
  const packets = isAll ? "Packets" : "UDP packets";
  let [place, problem] = ["here", `${packets} from ${names} reach others, but not this agent.`];
  if (isThere) {
    place = `on ${names}`;
    problem = `${packets} from this agent do not reach ${names}, though those of others do.`;
  } else if (symptom === "lost") {
    place = "here, and the same for this machine's address there";
    problem = `Packets between this agent and ${names} are lost both ways, though others reach both.`;
  }
  return {
    kind: symptom === "inward-lost" ? "not-heard" : "cannot-reach",
    member,
    problem,
    evidence: isAll ? `${evidence} TCP connections fail too.` : evidence,
    fix: remedy(commands, `${place}; ${ELSEWHERE}`),
  };
}

function largeFinding(
  examination: Examination,
  group: Group,
  { isHere }: { readonly isHere: boolean },
): Finding {
  const bytes = Math.min(...group.paths.map(({ passingBytes }) => passingBytes ?? Infinity));
  const streams = examination.areStreamsLost === true ? " So were long TCP messages." : "";
  return {
    kind: "large-packets-lost",
    member: isHere ? examination.self.name : group.member,
    problem: `Large UDP packets between this machine and ${isHere ? "all others" : group.names} are lost, so events and news come late.`,
    evidence: `Packets of ${bytes} bytes pass. Larger ones, as the agents send them, were lost each time.${streams}`,
    fix: largeRemedy(examination, group, bytes),
  };
}

/** Where long TCP messages are lost, an agent that is restarted may not be able to join again. */
function largeRemedy(
  { areStreamsLost, canShrinkPackets, network, self }: Examination,
  { paths: [first] }: Group,
  bytes: number,
): string {
  const family = self.address.includes(":") ? 6 : 4;
  const mtu = bytes + HEADER_BYTES[family];
  const flag = `-packet-size=${bytes}`;
  const place = "on every member; or repair the MTU of that path";
  let flagLimit = "helps only UDP";
  if (bytes < PACKET_BYTES.min) flagLimit = `cannot be below ${PACKET_BYTES.min}`;
  else if (canShrinkPackets !== true) flagLimit = "is not known to HashiCorp's agent";
  else if (areStreamsLost !== true) return remedy(restartWith(flag), place);
  const aboutFlag = `The flag ${flag} (packet_size) ${flagLimit}`;
  // A lower MTU would take away the addresses at which the members reach each other.
  if (family === 6 && mtu < LEAST_IPV6_MTU) {
    return remedy(
      `ip route get ${shellWord(first?.member.address ?? "ADDRESS")}`,
      `here, shows where that path begins; give each of its links an MTU of at least ${LEAST_IPV6_MTU}, which IPv6 needs. ${aboutFlag}`,
    );
  }
  const device = shellWord(network?.interfaces.get(self.address) ?? "INTERFACE");
  const warning = mtu < LEAST_IPV6_MTU ? `. This MTU turns IPv6 off on ${device}` : "";
  return remedy(`ip link set dev ${device} mtu ${mtu}`, `${place}. ${aboutFlag}${warning}`);
}

function slowFinding({ paths, member, names }: Group): Finding {
  const delayMs = Math.min(...paths.map((path) => path.delayMs ?? Infinity));
  return {
    kind: "slow",
    member,
    problem: `The answers of ${names} are slow: others may take it for failed.`,
    evidence: `The fastest acknowledgement took ${Math.round(delayMs)} ms.`,
    fix: remedy("top", `on ${names}: look for a busy processor or a machine without memory`),
  };
}
