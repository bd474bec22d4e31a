/** Decides what is wrong with the path to one member. Each path has at most one symptom. */
import { type Examination, isLiving, type Path } from "../facts/examination.ts";
import { at } from "../facts/quoting.ts";

/** In the order of the findings: what explains more comes first. */
export const SYMPTOMS = [
  "other-key",
  "other-label",
  /** It runs, but not as a member of this cluster. */
  "apart",
  /** Nothing answers at its address. */
  "gone",
  /** Its machine answers, but no agent runs. */
  "stopped",
  "paused",
  "lost",
  "outward-lost",
  "inward-lost",
  "tcp-lost",
  "large-lost",
  "slow",
] as const;

/** See {@link SYMPTOMS}. */
export type Symptom = (typeof SYMPTOMS)[number];

/**
 * When a member answers this much later than another one, others suspect it. If all answer late,
 * this machine or the network is busy.
 */
const SLOW_ACK_MS = 1_000;

/** @returns the paths by their symptom. Those without one are left out. */
export function symptomsOf(examination: Examination): readonly (readonly [Symptom, Path[]])[] {
  const { joinAttempts, paths } = examination;
  const joinAddresses = new Set(joinAttempts.map(({ address }) => address));
  const delays = paths.flatMap(({ delayMs }) => delayMs ?? []);
  const fastestMs = delays.length > 1 ? Math.min(...delays) : 0;
  const symptomOf = (path: Path): Symptom | undefined => {
    const { delayMs = 0, member, passingBytes, refusal, tcp, udp } = path;
    if (member.status === "left") {
      // Its address may have gone to another cluster. Then it answers under another name.
      const isSame = udp !== "lost" || joinAddresses.has(at(member));
      return tcp === "answers" && refusal === undefined && isSame ? "apart" : undefined;
    }
    if (member.status === "leaving") return undefined;
    // This agent has taken its address, and the cluster has not noticed yet.
    if (at(member) === at(examination.self)) return "gone";
    if (refusal !== undefined) return `other-${refusal}`;
    // What answers through others is not down.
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
  // If no datagram comes in, only our members can show that those from here arrive: they answer over TCP.
  const isDeaf = found.includes("inward-lost") && paths.every(({ udp }) => udp !== "works");
  const symptoms = found.map((symptom) => (isDeaf && symptom === "lost" ? "inward-lost" : symptom));
  return SYMPTOMS.filter((symptom) => symptoms.includes(symptom)).map(
    (symptom) => [symptom, paths.filter((_, index) => symptoms[index] === symptom)] as const,
  );
}
