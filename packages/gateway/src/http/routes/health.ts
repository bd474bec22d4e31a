/** Routes that say whether the gateway works, and what its list is worth. */
import * as z from "zod";
import { LocalAgent } from "../../agent/local-agent.ts";
import { jsonAnswer, textAnswer } from "../exchange.ts";
import { HttpProblem } from "../problem.ts";
import { publicFault } from "../reader-view.ts";
import { type Route, route } from "../route.ts";
import { agentState, unlessAway } from "./agent-state.ts";

const statusSchema = z.object({
  name: z.string().describe("The agent's own member; empty if the agent was never reached"),
  agent: z.object({
    answers: z.boolean(),
    fault: z.string().describe("Why it does not answer; empty if it does"),
    isInside: z.boolean().describe("Whether the gateway runs in the agent's process"),
  }),
  ready: z.boolean().describe("Whether the wait for a complete list is over, as in /readyz"),
  reason: z.string().describe("Why it is not; empty if it is"),
  doubt: z.string().describe("Set if the agent is ready only because it has waited long enough"),
  list: z.object({
    state: z.enum(["complete", "remembered", "unknown"]),
    reason: z.string().describe("Why the list of services is not complete, and how to end that"),
  }),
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
  needs: "read",
  summary:
    "Whether the agent answers and is ready, the state of its list, who is missing, and what this client may do",
  replies: { 200: { description: "Also while the agent is away", schema: statusSchema } },
  async answer({ agent, rights }) {
    const list = await unlessAway(agent.serviceList(), undefined);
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
      list: { state: list?.state ?? "unknown", reason: link.incomplete },
      missing: missing.map(({ name, address }) => ({ name, addr: address })),
      may: { change: rights.change, keys: rights.keys, logs: rights.logs },
    });
  },
});

const healthRoute = route({
  method: "get",
  path: "/healthz",
  needs: "nothing",
  summary: "Check whether the process answers",
  replies: { 200: { description: "The process answers", type: "text/plain" } },
  answer: () => Promise.resolve(textAnswer("ok\n")),
});

const readyRoute = route({
  method: "get",
  path: "/readyz",
  needs: "nothing",
  summary: "Check whether the wait for a complete list is over",
  replies: {
    200: {
      description: "The gateway is ready. /v1/status has the state of its list",
      type: "text/plain",
    },
    503: { description: "The agent does not answer, or still waits for its cluster" },
  },
  async answer({ agent: { link } }) {
    if (!link.isReady) throw new HttpProblem(503, `Not ready: ${publicFault(link)}`);
    return textAnswer("ready\n");
  },
});

export const healthRoutes: readonly Route[] = [statusRoute, healthRoute, readyRoute];
