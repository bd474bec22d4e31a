/** Implements `serf ui`, a sidecar that serves the HTTP API and the dashboard for an agent. */
import { valueFlag } from "@x/agent/flags";
import { Mutex } from "@x/agent/internal";
import type { HttpSecretSources } from "@x/gateway";
import { connectionFlags, errorText } from "../agent-connection.ts";
import { type Command, type Invocation, textFlag } from "../command.ts";
import { datacenterFlag } from "../datacenter-flag.ts";
import { Sidecar } from "../sidecar.ts";
import { isRereadable, readTokenFile } from "../token-file.ts";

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
    const { terminal, flags } = invocation;
    if (flags.values.has("http-read-token")) terminal.hideWords();
    // On a terminal, handle SIGHUP only if there are files to reload. Otherwise, keep the default
    // behaviour, so that closing the terminal stops the command.
    const handlesHangUp =
      !terminal.isInteractive ||
      ["http-read-token-file", "http-cert-file"].some((name) => textFlag(flags, name) !== "");
    return Sidecar.run(invocation, (sidecar) => serve(invocation, sidecar), { handlesHangUp });
  },
};

async function serve({ terminal, flags }: Invocation, sidecar: Sidecar): Promise<number> {
  const { report, onWarning, onFault } = sidecar.loggers;
  const { agent, address, token } = await sidecar.connect();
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
  const servers: Awaited<ReturnType<typeof startHttpServer>>[] = [];
  let servicesToken = tokenFile && (await readTokenFile(terminal, tokenFile));
  let secrets = await readHttpSecrets(sources);
  const start = async (): Promise<void> => {
    const options = {
      agent,
      token: token.current,
      servicesToken,
      ...secrets,
      isRpcPrivate: address.startsWith("unix:"),
      names,
      onFault,
      onWarning,
    };
    servers.push(
      await startHttpServer({ ...options, listen: parseListenAddress(httpAddress, DEFAULT_PORT) }),
    );
    if (consulAddress === "") return;
    const listen = parseListenAddress(consulAddress, CONSUL_PORT);
    servers.push(await startConsulApi({ ...options, listen, datacenter }));
  };
  const reload = async (): Promise<void> => {
    const next = await readHttpSecrets(sources);
    for (const server of servers) server.reload({ names, ...next });
    secrets = next;
    report("Reloaded the files of the HTTP server");
  };
  const reread = async (path: string, old: string): Promise<string> => {
    try {
      return isRereadable(path) ? await readTokenFile(terminal, path) : old;
    } catch (error) {
      onFault(`The token in ${path} is disabled: ${errorText(error)}`);
      return "";
    }
  };
  // Reread the other tokens too. If they were rotated as well, their old values must not regain
  // access to the agent. No problem with their files may keep the revoked RPC token in use.
  const rotate = async (next: string): Promise<void> => {
    servicesToken = await reread(tokenFile, servicesToken);
    const readToken =
      sources.httpReadToken || (await reread(sources.httpReadTokenFile, secrets.readToken ?? ""));
    for (const server of servers)
      server.prepareReload({ names, token: next, servicesToken, readToken })();
  };
  const changes = new Mutex();
  token.onRotate = (next) => changes.run(() => rotate(next));
  try {
    await changes.run(start);
    sidecar.onReload(() => changes.run(reload));
    const [http, consul] = servers;
    terminal.writeOut(`${http?.url}ui/\n`);
    if (consul !== undefined) terminal.writeOut(`Consul's API at ${consul.url}\n`);
    await sidecar.stopped();
    return 0;
  } finally {
    await Promise.all(servers.map((server) => server.close()));
  }
}
