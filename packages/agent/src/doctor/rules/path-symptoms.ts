/** Classifies the test results for each member into at most one symptom. */
import { type DoctorFacts, isLiving, type Path } from "../facts/doctor-facts.ts";
import { formatEndpoint } from "../facts/quoting.ts";

/** The symptoms in reporting order, with likely root causes first. */
const SYMPTOMS = [
  "other-key",
  "other-label",
  /** An agent responds at the member's address, but the member is not listed as alive. */
  "apart",
  /** Nothing responds at the member's address. */
  "gone",
  /** The machine responds, but no agent is running. */
  "stopped",
  "paused",
  "lost",
  "outward-lost",
  "inward-lost",
  "tcp-lost",
  "large-lost",
  "slow",
] as const;

/**
 * What is wrong with the path to one member. {@link SYMPTOMS} lists the values in reporting order.
 */
export type Symptom = (typeof SYMPTOMS)[number];

/**
 * A member is reported as slow if its ack takes this much longer than the fastest member's ack.
 * Such a member risks being suspected. The threshold is relative, because if all acks are equally
 * late, the cause is probably this machine or the network.
 */
const SLOW_ACK_MS = 1_000;

/** Groups the paths by symptom, omitting healthy paths. */
export function symptomsOf(facts: DoctorFacts): readonly (readonly [Symptom, Path[]])[] {
  const { joinAttempts, paths } = facts;
  const joinAddresses = new Set(joinAttempts.map(({ address }) => address));
  const delays = paths.flatMap(({ delayMs }) => delayMs ?? []);
  const fastestMs = delays.length > 1 ? Math.min(...delays) : 0;
  const symptomOf = (path: Path): Symptom | undefined => {
    const { delayMs = 0, member, passingBytes, refusal, tcp, udp } = path;
    if (member.status === "left") {
      // Report a member that has left only if it still appears to be running. An open TCP port does
      // not prove that, because an agent of another cluster may have reused the address. So also
      // require one of these:
      // - The UDP probe gets through, which it would not to an agent with a different name.
      // - The examined agent has tried to join that address.
      const isSame = udp !== "lost" || joinAddresses.has(formatEndpoint(member));
      return tcp === "answers" && refusal === undefined && isSame ? "apart" : undefined;
    }
    if (member.status === "leaving") return undefined;
    // This agent has taken over the member's address, and the cluster has not noticed yet.
    if (formatEndpoint(member) === formatEndpoint(facts.self)) return "gone";
    if (refusal !== undefined) return `other-${refusal}`;
    // The member is unreachable directly but responds through other members. Report packet loss,
    // not a member that is down.
    if (udp === "lost" && path.worksWithOthers === true) return "lost";
    if (!isLiving(member) || udp === "lost") {
      if (tcp === "answers") return isLiving(member) ? "lost" : "apart";
      if (tcp === "refused") return "stopped";
      return tcp === "silent" ? "paused" : "gone";
    }
    if (udp === "outward-lost" || udp === "inward-lost") return udp;
    if (tcp === "refused" || tcp === "unanswered") return "tcp-lost";
    if (passingBytes !== undefined) return "large-lost";
    return delayMs - fastestMs >= SLOW_ACK_MS ? "slow" : undefined;
  };
  const found = paths.map(symptomOf);
  // If this machine blocks all inbound UDP, every path has the same problem, yet the symptoms
  // differ. A member that can resend its ack over TCP shows `inward-lost`, and any other member
  // shows `lost`. Report them all as `inward-lost`.
  const isInboundBlocked =
    found.includes("inward-lost") && paths.every(({ udp }) => udp !== "works");
  const symptoms = found.map((symptom) =>
    isInboundBlocked && symptom === "lost" ? "inward-lost" : symptom,
  );
  return SYMPTOMS.filter((symptom) => symptoms.includes(symptom)).map(
    (symptom) => [symptom, paths.filter((_, index) => symptoms[index] === symptom)] as const,
  );
}
