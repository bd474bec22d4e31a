/** Routes for Prometheus. */
import { readPort } from "@x/services/internal";
import * as z from "zod";
import { listForMonitoring, readyList, requireKnown } from "../../agent/list-state-policy.ts";
import { formatMetrics, METRICS_TYPE } from "../../metrics/prometheus-exposition.ts";
import { NODE_EXPORTER_PORT, prometheusTargets } from "../../metrics/prometheus-targets.ts";
import { jsonHeaders, textResponse } from "../request-response.ts";
import { type Route, route } from "../route.ts";
import { tagSchema, texts } from "../schemas.ts";
import { agentState, withFallback } from "./agent-state.ts";
import { serialiseArray } from "./json-array.ts";

const portText = z.string().transform((text, context) => {
  const port = readPort(text);
  if (port !== undefined) return port;
  context.addIssue({ code: "custom", message: "The port must be an integer from 1 to 65535" });
  return z.NEVER;
});

const targetsRoute = route({
  method: "get",
  path: "/v1/prometheus-targets",
  needs: "read",
  summary: "List alive members, or the instances of a service, as targets for Prometheus' http_sd",
  query: z.strictObject({
    service: z
      .string()
      .min(1)
      .optional()
      .describe("List the instances of this service, whatever their state"),
    port: portText
      .optional()
      .describe(
        `Port of the exporter. Without port-tag, it defaults to the service's port, or else ${NODE_EXPORTER_PORT}`,
      ),
    "port-tag": z.string().default("").describe("Tag that contains the port"),
    tag: z.array(tagSchema).default([]).describe("KEY=RE; may be repeated"),
  }),
  replies: {
    200: {
      description: "One group for each member or instance",
      schema: z.array(z.object({ targets: z.array(z.string()), labels: texts })),
    },
    503: { description: "The result would be empty, and the list state is unknown" },
  },
  async handle({ agent, query: { service, port, tag, "port-tag": portTag } }) {
    const choice = { service, port, portTag, tags: tag };
    const list = await readyList(agent);
    const body = await serialiseArray(() => {
      const targets = prometheusTargets(list.catalogue, choice);
      if (targets.length === 0) requireKnown(list, agent);
      return targets;
    });
    return { status: 200, headers: jsonHeaders, body };
  },
});

const metricsRoute = route({
  method: "get",
  path: "/metrics",
  needs: "read",
  summary: "Metrics of the agent and its cluster, for Prometheus",
  replies: { 200: { description: "Prometheus text format", type: "text/plain" } },
  async handle({ agent, waitForTimeSlice, certificateExpiryMs }) {
    const catalogue = (await withFallback(listForMonitoring(agent), undefined))?.catalogue;
    const { link, stats, missing } = await agentState(agent);
    await waitForTimeSlice();
    const snapshot = agent.metrics();
    const text = formatMetrics({ link, stats, catalogue, missingCount: missing.length, snapshot });
    return textResponse(text + certificateGauge(certificateExpiryMs), METRICS_TYPE);
  },
});

/**
 * Formats the gauge for the time until the TLS certificate expires. It is separate from the agent's
 * metrics, because the certificate belongs to the HTTP server.
 */
function certificateGauge(endMs: number | undefined): string {
  if (endMs === undefined) return "";
  const name = "serf_http_certificate_remaining_seconds";
  const help =
    "Seconds until this listener's TLS certificate expires; negative once it has expired";
  const seconds = Math.floor((endMs - Date.now()) / 1_000);
  return `# HELP ${name} ${help}\n# TYPE ${name} gauge\n${name} ${seconds}\n`;
}

export const metricsRoutes: readonly Route[] = [targetsRoute, metricsRoute];
