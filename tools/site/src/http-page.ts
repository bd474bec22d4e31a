/** Generates the endpoints in `docs/reference/http.md` from the route definitions. */
import { apiRoutes } from "../../../packages/gateway/src/http/server/http-app.ts";
import { openApiDocument } from "../../../packages/gateway/src/http/server/openapi.ts";
import { code } from "./markdown.ts";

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

/** Returns the blocks of Markdown. The dashboard's internal routes are left out. */
export function httpBlocks(): readonly string[] {
  const { paths } = openApiDocument(apiRoutes, { needsToken: false }) as {
    readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
  };
  const endpoints = Object.entries(paths)
    .filter(([path]) => !path.startsWith("/v1/dashboard/"))
    .flatMap(([path, methods]) =>
      Object.entries(methods).map(([method, operation]) => ({
        title: `${method.toUpperCase()} ${path}`,
        summary: operation.summary,
        inputs: inputItems(operation).join("\n"),
        responses: responseLines(operation).join("<br>\n"),
      })),
    );
  return endpoints.flatMap(({ title, summary, inputs, responses }) => {
    const first = endpoints.find((each) => each.inputs === inputs && each.responses === responses);
    const isRepeat = inputs !== "" && first !== undefined && first.title !== title;
    const details = isRepeat
      ? [`Parameters and responses are those of ${code(first.title)}.`]
      : [inputs, responses];
    return [`### ${title}`, `${summary}.`, ...details];
  });
}

function responseLines({ responses }: Operation): readonly string[] {
  return Object.entries(responses)
    .filter(([status]) => status !== "default")
    .map(([status, { description = "" }]) => `**${status}** ${description}.`);
}

function inputItems({ parameters = [], requestBody }: Operation): readonly string[] {
  const { properties = {}, required = [] } = requestBody?.content["application/json"].schema ?? {};
  const inQuery = parameters
    .filter((each) => each.in !== "path")
    .map((each) => ({ ...each, in: each.name in properties ? "query or body" : each.in }));
  const inBody = Object.entries(properties)
    .filter(([name]) => !inQuery.some((each) => each.name === name))
    .map(([name, schema]) => ({ name, in: "body", required: required.includes(name), schema }));
  return [...inQuery, ...inBody].map((input) => {
    const { description, default: value = "" } = { ...input.schema, ...input };
    const facts = [input.in, valueName(input.schema)];
    if (input.required) facts.push("required");
    else if (value !== "" && typeof value !== "object")
      facts.push(`default ${code(JSON.stringify(value))}`);
    return `- ${code(input.name)} (${facts.join(", ")})${description ? `: ${description}.` : ""}`;
  });
}

function valueName({ type, enum: enumValues, anyOf, items }: Schema): string {
  if (enumValues !== undefined) return enumValues.map((word) => `\`${String(word)}\``).join(", ");
  if (anyOf !== undefined) return anyOf.map(valueName).join(" or ");
  if (type === "array") return `array of ${valueName(items ?? {})}s`;
  return type ?? "";
}
