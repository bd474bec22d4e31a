/** Findings about services on alive members. A member that is down has its own finding. */
import { isDrained, servicesOf } from "@x/serf/services";
import type { Examination } from "../facts/examination.ts";
import type { Finding } from "./finding.ts";
import { type AgentCommand, agentCommand, remedy } from "./remedies.ts";
import { quoted, shown, someNames } from "../facts/wording.ts";

/** Other members decide how many services there are. */
const FINDING_LIMIT = 32;
/** How a check says that it fails on purpose, as that for a primary does on each replica. */
const STANDBY = /^standby\b/i;

/**
 * One finding for the instances of a service that have the same state and the same output. Those that
 * are drained or on standby count only if no instance is usable.
 */
export function serviceFindings(
  { instances, members, self }: Examination,
  serf: AgentCommand,
): readonly Finding[] {
  const unusable = new Set(
    servicesOf(members)
      .filter(({ usableCount }) => usableCount === 0)
      .map(({ name }) => name),
  );
  const groups = new Map<string, Examination["instances"][number][]>();
  for (const instance of instances) {
    const { service, state, output } = instance;
    const isOnPurpose = state === "draining" || STANDBY.test(output ?? "");
    if (state === "passing" || (isOnPurpose && !unusable.has(service))) continue;
    const key = JSON.stringify([state, service, output]);
    groups.set(key, [...(groups.get(key) ?? []), instance]);
  }
  // `critical`, then `draining`, then `warning`.
  const sorted = [...groups].sort(([left], [right]) => (left < right ? -1 : 1));
  return sorted.slice(0, FINDING_LIMIT).flatMap(([, group]): Finding[] => {
    const [first] = group;
    if (first === undefined) return [];
    const { drainReason = "", output, service, state } = first;
    const names = group.map(({ member }) => member.name);
    const where = someNames(names);
    const about = { kind: "not-responding", member: names.join(", "), service } as const;
    const none = unusable.has(service) ? ", and no instance is usable" : "";
    if (state === "draining") {
      const flags = ["-off", ...(isDrained(first.member) ? [] : [`-service=${service}`])];
      const fix = names.includes(self.name)
        ? remedy(serf("drain", flags), "here")
        : remedy(agentCommand()("drain", flags), `on ${where}`);
      const problem = `The service ${shown(service)} is drained on ${where}${none}.`;
      const evidence = `The reason for the drain is ${quoted(drainReason)}.`;
      return [{ ...about, problem, evidence, fix }];
    }
    const help = STANDBY.test(output ?? "")
      ? "make one of its instances the active one"
      : `repair or start the service on ${where}`;
    return [
      {
        ...about,
        problem: `The service ${shown(service)} is ${state} on ${where}${none}.`,
        evidence:
          output === undefined
            ? "Its check does not pass, and its output did not come."
            : `Its check says ${quoted(output)}.`,
        fix: remedy(serf("services", [], service), `here, shows when it passes again; ${help}`),
      },
    ];
  });
}
