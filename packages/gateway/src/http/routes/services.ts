/** Routes for services, and for draining the agent's own member. */
import { serviceJson } from "@x/agent/services";
import { endDrain, INSTANCE_STATES, isServiceName, servicesOf, startDrain } from "@x/serf/services";
import * as z from "zod";
import { serviceLists } from "../../agent/service-lists.ts";
import { plainList, trustedList } from "../../agent/trusted-list.ts";
import { jsonAnswer } from "../exchange.ts";
import { HttpProblem } from "../problem.ts";
import { type Route, route } from "../route.ts";
import { texts } from "../schemas.ts";
import { sharedOutputs } from "./shared-outputs.ts";

const instanceSchema = z.object({
  name: z.string().describe("The member"),
  ip: z.string(),
  port: z.int().nullable().describe("null for a tag role without a tag port"),
  address: z.string().describe("IP:PORT, IPv6 in brackets"),
  state: z.enum(INSTANCE_STATES),
  tags: texts,
  reason: z.string().optional().describe("Why it is drained"),
  output: z.string().optional().describe("What its check said, if that does not pass"),
});

const serviceSchema = z.object({
  name: z.string(),
  usable: z.int().describe("How many instances are passing or warning"),
  total: z.int(),
  instances: z.array(instanceSchema),
});

const servicesRoute = route({
  method: "get",
  path: "/v1/services",
  summary: "List all services with their instances",
  replies: {
    200: {
      description: "As serf services -format=json",
      schema: z.object({ services: z.array(serviceSchema) }),
    },
  },
  async answer({ agent }) {
    const services = servicesOf(await agent.members());
    return jsonAnswer({ services: services.map((service) => serviceJson(service)) });
  },
});

const serviceRoute = route({
  method: "get",
  path: "/v1/services/{name}",
  summary: "Get one service, with the output of checks that do not pass",
  query: z.strictObject({
    usable: z
      .stringbool()
      .default(false)
      .describe("true: only the instances that may get traffic, without outputs"),
  }),
  replies: {
    200: { description: "As serf services -format=json NAME", schema: serviceSchema },
    404: { description: "No member offers the service" },
    503: { description: "With usable=true: no list of members could be trusted so far" },
  },
  async answer({ agent, params: { name: asked = "" }, query }) {
    // Who asks for usable instances sends traffic there, and is better off with an old list than
    // with a wrong one.
    const list = query.usable ? await trustedList(agent) : plainList(await agent.members());
    const { instances = [], usable = [] } = serviceLists(list).get(asked.toLowerCase()) ?? {};
    const name = instances[0]?.service;
    if (name === undefined) {
      const text = `There is no service ${JSON.stringify(asked)}: GET /v1/services lists them`;
      throw new HttpProblem(404, text);
    }
    const service = { name, instances, usableCount: usable.length };
    if (!query.usable) return jsonAnswer(serviceJson(service, await sharedOutputs(agent, service)));
    const json = serviceJson({ ...service, instances: usable });
    return jsonAnswer({ ...json, total: instances.length });
  },
});

const whichService = z.strictObject({
  service: z
    .string()
    .refine(isServiceName, "A service has a name of 1 to 63 letters, digits and inner hyphens")
    .optional()
    .describe("Default: the whole member"),
});
const drainSchema = whichService.extend({
  reason: z.string().optional().describe("Shown beside the state"),
});

/** A drain may be described in the query or in the body. @throws {HttpProblem} 400 for both. */
function oneOf<Fields extends object>(query: Fields, body: Fields): Fields {
  const twice = Object.keys(query).find((field) => field in body);
  if (twice === undefined) return { ...query, ...body };
  throw new HttpProblem(400, `Give ${twice} in the query or in the body, not in both`);
}

const drainRoute = route({
  method: "put",
  path: "/v1/drain",
  summary: "Send no new traffic to the agent's own member, or to one of its services",
  query: drainSchema,
  body: drainSchema,
  replies: { 204: { description: "The change was sent to the cluster" } },
  async answer({ agent, query, body }) {
    await agent.updateTags(startDrain(oneOf(query, body)));
    return { status: 204 };
  },
});

const endDrainRoute = route({
  method: "delete",
  path: "/v1/drain",
  summary: "End a drain",
  query: whichService,
  body: whichService,
  replies: { 204: { description: "The change was sent to the cluster" } },
  async answer({ agent, query, body }) {
    await agent.updateTags(endDrain(oneOf(query, body).service));
    return { status: 204 };
  },
});

export const serviceRoutes: readonly Route[] = [
  servicesRoute,
  serviceRoute,
  drainRoute,
  endDrainRoute,
];
