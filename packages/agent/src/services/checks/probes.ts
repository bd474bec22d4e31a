/**
 * One run of a check: an HTTP request, a TCP connection or a script.
 *
 * The results are those of Consul's checks, except that a redirect is not followed.
 */
import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { connect } from "node:net";
import type { CheckState } from "@x/serf/services";
import { joinHostPort } from "../../go-text/host-port.ts";
import { runScript } from "../../handler/script-runner.ts";
import type { Probe } from "./declared-service.ts";

/** What one run has found. */
export interface ProbeResult {
  /** `undefined` if this process has no descriptor for the run, which says nothing of the service. */
  readonly state: CheckState | undefined;
  /** For people. Every member may ask for it. */
  readonly output: string;
}

/** How much of a script's output or of a response is kept. */
const OUTPUT_BYTES = 512;
/** A longer response is not read to its end. */
const BODY_BYTES = 65_536;
const TOO_MANY_REQUESTS = 429;

/** What a probe does, as the start of its output. A password or query in a URL is left out. */
export function probeText(probe: Probe): string {
  if (probe.kind === "script") return "script";
  if (probe.kind === "tcp") return `TCP connect ${joinHostPort(probe.host, probe.port)}`;
  const { origin, pathname } = new URL(probe.url);
  return `HTTP GET ${origin}${pathname}`;
}

/**
 * Runs a probe whose address is complete. Never rejects.
 *
 * @param signal - ends the run: it closes the connection, or kills the script with its children.
 */
export async function runProbe(probe: Probe, signal: AbortSignal): Promise<ProbeResult> {
  try {
    if (probe.kind === "script") return await probeScript(probe.script, signal);
    const { state, output } = await (probe.kind === "tcp"
      ? probeTcp(probe, signal)
      : probeHttp(probe, signal));
    return { state, output: `${probeText(probe)}: ${output}` };
  } catch (error) {
    const text = failureText(error);
    return { state: failureState(text), output: `${probeText(probe)}: ${text}` };
  }
}

async function probeTcp(
  { host, port }: Extract<Probe, { kind: "tcp" }>,
  signal: AbortSignal,
): Promise<ProbeResult> {
  const socket = connect({ host, port });
  try {
    await once(socket, "connect", { signal });
    return { state: "passing", output: "connected" };
  } finally {
    socket.destroy();
  }
}

async function probeHttp(
  probe: Extract<Probe, { kind: "http" }>,
  signal: AbortSignal,
): Promise<ProbeResult> {
  const url = new URL(probe.url);
  // Loaded only here, since TLS alone takes megabytes.
  const { get } = await (url.protocol === "https:" ? import("node:https") : import("node:http"));
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    // A new connection each time: an old one may still work after the server has stopped listening.
    const options = {
      agent: false,
      headers: { "user-agent": "Serf Health Check", accept: "text/plain, */*" },
      rejectUnauthorized: !probe.skipsVerify,
      signal,
    };
    get(url, options, resolve).on("error", reject);
  });
  const body = await readStart(response);
  const { statusCode = 0, statusMessage = "" } = response;
  const status = `${statusCode} ${statusMessage}`.trim();
  if (statusCode >= 200 && statusCode < 300) return { state: "passing", output: status };
  return {
    state: statusCode === TOO_MANY_REQUESTS ? "warning" : "critical",
    output: body === "" ? status : `${status}: ${body}`,
  };
}

async function readStart(response: AsyncIterable<Buffer>): Promise<string> {
  const chunks: Buffer[] = [];
  let byteCount = 0;
  for await (const chunk of response) {
    if (byteCount < OUTPUT_BYTES) chunks.push(chunk);
    byteCount += chunk.length;
    if (byteCount > BODY_BYTES) break;
  }
  return Buffer.concat(chunks).subarray(0, OUTPUT_BYTES).toString().trim();
}

async function probeScript(script: string, signal: AbortSignal): Promise<ProbeResult> {
  const { exitCode, failure, output } = await runScript({
    script,
    environment: {},
    input: new Uint8Array(),
    timeoutMs: 0,
    onSlow: () => {},
    signal,
  });
  const text = Buffer.from(output.subarray(-OUTPUT_BYTES)).toString().trim();
  if (failure === undefined) return { state: "passing", output: text };
  return {
    state: exitCode === 1 ? "warning" : failureState(failure),
    output: text === "" ? failure : `${text} (${failure})`,
  };
}

/** Otherwise a crowd of the agent's own clients could take a healthy service out of every list. */
function failureState(failure: string): "critical" | undefined {
  return /\bE[MN]FILE\b/.test(failure) ? undefined : "critical";
}

function failureText(error: unknown): string {
  // A host name with several addresses fails with one error for each.
  const { code, message } = (
    error instanceof AggregateError ? error.errors[0] : error
  ) as NodeJS.ErrnoException;
  return code === "ECONNREFUSED" ? "connection refused" : message.trim();
}
