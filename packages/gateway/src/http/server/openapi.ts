/**
 * Generates the OpenAPI 3.1 document from the route definitions. The server uses the same
 * definitions to route and validate requests.
 */
import * as z from "zod";
import type { Reply, Route } from "../route.ts";

const problemSchema = z.looseObject({
  type: z.string(),
  title: z.string(),
  status: z.int(),
  detail: z.string().describe("What is wrong and what to do"),
  errors: z
    .array(z.object({ field: z.string(), problem: z.string() }))
    .optional()
    .describe("The validation errors, at most 100"),
});

const PROBLEM_TYPE = "application/problem+json";
const PROBLEM_REPLY = { $ref: "#/components/responses/Problem" };

type Json = Readonly<Record<string, unknown>>;

/**
 * Builds the OpenAPI document that describes `routes`.
 *
 * @param needsToken - whether clients must send a token.
 */
export function openApiDocument(
  routes: readonly Route[],
  { needsToken }: { readonly needsToken: boolean },
): Json {
  const paths: Record<string, Record<string, unknown>> = {};
  for (const route of routes) {
    paths[route.path] = { ...paths[route.path], [route.method]: operation(route) };
  }
  return {
    openapi: "3.1.0",
    info: {
      title: "Serf gateway",
      version: "1",
      description:
        "The HTTP API of a Serf agent: membership, services, events, queries, keys and metrics.",
    },
    // Use a relative URL, which stays correct if a proxy changes the host or adds a path prefix.
    servers: [{ url: "." }],
    paths,
    components: {
      schemas: { Problem: schemaJson(problemSchema, "output") },
      responses: {
        Problem: {
          description: "The error",
          content: { [PROBLEM_TYPE]: { schema: { $ref: "#/components/schemas/Problem" } } },
        },
      },
      securitySchemes: { token: { type: "http", scheme: "bearer" } },
    },
    ...(needsToken && { security: [{ token: [] }] }),
  };
}

function operation(route: Route): Json {
  const { summary, body, needs } = route;
  const parameters = [...pathParameters(route.path), ...queryParameters(route.query)];
  const replies = Object.entries(route.replies).map(([status, reply]) => [
    status,
    Number(status) >= 400 ? { ...PROBLEM_REPLY, description: reply.description } : response(reply),
  ]);
  return {
    operationId: operationId(route),
    summary,
    ...(parameters.length > 0 && { parameters }),
    ...(body !== undefined && {
      requestBody: { content: { "application/json": { schema: schemaJson(body, "input") } } },
    }),
    responses: { ...Object.fromEntries(replies), default: PROBLEM_REPLY },
    ...(needs === "nothing" && { security: [] }),
  };
}

/** Derives an operation ID from a route: `GET /v1/members/{name}` becomes `getMembersName`. */
function operationId({ method, path }: Route): string {
  const words = path.replace(/^\/v1\//, "").match(/[a-zA-Z]+/g) ?? [];
  return method + words.map((word) => word.charAt(0).toUpperCase() + word.slice(1)).join("");
}

function response({ description, schema, type = "application/json" }: Reply): Json {
  if (schema === undefined && type === "application/json") return { description };
  const content = schema === undefined ? { type: "string" } : schemaJson(schema, "output");
  return { description, content: { [type]: { schema: content } } };
}

function pathParameters(path: string): readonly Json[] {
  return [...path.matchAll(/\{(\w+)\}/g)].map(([, name]) => {
    return { name, in: "path", required: true, schema: { type: "string" } };
  });
}

function queryParameters(query: z.ZodObject | undefined): readonly Json[] {
  if (query === undefined) return [];
  const { properties = {}, required = [] } = schemaJson(query, "input") as {
    readonly properties?: Readonly<Record<string, Json>>;
    readonly required?: readonly string[];
  };
  return Object.entries(properties).map(([name, { description, ...schema }]) => ({
    name,
    in: "query",
    required: required.includes(name),
    ...(description !== undefined && { description }),
    schema,
  }));
}

/**
 * Converts a Zod schema to JSON Schema. `$schema` is omitted, because an OpenAPI document uses one
 * dialect for all its schemas.
 */
function schemaJson(schema: z.ZodType, io: "input" | "output"): Json {
  const { $schema: _, ...rest } = z.toJSONSchema(schema, { io });
  return rest;
}
