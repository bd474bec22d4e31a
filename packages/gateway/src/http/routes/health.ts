/** Routes that say whether the gateway works, and whether its list of members can be trusted. */
import * as z from "zod";
import { LocalAgent } from "../../agent/local-agent.ts";
import { jsonAnswer, textAnswer } from "../exchange.ts";
import { HttpProblem } from "../problem.ts";
import { publicFault } from "../reader-view.ts";
import { type Route, route } from "../route.ts";
import { agentState } from "./agent-state.ts";

const statusSchema = z.object({
  name: z.string().describe("The agent's own member; empty if the agent was never reached"),
  agent: z.object({
    answers: z.boolean(),
    fault: z.string().describe("Why it does not answer; empty if it does"),
    isInside: z.boolean().describe("Whether the gateway runs in the agent's process"),
  }),
  ready: z.boolean().describe("Whether the list of members can be trusted, as in /readyz"),
  reason: z.string().describe("Why it cannot; empty if it can"),
  doubt: z.string().describe("Set if the agent is ready only because it has waited long enough"),
  missing: z
    .array(z.object({ name: z.string(), addr: z.string() }))
    .describe("Members that the agent knew before its start, and has not heard of since"),
  may: z
    .object({ change: z.boolean(), keys: z.boolean(), logs: z.boolean() })
    .describe("What this client may do besides reading"),
});

const statusRoute = route({
  method: "get",
  path: "/v1/status",
  summary: "Whether the agent answers and is ready, who is missing, and what this client may do",
  replies: { 200: { description: "Also while the agent is away", schema: statusSchema } },
  async answer({ agent, rights }) {
    const { link, stats, missing } = await agentState(agent);
    return jsonAnswer({
      name: stats["agent"]?.["name"] ?? "",
      agent: {
        answers: link.isAnswering,
        fault: link.isAnswering ? "" : link.fault,
        isInside: agent instanceof LocalAgent,
      },
      ready: link.isReady,
      reason: link.fault,
      doubt: link.doubt,
      missing: missing.map(({ name, address }) => ({ name, addr: address })),
      may: { change: rights.change, keys: rights.keys, logs: rights.logs },
    });
  },
});

const healthRoute = route({
  method: "get",
  path: "/healthz",
  summary: "Check whether the process answers",
  isOpen: true,
  replies: { 200: { description: "The process answers", type: "text/plain" } },
  answer: () => Promise.resolve(textAnswer("ok\n")),
});

const readyRoute = route({
  method: "get",
  path: "/readyz",
  summary: "Check whether the list of members can be trusted",
  isOpen: true,
  replies: {
    200: { description: "The agent is ready", type: "text/plain" },
    503: { description: "The agent does not answer, or has not found its cluster yet" },
  },
  async answer({ agent: { link } }) {
    if (!link.isReady) throw new HttpProblem(503, `Not ready: ${publicFault(link)}`);
    return textAnswer("ready\n");
  },
});

export const healthRoutes: readonly Route[] = [statusRoute, healthRoute, readyRoute];
