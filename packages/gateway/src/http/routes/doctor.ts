/** The route of `serf doctor`. */
import type { Diagnosis, Finding } from "@x/agent/doctor";
import * as z from "zod";
import type { GatewayAgent } from "../../agent/gateway-agent.ts";
import { jsonAnswer } from "../exchange.ts";
import { type Route, route } from "../route.ts";

const findingSchema = z.object({
  kind: z.string(),
  member: z.string().describe("The member that has the problem"),
  service: z.string().optional().describe("The service that has it, if any"),
  problem: z.string(),
  evidence: z.string().describe("The observation that shows the problem"),
  quotesLog: z.literal(true).optional().describe("A token that only reads gets no such evidence"),
  fix: z.string().describe("The command that solves the problem"),
});

const diagnosisSchema = z.object({
  members: z.int(),
  services: z.array(z.object({ name: z.string(), usable: z.int(), total: z.int() })),
  findings: z.array(findingSchema),
  unchecked: z.array(z.string()).describe("The checks that could not be made"),
});

const running = new WeakMap<GatewayAgent, Promise<Diagnosis>>();

/** Clients that ask at the same time share one examination. */
function diagnoseOnce(agent: GatewayAgent): Promise<Diagnosis> {
  const known = running.get(agent);
  if (known !== undefined) return known;
  const examination = agent.diagnose().finally(() => running.delete(agent));
  running.set(agent, examination);
  return examination;
}

function withoutLog(finding: Finding): Finding {
  if (finding.quotesLog !== true) return finding;
  return { ...finding, evidence: "A line of the agent's log, which this token may not read" };
}

export const doctorRoutes: readonly Route[] = [
  route({
    method: "get",
    path: "/v1/doctor",
    summary: "Find problems of the cluster; this takes some seconds",
    replies: {
      200: {
        description: "As serf doctor -format=json",
        schema: diagnosisSchema,
      },
    },
    async answer({ agent, rights }) {
      const { memberCount, services = [], findings, unchecked = [] } = await diagnoseOnce(agent);
      const shown = rights.logs ? findings : findings.map(withoutLog);
      return jsonAnswer({ members: memberCount, services, findings: shown, unchecked });
    },
  }),
];
