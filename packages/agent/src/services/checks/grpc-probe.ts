/**
 * One call of gRPC's health service. Its request and its response have one field each, so no library
 * is needed.
 *
 * Source: https://github.com/grpc/grpc/blob/master/doc/health-checking.md and PROTOCOL-HTTP2.md.
 */
import { addAbortListener } from "node:events";
import type { ClientHttp2Session, IncomingHttpHeaders } from "node:http2";
import { unescape } from "node:querystring";
import type { CheckState, GrpcProbe } from "@x/services/internal";
import { joinHostPort } from "@x/swim/address/internal";
import { connectCheck } from "./secure-connection.ts";

/** By their numbers. */
const SERVING_STATES = ["UNKNOWN", "SERVING", "NOT_SERVING", "SERVICE_UNKNOWN"];
const ERRORS: Readonly<Record<string, string>> = {
  5: "the server does not know this service",
  12: "the server has no health service",
};
/** A message follows one byte that says whether it is compressed, and four with its length. */
const PREFIX_BYTES = 5;
/** Field 1, as a text in the request and as a number in the response. */
const [TEXT_FIELD, NUMBER_FIELD] = [0x0a, 0x08];
/** The response has 7 bytes. */
const RESPONSE_BYTES_LIMIT = 4_096;

interface GrpcResponse {
  /** With the trailers. */
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
}

/**
 * @param probe - its host is complete.
 * @throws if there is no answer.
 */
export async function probeGrpc(
  probe: GrpcProbe,
  signal: AbortSignal,
): Promise<{ readonly state: CheckState; readonly output: string }> {
  const { connect } = await import("node:http2");
  const tls = probe.usesTls ? { ...probe, protocol: "h2" } : undefined;
  const socket = await connectCheck(probe, tls, signal);
  const session = connect(`http${probe.usesTls ? "s" : ""}://localhost`, {
    createConnection: () => socket,
  });
  using _ = addAbortListener(signal, () => session.destroy());
  try {
    const output = outcomeOf(await call(session, probe));
    return { state: output === "SERVING" ? "passing" : "critical", output };
  } catch (error) {
    const { code = "", message } = error as NodeJS.ErrnoException;
    if (probe.usesTls || !/^(?:ERR_HTTP2|ECONNRESET|EPIPE)/.test(code)) throw error;
    throw new Error(`${message}. If the server uses TLS, set 'grpc_use_tls'`, { cause: error });
  } finally {
    session.destroy();
  }
}

function call(session: ClientHttp2Session, probe: GrpcProbe): Promise<GrpcResponse> {
  return new Promise((resolve, reject) => {
    session.on("error", reject);
    const stream = session.request({
      ":method": "POST",
      ":path": "/grpc.health.v1.Health/Check",
      ":authority": probe.serverName ?? joinHostPort(probe.host, probe.port),
      "content-type": "application/grpc",
      te: "trailers",
    });
    const headers: IncomingHttpHeaders = {};
    let body = Buffer.alloc(0);
    stream.on("response", (first) => Object.assign(headers, first));
    stream.on("trailers", (last) => Object.assign(headers, last));
    stream.on("data", (chunk: Buffer) => {
      body = Buffer.concat([body, chunk]);
      if (body.length > RESPONSE_BYTES_LIMIT) resolve({ headers, body: Buffer.alloc(0) });
    });
    stream.on("error", reject);
    stream.on("close", () => {
      if (":status" in headers) return resolve({ headers, body });
      reject(Object.assign(new Error("closed without an answer"), { code: "ECONNRESET" }));
    });
    stream.end(requestBytes(probe.service));
  });
}

function requestBytes(service: string): Buffer {
  const name = Buffer.from(service);
  // Seven bits in each byte, the lowest first. The eighth says that more follow.
  const length: number[] = [];
  for (let rest = name.length; rest > 0; rest >>= 7)
    length.push((rest & 0x7f) | (rest > 0x7f ? 0x80 : 0));
  const message = Buffer.concat(service === "" ? [] : [Buffer.from([TEXT_FIELD, ...length]), name]);
  const prefix = Buffer.alloc(PREFIX_BYTES);
  prefix.writeUInt32BE(message.length, 1);
  return Buffer.concat([prefix, message]);
}

function outcomeOf({ headers, body }: GrpcResponse): string {
  const status = headers["grpc-status"]?.toString();
  if (status === undefined)
    return `the answer is not gRPC: HTTP status ${String(headers[":status"])}`;
  if (status !== "0") {
    const said = unescape(headers["grpc-message"]?.toString() ?? "");
    return `error ${status}: ${Object.hasOwn(ERRORS, status) ? ERRORS[status] : said}`;
  }
  // A field whose value is 0 is left out.
  const number = body[0] === 0 && body[PREFIX_BYTES] === NUMBER_FIELD ? body[PREFIX_BYTES + 1] : 0;
  return SERVING_STATES[number ?? 0] ?? "UNKNOWN";
}
