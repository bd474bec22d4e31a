/** Routes for liveness, readiness and status. */
import * as z from "zod";
import { LocalAgent } from "../../agent/local-agent.ts";
import { jsonResponse, textResponse } from "../request-response.ts";
import { HttpProblem } from "../problem-details.ts";
import { publicNotReadyReason } from "../redacted-agent.ts";
import { type Route, route } from "../route.ts";
import { agentState, withFallback } from "./agent-state.ts";

const statusSchema = z.object({
  name: z.string().describe("The local member's name; empty if the agent was never reached"),
  agent: z.object({
    answers: z.boolean(),
    fault: z.string().describe("Why the agent is not responding; empty if it responds"),
    isInside: z.boolean().describe("Whether the gateway runs in the agent's process"),
  }),
  ready: z
    .boolean()
    .describe("Whether the agent has finished waiting for a complete service list, as in /readyz"),
  reason: z.string().describe("Why the agent is not ready; empty if it is ready"),
  doubt: z.string().describe("Set if the agent is ready only because ready_timeout expired"),
  list: z.object({
    state: z.enum(["complete", "remembered", "unknown"]),
    reason: z.string().describe("Why the service list is incomplete, and how to fix that"),
  }),
  missing: z
    .array(z.object({ name: z.string(), addr: z.string() }))
    .describe("Members that the agent knew before it restarted and has not seen since"),
  may: z
    .object({ change: z.boolean(), keys: z.boolean(), logs: z.boolean() })
    .describe("This client's permissions, in addition to read access"),
});

const statusRoute = route({
  method: "get",
  path: "/v1/status",
  needs: "read",
  summary:
    "Get the agent's reachability, readiness, list state and missing members, and this client's permissions",
  replies: {
    200: {
      description: "The status, which is returned even while the agent is unreachable",
      schema: statusSchema,
    },
  },
  async handle({ agent, permissions }) {
    const list = await withFallback(agent.serviceList(), undefined);
    const { link, stats, missing } = await agentState(agent);
    return jsonResponse({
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
      may: { change: permissions.change, keys: permissions.keys, logs: permissions.logs },
    });
  },
});

const healthRoute = route({
  method: "get",
  path: "/healthz",
  needs: "nothing",
  summary: "Liveness probe",
  replies: { 200: { description: "The process is running", type: "text/plain" } },
  handle: () => Promise.resolve(textResponse("ok\n")),
});

const readyRoute = route({
  method: "get",
  path: "/readyz",
  needs: "nothing",
  summary: "Readiness probe: whether the agent has finished waiting for a complete service list",
  replies: {
    200: {
      description: "The gateway is ready. /v1/status reports the state of the service list",
      type: "text/plain",
    },
    503: { description: "The agent is not responding, or is still waiting to join its cluster" },
  },
  async handle({ agent: { link } }) {
    if (!link.isReady) throw new HttpProblem(503, `Not ready: ${publicNotReadyReason(link)}`);
    return textResponse("ready\n");
  },
});

export const healthRoutes: readonly Route[] = [statusRoute, healthRoute, readyRoute];
