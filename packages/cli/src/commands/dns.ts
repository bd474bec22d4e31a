/** Implements `serf dns`, a sidecar DNS server for the members and services that an agent knows. */
import { valueFlag } from "@x/agent/flags";
import { connectionFlags } from "../agent-connection.ts";
import { type Command, numberFlag, textFlag } from "../command.ts";
import { datacenterFlag } from "../datacenter-flag.ts";
import { Sidecar } from "../sidecar.ts";

const DEFAULT_PORT = 8653;

export const dnsCommand: Command = {
  name: "dns",
  usageWords: "[options]",
  description:
    "Serves DNS over UDP and TCP for the cluster of a running agent. Resolves " +
    "NAME.node.serf, [TAG.]SERVICE.service.serf and VALUE.KEY.tag.serf, and answers reverse " +
    "lookups.",
  flags: [
    valueFlag("text", "dns-addr", "addr", "Address to listen on.", {
      shownDefault: `127.0.0.1:${DEFAULT_PORT}`,
    }),
    valueFlag("text", "dns-domain", "domain", "DNS domain to serve.", { shownDefault: "serf." }),
    valueFlag(
      "duration",
      "dns-ttl",
      "duration",
      "TTL of DNS records: how long resolvers may cache them.",
      {
        shownDefault: "0s",
      },
    ),
    valueFlag(
      "text",
      "dns-prefer",
      "key",
      "Prefer instances whose member shares this tag's value with the agent, for example zone. " +
        "If none of them is usable, fall back to the other instances.",
    ),
    datacenterFlag,
    ...connectionFlags,
  ],
  run: (invocation) =>
    Sidecar.run(invocation, async (sidecar) => {
      const { terminal, flags } = invocation;
      const { onWarning, onFault } = sidecar.loggers;
      const { agent } = await sidecar.connect();
      const { parseDatacenter, parseListenAddress, startDnsServer } = await import("@x/gateway");
      const address = textFlag(flags, "dns-addr") || `127.0.0.1:${DEFAULT_PORT}`;
      const server = await startDnsServer({
        agent,
        listen: parseListenAddress(address, DEFAULT_PORT),
        domain: textFlag(flags, "dns-domain") || "serf.",
        datacenter: parseDatacenter(textFlag(flags, "consul-datacenter")),
        ttlSeconds: numberFlag(flags, "dns-ttl", 0) / 1_000,
        preferredTag: textFlag(flags, "dns-prefer"),
        onFault,
        onWarning: (text) => onWarning(`Warning: ${text}`),
      });
      sidecar.onReload(() => terminal.writeOut("SIGHUP is ignored: there is nothing to reload\n"));
      terminal.writeOut(`DNS for ${server.domain} at ${server.address}\n`);
      await sidecar.stopped();
      await server.close();
      return 0;
    }),
};
