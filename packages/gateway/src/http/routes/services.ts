/** Routes for services. */
import {
  INSTANCE_STATES,
  type InstanceJson,
  LAST_RESORTS,
  serviceJson,
  type ServiceJson,
} from "@x/services";
import * as z from "zod";
import { instanceDetails } from "../../agent/instance-details-cache.ts";
import { asServed } from "../../agent/last-resort-view.ts";
import { currentList, readyList, requireKnown } from "../../agent/list-state-policy.ts";
import { jsonResponse, jsonHeaders } from "../request-response.ts";
import { HttpProblem } from "../problem-details.ts";
import { type Route, route } from "../route.ts";
import { texts } from "../schemas.ts";
import { serialiseServices } from "./services-json-cache.ts";

const time = z.string().optional();

const instanceSchema = z.object({
  name: z.string().describe("The member's name"),
  id: z.string().describe("The instance id, unique within its member"),
  ip: z
    .string()
    .describe("The instance's IP address or host name; defaults to the member's address"),
  port: z.int().nullable().describe("null for an instance without a port"),
  address: z.string().describe("IP:PORT, IPv6 in brackets"),
  state: z.enum(INSTANCE_STATES),
  withheld: z
    .enum(["held", "standby"])
    .optional()
    .describe(
      "Set if the instance is critical because it is held by flap damping or is on standby",
    ),
  serving: z.boolean().describe("Whether the instance gets traffic, including as a last resort"),
  doubt: z
    .string()
    .optional()
    .describe("Why the instance gets traffic only if no other instance is usable"),
  weight: z.int(),
  service_tags: z.array(z.string()),
  meta: texts,
  tags: texts.describe("The member's tags"),
  reason: z.string().optional().describe("The reason for the drain"),
  output: z.string().optional().describe("The health check's output, if the check is not passing"),
  since: time.describe("When the health check stopped passing. All times are in RFC 3339 format"),
  held_until: time,
  drain: z.object({ since: time, until: time, account: z.string().optional() }).optional(),
} satisfies Record<keyof InstanceJson, z.ZodType>);

const serviceSchema = z.object({
  name: z.string(),
  usable: z.int().describe("How many instances are passing or warning"),
  total: z.int(),
  last_resort: z
    .enum(LAST_RESORTS)
    .optional()
    .describe("The fallback that gets traffic while no instance is usable"),
  instances: z.array(instanceSchema),
} satisfies Record<keyof ServiceJson, z.ZodType>);

const servicesRoute = route({
  method: "get",
  path: "/v1/services",
  needs: "read",
  summary: "List all services with their instances",
  replies: {
    200: {
      description: "Same as serf services -format=json",
      schema: z.object({ services: z.array(serviceSchema) }),
    },
    503: { description: "The result would be empty, and the list state is unknown" },
  },
  async handle({ agent }) {
    const list = await currentList(agent);
    if (list.catalogue.services().length === 0) requireKnown(list, agent);
    const body = await serialiseServices(list.catalogue.services());
    return { status: 200, headers: jsonHeaders, body };
  },
});

const serviceRoute = route({
  method: "get",
  path: "/v1/services/{name}",
  needs: "read",
  summary: "Get one service, including the output of health checks that are not passing",
  query: z.strictObject({
    usable: z
      .stringbool()
      .default(false)
      .describe("If true, return only usable instances and omit check output"),
  }),
  replies: {
    200: { description: "Same as serf services -format=json NAME", schema: serviceSchema },
    404: { description: "No member offers the service" },
    503: { description: "The result would be empty, and the list state is unknown" },
  },
  async handle({ agent, waitForTimeSlice, params: { name: serviceName = "" }, query }) {
    const list = await (query.usable ? readyList(agent) : currentList(agent));
    const { catalogue } = list;
    const service = catalogue.service(serviceName);
    if (service === undefined || (query.usable && service.usableCount === 0))
      requireKnown(list, agent);
    if (service === undefined) {
      const text = `There is no service ${JSON.stringify(serviceName)}: GET /v1/services lists them`;
      throw new HttpProblem(404, text);
    }
    const details = query.usable ? undefined : await instanceDetails(agent, service.instances);
    await waitForTimeSlice();
    if (!query.usable) return jsonResponse(serviceJson(service, details));
    // `?usable` normally excludes last-resort instances. There is one exception: if every other
    // member is gone or suspected, this agent may be partitioned. The instances on failed members
    // may then still be running, so they are returned.
    const { lastResort, serving, instances: all } = service;
    const areUsable = !lastResort || (lastResort === "failed-member" && catalogue.isAlone);
    const instances = areUsable ? serving.map(asServed) : [];
    const usable = { ...service, instances, serving: instances, usableCount: instances.length };
    return jsonResponse({ ...serviceJson(usable), total: all.length });
  },
});

export const serviceRoutes: readonly Route[] = [servicesRoute, serviceRoute];
