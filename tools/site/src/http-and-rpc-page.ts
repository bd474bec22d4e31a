/** Generates `docs/reference/http.md` from the HTTP route and RPC command definitions. */
import { commands as rpcCommands } from "../../../packages/agent/src/rpc/commands/command.ts";
import { apiRoutes } from "../../../packages/gateway/src/http/server/http-app.ts";
import { openApiDocument } from "../../../packages/gateway/src/http/server/openapi.ts";
import { markdownTable } from "./markdown-table.ts";

/** The subset of JSON Schema that the page displays. */
interface Schema {
  readonly type?: string;
  readonly description?: string;
  readonly default?: unknown;
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly Schema[];
  readonly items?: Schema;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
}

interface Operation {
  readonly summary: string;
  readonly parameters?: readonly {
    readonly name: string;
    readonly in: string;
    readonly required: boolean;
    readonly description?: string;
    readonly schema: Schema;
  }[];
  readonly requestBody?: { readonly content: { "application/json": { readonly schema: Schema } } };
  readonly responses: Readonly<Record<string, { readonly description?: string }>>;
}

/** Display names for the RPC codec's types. */
const typeNames: Readonly<Record<string, string>> = {
  text: "string",
  texts: "array of strings",
  textMap: "map of strings",
  groups: "map of maps of strings",
  payload: "bytes or nil",
  members: "array of members",
  json: "`Json` string",
  keys: "messages, keys and counts",
};

export function callsPage(): string {
  const { paths } = openApiDocument(apiRoutes, { needsToken: false }) as {
    readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
  };
  const calls = Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).flatMap(([method, operation]) =>
      httpCall(`${method.toUpperCase()} ${path}`, operation),
    ),
  );
  const commands = Object.entries(rpcCommands).map(([name, { request, optional, response }]) => [
    `\`${name}\``,
    fieldList(request) + (optional ? `; optionally ${fieldList(optional)}` : ""),
    fieldList(response),
  ]);
  return [
    "# HTTP and RPC API reference",
    "",
    "<!-- Generated from the source by `npx vitest run tools/site -u`. -->",
    "",
    "This page lists every endpoint of the [HTTP API](http.md) and every command of the [RPC protocol](rpc.md). Use HTTP from any language, or RPC with a client library written for HashiCorp Serf.",
    "",
    "## HTTP",
    "",
    "`GET /openapi.json` returns an OpenAPI description of these endpoints. Error responses have the type `application/problem+json`, and their `detail` field explains how to fix the problem.",
    "",
    ...calls,
    "## RPC",
    "",
    "Each request and response consists of a header followed by the body shown here. The [RPC specification](../internals/protocol/rpc.md) describes the fields and the streamed records.",
    "",
    ...markdownTable(["Command", "Request", "Response"], commands),
    "",
  ].join("\n");
}

function httpCall(title: string, operation: Operation): readonly string[] {
  const body = operation.requestBody?.content["application/json"].schema;
  const { parameters = [] } = operation;
  const fields = body?.properties ?? {};
  const inputs = [
    ...parameters.map(({ name, in: location, required, description, schema }) =>
      inputRow(name, name in fields ? `${location} or body` : location, required, {
        ...schema,
        ...(description !== undefined && { description }),
      }),
    ),
    ...Object.entries(fields)
      .filter(([name]) => !parameters.some((each) => each.name === name))
      .map(([name, schema]) =>
        inputRow(name, "body", body?.required?.includes(name) === true, schema),
      ),
  ];
  const responses = Object.entries(operation.responses)
    .filter(([status]) => status !== "default")
    .map(([status, { description = "" }]) => `- **${status}** ${description}`);
  return [
    `### ${title}`,
    "",
    `${operation.summary}.`,
    "",
    ...(inputs.length === 0
      ? []
      : [
          ...markdownTable(["Parameter", "Location", "Type", "Default", "Description"], inputs),
          "",
        ]),
    ...responses,
    "",
  ];
}

function inputRow(
  name: string,
  location: string,
  isRequired: boolean,
  schema: Schema,
): readonly string[] {
  const { default: defaultValue, description = "" } = schema;
  const isShown =
    defaultValue !== undefined && defaultValue !== "" && JSON.stringify(defaultValue) !== "[]";
  return [
    `\`${name}\``,
    location,
    valueName(schema),
    isRequired ? "required" : isShown ? `\`${JSON.stringify(defaultValue)}\`` : "",
    description,
  ];
}

function valueName({ type, enum: enumValues, anyOf, items }: Schema): string {
  if (enumValues !== undefined) return enumValues.map((word) => `\`${String(word)}\``).join(", ");
  if (anyOf !== undefined) return anyOf.map(valueName).join(" or ");
  if (type === "array") return `array of ${valueName(items ?? {})}s`;
  return type ?? "";
}

function fieldList(body: string | Readonly<Record<string, string>> | null): string {
  if (body === null) return "";
  if (typeof body === "string") return typeNames[body] ?? body;
  return Object.entries(body)
    .map(([name, type]) => `\`${name}\` ${typeNames[type] ?? type}`)
    .join(", ");
}
