/** Routes for members and their coordinates. */
import { jsonText } from "@x/agent/formats";
import { memberJson } from "@x/agent/rpc-client";
import { estimatedRttSeconds } from "@x/vivaldi";
import * as z from "zod";
import type { ClusterMember, ClusterAgent } from "../../agent/cluster-agent.ts";
import { filterMembers } from "../../agent/member-filter.ts";
import { type HttpResponse, jsonHeaders, jsonResponse } from "../request-response.ts";
import { HttpProblem } from "../problem-details.ts";
import { type Route, route } from "../route.ts";
import { memberSchema, tagSchema } from "../schemas.ts";

/** The maximum number of concurrent coordinate requests to the agent. */
const COORDINATE_CALLS = 256;

const expression = z
  .string()
  .default("")
  .describe("RE2 expression, anchored with `^` and `$`. Put alternatives in parentheses: `(a|b)`");

const membersRoute = route({
  method: "get",
  path: "/v1/members",
  needs: "read",
  summary: "List all members, or those that match all filters",
  query: z.strictObject({
    name: expression,
    status: expression,
    tag: z.array(tagSchema).default([]).describe("KEY=RE; may be repeated"),
  }),
  replies: {
    200: {
      description: "Same as serf members -format=json",
      schema: z.object({ members: z.array(memberSchema).nullable() }),
    },
  },
  async handle({ agent, waitForTimeSlice, query: { name, status, tag } }) {
    const filter = { name, status, tags: tag };
    const all = await agent.members();
    await waitForTimeSlice();
    const members = filterMembers(all, filter);
    return jsonResponse({ members: members.length === 0 ? null : members.map(memberJson) });
  },
});

const memberRoute = route({
  method: "get",
  path: "/v1/members/{name}",
  needs: "read",
  summary: "Get one member",
  replies: {
    200: { description: "The member", schema: memberSchema },
    404: { description: "The member does not exist" },
  },
  async handle({ agent, params: { name = "" } }) {
    const member = memberNamed(await agent.members(), name);
    if (member === undefined) {
      throw new HttpProblem(
        404,
        `There is no member ${JSON.stringify(name)}: GET /v1/members lists them`,
      );
    }
    return { status: 200, headers: jsonHeaders, body: cachedMemberJson(member) };
  },
});

const memberJsonCache = new WeakMap<ClusterMember, string>();

/**
 * Returns a member's JSON. It is cached by object identity, which is safe because member objects
 * are immutable.
 */
function cachedMemberJson(member: ClusterMember): string {
  const known = memberJsonCache.get(member);
  if (known !== undefined) return known;
  const text = `${jsonText(memberJson(member))}\n`;
  memberJsonCache.set(member, text);
  return text;
}

const byName = new WeakMap<readonly ClusterMember[], ReadonlyMap<string, ClusterMember>>();

/** Finds a member through an index that is cached for as long as the array is unchanged. */
function memberNamed(members: readonly ClusterMember[], name: string): ClusterMember | undefined {
  const buildIndex = () => new Map(members.map((member) => [member.name, member]));
  return byName.getOrInsertComputed(members, buildIndex).get(name);
}

const rttRoute = route({
  method: "get",
  path: "/v1/rtt",
  needs: "read",
  summary: "Estimated round-trip time between two members",
  query: z.strictObject({
    from: z.string(),
    to: z.string().optional().describe("Default: the agent's own member"),
  }),
  replies: {
    200: { description: "The estimate", schema: z.object({ seconds: z.number() }) },
    404: { description: "One of the members has no coordinate; the error says which" },
  },
  async handle({ agent, query }) {
    const to = query.to ?? (await agent.stats())["agent"]?.["name"] ?? "";
    const [source, target] = [await agent.coordinate(query.from), await agent.coordinate(to)];
    const missing = source === undefined ? query.from : to;
    if (source === undefined || target === undefined) {
      throw new HttpProblem(404, `There is no coordinate for member ${JSON.stringify(missing)}`);
    }
    return jsonResponse({ seconds: estimatedRttSeconds(source, target) });
  },
});

const coordinateSchema = z.object({
  name: z.string(),
  vector: z.array(z.number()).describe("Seconds"),
  error: z.number(),
  adjustment: z.number().describe("Seconds"),
  height: z.number().describe("Seconds"),
});

const coordinatesRoute = route({
  method: "get",
  path: "/v1/coordinates",
  needs: "read",
  summary: "Network coordinates of all members that have one",
  replies: {
    200: {
      description: "The coordinates by member name",
      schema: z.object({ coordinates: z.array(coordinateSchema) }),
    },
  },
  handle({ agent }) {
    const response =
      pendingCoordinates.get(agent) ??
      allCoordinates(agent)
        .then((coordinates) => jsonResponse({ coordinates }))
        .finally(() => pendingCoordinates.delete(agent));
    pendingCoordinates.set(agent, response);
    return response;
  },
});

/**
 * The response to `GET /v1/coordinates` that is being built for each agent. Concurrent requests
 * share it, because a remote agent needs one RPC call per member.
 */
const pendingCoordinates = new WeakMap<ClusterAgent, Promise<HttpResponse>>();

async function allCoordinates(agent: ClusterAgent): Promise<readonly unknown[]> {
  const names = (await agent.members()).map(({ name }) => name);
  const coordinates: unknown[] = [];
  for (let index = 0; index < names.length; index += COORDINATE_CALLS) {
    const batch = names.slice(index, index + COORDINATE_CALLS).map(async (name) => {
      const coordinate = await agent.coordinate(name);
      if (coordinate === undefined) return [];
      const { vector, error, adjustment, height } = coordinate;
      return [{ name, vector: [...vector], error, adjustment, height }];
    });
    coordinates.push(...(await Promise.all(batch)).flat());
  }
  return coordinates;
}

export const memberRoutes: readonly Route[] = [
  membersRoute,
  memberRoute,
  rttRoute,
  coordinatesRoute,
];
