/**
 * `docs/calls.md`: every call of the HTTP API and of the RPC port, read from the definitions that
 * the program itself uses.
 */
import { commands as rpcCommands } from "../../../packages/agent/src/rpc/commands/command.ts";
import { apiRoutes } from "../../../packages/gateway/src/http/server/http-app.ts";
import { openApiDocument } from "../../../packages/gateway/src/http/server/openapi.ts";
import { markdownTable } from "./markdown-table.ts";

/** A JSON schema, as far as the page shows it. */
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

/** Plain words for types whose names do not say enough. */
const typeNames: Readonly<Record<string, string>> = {
  texts: "list of texts",
  textMap: "map of texts",
  groups: "map of maps of texts",
  payload: "bytes or nil",
  members: "list of members",
  json: "`Json` text",
  keys: "messages, keys and counts",
};

/** The whole page. */
export function callsPage(): string {
  const { paths } = openApiDocument(apiRoutes, { needsToken: false }) as {
    readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
  };
  const calls = Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).flatMap(([method, operation]) =>
      httpCall(`${method.toUpperCase()} ${path}`, operation),
    ),
  );
  const commands = Object.entries(rpcCommands).map(([name, { request, response }]) => [
    `\`${name}\``,
    fieldList(request),
    fieldList(response),
  ]);
  return [
    "# Every call over HTTP and RPC",
    "",
    "<!-- Made from the code by `npx vitest run tools/site -u`. -->",
    "",
    "[HTTP](http.md) is for any program, [RPC](rpc.md) for the clients of HashiCorp Serf.",
    "",
    "## HTTP",
    "",
    "`GET /openapi.json` describes the same calls for programs. Errors are `application/problem+json`, and `detail` says what to do.",
    "",
    ...calls,
    "## RPC",
    "",
    "Each request and response has a header, and the body shown here. [The protocol](reference/rpc.md) explains the fields and the records of streams.",
    "",
    ...markdownTable(["command", "request", "response"], commands),
    "",
  ].join("\n");
}

function httpCall(title: string, operation: Operation): readonly string[] {
  const body = operation.requestBody?.content["application/json"].schema;
  const { parameters = [] } = operation;
  const fields = body?.properties ?? {};
  const inputs = [
    ...parameters.map(({ name, in: place, required, description, schema }) =>
      inputRow(name, name in fields ? `${place} or body` : place, required, {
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
  const replies = Object.entries(operation.responses)
    .filter(([status]) => status !== "default")
    .map(([status, { description = "" }]) => `- **${status}** ${description}`);
  return [
    `### ${title}`,
    "",
    `${operation.summary}.`,
    "",
    ...(inputs.length === 0
      ? []
      : [...markdownTable(["input", "where", "value", "default", "meaning"], inputs), ""]),
    ...replies,
    "",
  ];
}

function inputRow(
  name: string,
  place: string,
  isRequired: boolean,
  schema: Schema,
): readonly string[] {
  const { default: usual, description = "" } = schema;
  const isShown = usual !== undefined && usual !== "" && JSON.stringify(usual) !== "[]";
  return [
    `\`${name}\``,
    place,
    valueName(schema),
    isRequired ? "required" : isShown ? `\`${JSON.stringify(usual)}\`` : "",
    description,
  ];
}

function valueName({ type, enum: words, anyOf, items }: Schema): string {
  if (words !== undefined) return words.map((word) => `\`${String(word)}\``).join(", ");
  if (anyOf !== undefined) return anyOf.map(valueName).join(" or ");
  if (type === "array") return `list of ${valueName(items ?? {})}s`;
  return { string: "text", integer: "number", boolean: "true or false" }[type ?? ""] ?? type ?? "";
}

function fieldList(body: string | Readonly<Record<string, string>> | null): string {
  if (body === null) return "";
  if (typeof body === "string") return typeNames[body] ?? body;
  return Object.entries(body)
    .map(([name, type]) => `\`${name}\` ${typeNames[type] ?? type}`)
    .join(", ");
}
