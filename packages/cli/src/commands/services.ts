/** Lists the services of a cluster, or the instances of one. */
import { didYouMean, FlagError, jsonText, parseFlags } from "@x/agent/flags";
import type { RpcClient } from "@x/agent/rpc-client";
import { fetchCheckOutputs, isSameService, serviceJson, servicesOf } from "@x/agent/services";
import { connectionFlags, fail, withAgent } from "../agent-connection.ts";
import { type Command, formatFlag, type Invocation, textFlag } from "../command.ts";
import { formatColumns } from "../format/columns.ts";
import { instanceCells, lineText, usableText } from "../format/service-line.ts";
import { shownJson } from "../format/shown-text.ts";
import { usage } from "../usage.ts";

/** `serf services`. */
export const servicesCommand: Command = {
  name: "services",
  usageWords: "[name] [options]",
  description:
    "Lists the services with their usable and all instances. With a name, lists each instance of " +
    "that service with its state, and the last output of checks that do not pass.",
  flags: [formatFlag, ...connectionFlags],
  async run(given) {
    let invocation: Invocation;
    try {
      invocation = withLateFlags(given);
    } catch (error) {
      if (!(error instanceof FlagError)) throw error;
      return fail(given.terminal, `${error.message}\n\n${usage(servicesCommand)}`);
    }
    const { terminal, flags, positional } = invocation;
    const format = textFlag(flags, "format") || "text";
    if (format !== "text" && format !== "json") {
      return fail(terminal, `Encoding error: Invalid output format "${format}"`);
    }
    if (positional.length > 1) return fail(terminal, usage(servicesCommand));
    const [name] = positional;
    return withAgent(invocation, "Error retrieving services", (client) =>
      name === undefined
        ? listServices(client, invocation)
        : listInstances(client, name, invocation),
    );
  },
};

/** The parser stops at the name, but people also write `serf services web -format=json`. */
function withLateFlags(invocation: Invocation): Invocation {
  const { words, positional, command } = invocation;
  const [name, ...late] = positional;
  if (name === undefined || late.length === 0) return invocation;
  const flags = parseFlags([...words.slice(0, -positional.length), ...late], command.flags);
  return { ...invocation, flags, positional: [name, ...flags.positional] };
}

async function listServices(client: RpcClient, { terminal, flags }: Invocation): Promise<number> {
  const services = servicesOf(await client.members());
  if (textFlag(flags, "format") === "json") {
    const json = jsonText({ services: services.map((each) => serviceJson(each)) });
    terminal.writeOut(`${shownJson(terminal, json)}\n`);
  } else if (services.length > 0) {
    const rows = services.map((each) => [lineText(each.name), usableText(each)]);
    terminal.writeOut(`${formatColumns(rows)}\n`);
  } else if (terminal.isInteractive) {
    terminal.writeErr("No member has a service. Declare one with `serf agent -service=web:80`.\n");
  }
  return 0;
}

async function listInstances(
  client: RpcClient,
  name: string,
  { terminal, flags }: Invocation,
): Promise<number> {
  const services = servicesOf(await client.members());
  const service =
    services.find((each) => each.name === name) ??
    services.find((each) => isSameService(each.name, name));
  if (service === undefined) {
    const names = services.map((each) => each.name);
    return fail(terminal, `No member has a service "${name}".${didYouMean(name, names)}`);
  }
  const outputs = await fetchCheckOutputs(service.instances, (query) => client.query(query));
  if (textFlag(flags, "format") === "json") {
    terminal.writeOut(`${shownJson(terminal, jsonText(serviceJson(service, outputs)))}\n`);
  } else {
    const rows = serviceJson(service, outputs).instances.map(instanceCells);
    terminal.writeOut(`${formatColumns(rows)}\n`);
  }
  return 0;
}
