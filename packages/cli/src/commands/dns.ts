/** Runs a DNS server for an agent. */
import { valueFlag } from "@x/agent/flags";
import { connectionFlags } from "../agent-connection.ts";
import { type Command, numberFlag, textFlag } from "../command.ts";
import { datacenterFlag, untilInterrupt, withGatewayAgent } from "../gateway-connection.ts";

const DEFAULT_PORT = 8653;

/** `serf dns`. */
export const dnsCommand: Command = {
  name: "dns",
  usageWords: "[options]",
  description:
    "Answers DNS queries about the members that a running agent knows, over UDP and TCP: " +
    "NAME.node.serf, [TAG.]SERVICE.service.serf, VALUE.KEY.tag.serf, and their addresses.",
  flags: [
    valueFlag("text", "dns-addr", "addr", "Address to listen on.", {
      shownDefault: `127.0.0.1:${DEFAULT_PORT}`,
    }),
    valueFlag("text", "dns-domain", "domain", "Domain of the names.", { shownDefault: "serf." }),
    valueFlag("duration", "dns-ttl", "duration", "How long resolvers may keep an answer.", {
      shownDefault: "0s",
    }),
    valueFlag(
      "text",
      "dns-prefer",
      "key",
      "Answer with the instances whose member has the agent's value of this tag, while one is usable.",
    ),
    datacenterFlag,
    ...connectionFlags,
  ],
  run: (invocation) =>
    withGatewayAgent(invocation, async ({ agent, onFault }) => {
      const { terminal, flags } = invocation;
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
        onWarning: (text) => onFault(`Warning: ${text}`),
      });
      // Supervisors send it for a reload, and it would end the process.
      terminal.onHangUp?.(() =>
        terminal.writeOut("SIGHUP is ignored: there is nothing to reload\n"),
      );
      terminal.writeOut(`DNS for ${server.domain} at ${server.address}\n`);
      await untilInterrupt(terminal.stop ?? terminal.interrupt);
      await server.close();
      return 0;
    }),
};
