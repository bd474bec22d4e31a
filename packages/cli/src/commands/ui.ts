/** Implements `serf ui`, a sidecar that serves the HTTP API and the dashboard for an agent. */
import { valueFlag } from "@x/agent/flags";
import { readSecret } from "@x/agent/formats/internal";
import type { HttpSecretSources, ReloadableHttpServer } from "@x/gateway";
import { connectionFlags, errorText } from "../agent-connection.ts";
import { type Command, type Invocation, textFlag } from "../command.ts";
import {
  datacenterFlag,
  type GatewaySession,
  untilInterrupt,
  withGatewayAgent,
} from "../gateway-connection.ts";
import { writeLog } from "../terminal.ts";

const DEFAULT_PORT = 8373;
const CONSUL_PORT = 8500;

export const uiCommand: Command = {
  name: "ui",
  usageWords: "[options]",
  description:
    "Serves the dashboard, the HTTP API and metrics for a running agent, which may be " +
    "HashiCorp Serf. If the agent has an RPC token, clients must send it as 'Authorization: " +
    "Bearer'. SIGHUP reloads the certificate and read token files.",
  flags: [
    valueFlag("text", "http-addr", "addr", "Address to listen on.", {
      shownDefault: `127.0.0.1:${DEFAULT_PORT}`,
    }),
    valueFlag(
      "list",
      "http-name",
      "name",
      "Host name that clients or a proxy use to reach -http-addr. May be repeated.",
    ),
    valueFlag(
      "text",
      "http-read-token",
      "token",
      "Read-only token, with no access to encryption keys or logs.",
    ),
    valueFlag("text", "http-read-token-file", "path", "File that contains the read-only token."),
    valueFlag(
      "text",
      "services-token-file",
      "path",
      "File that contains the services token, which allows reads, registrations, heartbeats and drains.",
    ),
    valueFlag("text", "http-cert-file", "path", "Serve HTTPS with this certificate chain (PEM)."),
    valueFlag(
      "text",
      "http-key-file",
      "path",
      "File that contains the private key of the HTTPS certificate.",
    ),
    valueFlag(
      "text",
      "consul-addr",
      "addr",
      "Also serve the Consul-compatible API at this address.",
    ),
    datacenterFlag,
    ...connectionFlags,
  ],
  run(invocation) {
    if (invocation.flags.values.has("http-read-token")) invocation.terminal.hideWords();
    return withGatewayAgent(invocation, (session) => serve(invocation, session));
  },
};

async function serve(invocation: Invocation, session: GatewaySession): Promise<number> {
  const { terminal, flags } = invocation;
  const { agent, address, authKey, onFault } = session;
  const { parseDatacenter, parseListenAddress, readHttpSecrets, startConsulApi, startHttpServer } =
    await import("@x/gateway");
  const names = flags.lists.get("http-name") ?? [];
  const sources: HttpSecretSources = {
    httpReadToken: textFlag(flags, "http-read-token"),
    httpReadTokenFile: textFlag(flags, "http-read-token-file"),
    httpCertFile: textFlag(flags, "http-cert-file"),
    httpKeyFile: textFlag(flags, "http-key-file"),
  };
  const httpAddress = textFlag(flags, "http-addr") || `127.0.0.1:${DEFAULT_PORT}`;
  const consulAddress = textFlag(flags, "consul-addr");
  const datacenter = parseDatacenter(textFlag(flags, "consul-datacenter"));
  const tokenFile = textFlag(flags, "services-token-file");
  const options = {
    agent,
    token: authKey,
    servicesToken: tokenFile && (await readSecret(`@${tokenFile}`, undefined, "token")),
    ...(await readHttpSecrets(sources)),
    isRpcPrivate: address.startsWith("unix:"),
    names,
    onFault,
    onWarning: (text: string) => writeLog(terminal, "WARN", text),
  };
  const server = await startHttpServer({
    ...options,
    listen: parseListenAddress(httpAddress, DEFAULT_PORT),
  });
  let consul: ReloadableHttpServer | undefined;
  const reload = async (): Promise<void> => {
    try {
      const settings = { names, ...(await readHttpSecrets(sources)) };
      for (const each of [server, consul]) each?.reload(settings);
      writeLog(terminal, "INFO", "Reloaded the files of the HTTP server");
    } catch (error) {
      onFault(`Failed to reload, so nothing has changed: ${errorText(error)}`);
    }
  };
  // Handle SIGHUP only if there are files to reload. Otherwise, keep the default behaviour, so that
  // closing the terminal stops the command.
  if (sources.httpReadTokenFile !== "" || sources.httpCertFile !== "") {
    let reloads = Promise.resolve();
    terminal.onHangUp?.(() => {
      reloads = reloads.then(reload);
    });
  }
  try {
    if (consulAddress !== "") {
      const listen = parseListenAddress(consulAddress, CONSUL_PORT);
      consul = await startConsulApi({ ...options, listen, datacenter });
    }
    terminal.writeOut(`${server.url}ui/\n`);
    if (consul !== undefined) terminal.writeOut(`Consul's API at ${consul.url}\n`);
    await untilInterrupt(terminal.interrupt);
    return 0;
  } finally {
    await Promise.all([server.close(), consul?.close()]);
  }
}
