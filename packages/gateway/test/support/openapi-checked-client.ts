import { Ajv2020 } from "ajv/dist/2020.js";
import { Readable } from "node:stream";
import { expect } from "vitest";
import type { ClusterAgent } from "../../src/agent/cluster-agent.ts";
import type { RequestHeaders } from "../../src/http/request-response.ts";
import { HttpApp } from "../../src/http/server/http-app.ts";

interface Content {
  readonly schema: object;
}
interface Described {
  readonly $ref?: string;
  readonly content?: Readonly<Record<string, Content>>;
}
interface Document {
  readonly paths: Readonly<
    Record<
      string,
      Readonly<Record<string, { readonly responses: Readonly<Record<string, Described>> }>>
    >
  >;
  readonly components: { readonly schemas: Readonly<Record<string, object>> };
}

/** A response with its body as a string. */
interface TextResponse {
  readonly status: number;
  readonly text: string;
  readonly headers: Headers;
}

const ajv = new Ajv2020({ strict: false });
/**
 * The cached OpenAPI document. All clients share it, because building the document and compiling
 * its schemas is slow.
 */
let document: Document | undefined;

/** A client that validates every response against the app's OpenAPI document. */
export class OpenApiCheckedClient {
  readonly #app: HttpApp;

  constructor(app: HttpApp) {
    this.#app = app;
  }

  /**
   * Sends a request, and validates the response against the OpenAPI document.
   *
   * @param body - a string is sent verbatim, and any other value as JSON.
   */
  async ask(
    method: string,
    path: string,
    body?: unknown,
    headers: RequestHeaders = {},
  ): Promise<TextResponse> {
    const response = await this.#send(method, path, body, headers);
    await this.#check(method, path, response);
    return response;
  }

  async document(): Promise<Document> {
    document ??= JSON.parse((await this.#send("GET", "/openapi.json")).text) as Document;
    return document;
  }

  /** Sends a request. Streaming responses are closed without being read. */
  async #send(
    method: string,
    target: string,
    body?: unknown,
    headers: RequestHeaders = {},
  ): Promise<TextResponse> {
    const sent = typeof body === "string" ? body : (JSON.stringify(body) ?? "");
    const response = await this.#app.handle({
      method,
      target,
      headers: { host: "127.0.0.1:8373", ...headers },
      body: () => Readable.from([Buffer.from(sent)]),
      client: {
        address: "192.0.2.7",
        disconnected: new AbortController().signal,
        role: undefined,
        takeRole: () => true,
        watchForEnd: () => {},
      },
    });
    const { status, body: content = "" } = response;
    const isBuffered = typeof content === "string" || content instanceof Uint8Array;
    if (!isBuffered) content.release();
    const text = isBuffered ? Buffer.from(content).toString() : "";
    return { status, text, headers: new Headers(response.headers) };
  }

  async #check(method: string, path: string, response: TextResponse): Promise<void> {
    const { text } = response;
    const { paths, components } = await this.document();
    const [plainPath = ""] = path.split("?");
    const described = Object.entries(paths).find(
      ([template, operations]) =>
        new RegExp(`^${template.replaceAll(/\{\w+\}/g, "[^/]+")}$`).test(plainPath) &&
        method.toLowerCase() in operations,
    );
    if (described === undefined) return;
    const { responses } = described[1][method.toLowerCase()] ?? { responses: {} };
    const reply = responses[String(response.status)] ?? responses["default"];
    const type = (response.headers.get("content-type") ?? "").replace(/;.*/, "");
    const where = `${method} ${path}: ${response.status} ${type}`;
    if (response.status >= 400) {
      if (type !== "application/problem+json") throw new Error(`${where} is no problem`);
      this.#matches(where, components.schemas["Problem"], text);
      return;
    }
    if (reply === responses["default"]) throw new Error(`${where} is not described`);
    if (reply?.content === undefined) {
      if (text !== "") throw new Error(`${where} has a body that is not described: ${text}`);
    } else if (type === "application/json" && type in reply.content) {
      this.#matches(where, reply.content[type]?.schema, text);
    }
  }

  #matches(where: string, schema: object | undefined, text: string): void {
    const validate = ajv.compile(schema ?? false);
    if (!validate(JSON.parse(text))) {
      throw new Error(`${where} is not as described: ${ajv.errorsText(validate.errors)}`);
    }
  }
}

/** Returns a client of an agent's API without tokens. An internal server error fails the test. */
export function apiOf(agent: ClusterAgent): OpenApiCheckedClient {
  const onFault = (text: string): void => expect.fail(text);
  return new OpenApiCheckedClient(new HttpApp({ agent, token: "", names: [], onFault }));
}
