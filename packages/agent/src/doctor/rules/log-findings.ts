/**
 * Finds problems that only the agent's log shows. The patterns match the reference's sentences, which
 * our agent uses too. `log-lines.ts` says why each must match a whole line.
 */
import { type Examination, isLiving } from "../facts/examination.ts";
import type { Finding } from "./finding.ts";
import { ENDPOINT, type LogLine, RECENT_SECONDS, UNDECRYPTED } from "../facts/log-lines.ts";
import { giveKey, remedy, restartWith } from "./remedies.ts";
import { at, quoted, shown } from "../facts/wording.ts";

/** The last line that a rule has matched about one subject. */
interface Sighting {
  /** The groups of the pattern. The first is the subject. */
  readonly groups: readonly string[];
  /** The lines after it. */
  readonly later: readonly LogLine[];
}

interface LogRule {
  /** What follows the level, to the end of the line. */
  readonly pattern: string;
  /** How old a line may be. */
  readonly withinSeconds: number;
  /** @returns `undefined` if the problem is over, or has another finding. */
  readonly finding: (
    sighting: Sighting,
    examination: Examination,
  ) => Omit<Finding, "evidence"> | undefined;
}

/** Three attempts of `retry_join` with its usual interval. */
const RETRY_SECONDS = 90;
/** A merge happens once. After this time it is taken to be wanted. */
const MERGE_SECONDS = 600;
/** Anybody who reaches the port can cause such lines. */
const SUBJECT_LIMIT = 5;
const PROTOCOL_FIX = remedy(
  "serf version",
  "there: run a version that speaks a common protocol, or set -protocol",
);

const RULES: readonly LogRule[] = [
  {
    pattern: String.raw`memberlist: Conflicting address for (.+)\. Mine: (\S+) Theirs: (\S+)(?: Old state: \d)?`,
    withinSeconds: RECENT_SECONDS,
    finding({ groups: [name = "", mine = "", theirs = ""] }, { members, paths, self }) {
      // The newcomer has been accepted, under this name or another one.
      if (members.some((member) => isLiving(member) && at(member) === theirs)) return undefined;
      // A member that has come back at a new address is accepted when its old one has failed.
      if (paths.some(({ member, udp }) => member.name === name && udp !== "works"))
        return undefined;
      // Each of the two takes the other for the newcomer.
      const place = name === self.name ? `here or on ${shown(theirs)}` : `on ${shown(theirs)}`;
      return {
        kind: "duplicate-name",
        member: name,
        problem: `Two members are called ${shown(name)}: one at ${shown(mine)}, one at ${shown(theirs)}.`,
        fix: remedy(restartWith(`-node=${name}-2`), `${place}: names must be unique`),
      };
    },
  },
  {
    pattern: UNDECRYPTED,
    withinSeconds: RETRY_SECONDS,
    finding: (sighting, examination) =>
      aboutStranger(sighting, examination, (who) => ({
        kind: "other-key",
        member: who,
        problem: `Another encryption key keeps ${who} out of this cluster.`,
        fix: giveKey(sighting.groups[0] ?? "", examination),
      })),
  },
  {
    pattern: `memberlist: (?:discarding \\w+ with unacceptable label .*|(?:failed to receive: )?the label is not that of this cluster) from=${ENDPOINT}`,
    withinSeconds: RETRY_SECONDS,
    finding: (sighting, examination) =>
      aboutStranger(sighting, examination, (who) => ({
        kind: "other-label",
        member: who,
        problem: `Another label keeps ${who} out of this cluster.`,
        fix: remedy(
          restartWith("-label=LABEL"),
          `on ${sighting.groups[0]}, with the label that 'serf config' shows here; if it belongs to another cluster, take this address out of its settings`,
        ),
      })),
  },
  {
    pattern: String.raw`memberlist: Protocol versions of (.+) from \S+ do not fit: .*`,
    withinSeconds: RECENT_SECONDS,
    finding: protocolFinding,
  },
  {
    pattern: String.raw`memberlist: (?:Failed push/pull merge|Push/Pull with \S+ failed): Node '(.+)' (?:delegate )?protocol version \(\d+\) is incompatible: .*`,
    withinSeconds: RECENT_SECONDS,
    finding: protocolFinding,
  },
  {
    pattern: String.raw`serf: Two clusters have become one: (.+) joined the (\d+) members here`,
    withinSeconds: MERGE_SECONDS,
    finding: ({ groups: [names = "", count] }) => ({
      kind: "merged",
      member: names,
      problem: `Two clusters have become one: ${quoted(names)} joined the ${count} members that were here.`,
      fix: remedy(
        restartWith("-label=LABEL"),
        "on all members of one of them, without addresses of the other, if that was a mistake; otherwise this finding ends by itself",
      ),
    }),
  },
];

/** @returns one finding for each rule and subject. */
export function logFindings(examination: Examination): readonly Finding[] {
  const { log } = examination;
  return RULES.flatMap(({ pattern, withinSeconds, finding }) => {
    const whole = new RegExp(String.raw`^\[(?:WARN|ERR|ERROR)\] ${pattern}$`);
    const last = new Map<string, readonly [index: number, groups: readonly string[]]>();
    for (const [index, { ageSeconds, text }] of log.entries()) {
      const groups = ageSeconds <= withinSeconds ? whole.exec(text)?.slice(1) : undefined;
      if (groups !== undefined) last.set(groups[0] ?? "", [index, groups]);
    }
    return [...last.values()].slice(-SUBJECT_LIMIT).flatMap(([index, groups]): Finding[] => {
      const found = finding({ groups, later: log.slice(index + 1) }, examination);
      const { ageSeconds = 0, text = "" } = log[index] ?? {};
      const evidence = `${ageSeconds} s ago, the agent's log said ${quoted(text)}.`;
      return found === undefined ? [] : [{ ...found, evidence, quotesLog: true }];
    });
  });
}

function protocolFinding({ groups: [name = ""] }: Sighting): Omit<Finding, "evidence"> {
  const problem = `${shown(name)} and this cluster have no common protocol version.`;
  return { kind: "other-protocol", member: name, problem, fix: PROTOCOL_FIX };
}

/** Connections come from random ports, so an agent that is no member is known by its IP address only. */
function aboutStranger(
  { groups: [address = ""], later }: Sighting,
  { paths }: Examination,
  finding: (who: string) => Omit<Finding, "evidence">,
): Omit<Finding, "evidence"> | undefined {
  const hasJoined = later.some(
    ({ text }) => text.startsWith("[INFO] serf: EventMemberJoin: ") && text.endsWith(` ${address}`),
  );
  const hasOwnFinding = paths.some(
    ({ member, refusal }) =>
      member.address === address && member.status !== "left" && refusal !== undefined,
  );
  return hasJoined || hasOwnFinding ? undefined : finding(`an agent at ${address}`);
}
