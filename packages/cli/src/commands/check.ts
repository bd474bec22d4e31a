/**
 * Implements `serf check`, which runs health checks as a sidecar for an agent that has no built-in
 * checks.
 */
import type { LogLevel } from "@x/agent";
import { valueFlag } from "@x/agent/flags";
import { harmless } from "@x/agent/formats/internal";
import {
  agentAddress,
  connectionFlags,
  errorText,
  fail,
  failRequest,
} from "../agent-connection.ts";
import type { Command, Invocation } from "../command.ts";
import { serviceFlag } from "../service-flag.ts";
import { writeLog } from "../terminal.ts";
import { usage } from "../usage.ts";

const CONFIG_LIST = "config";

export const checkCommand: Command = {
  name: "check",
  usageWords: "-service=NAME:PORT[:/PATH] ... [options]",
  description:
    "Runs health checks and publishes the results in the tags of an agent that has no " +
    "built-in checks, such as HashiCorp Serf. SIGHUP reloads the files. On a graceful " +
    "shutdown, every service is marked critical. If the process is killed, the last results " +
    "remain published.",
  flags: [
    serviceFlag,
    valueFlag(
      "list",
      "config-file",
      "path",
      'JSON file with a "services" setting. May be repeated.',
      {
        sharedList: CONFIG_LIST,
      },
    ),
    valueFlag(
      "list",
      "config-dir",
      "path",
      "Directory of *.json or *.hcl service definitions. May be repeated.",
      {
        sharedList: CONFIG_LIST,
      },
    ),
    ...connectionFlags,
  ],
  async run(invocation) {
    const { terminal, positional } = invocation;
    if (positional.length > 0) return fail(terminal, usage(checkCommand));
    try {
      return await runChecks(invocation);
    } catch (error) {
      return failRequest(invocation, `Error: ${errorText(error)}`);
    }
  },
};

async function runChecks(invocation: Invocation): Promise<number> {
  const { terminal, flags } = invocation;
  const { brokenFileText, readDefinitionFiles, SidecarChecks } =
    await import("@x/agent/services/internal");
  const log = (level: LogLevel, text: string): void =>
    writeLog(terminal, level, `[${level}] ${harmless(text)}`);
  const read = (): ReturnType<typeof readDefinitionFiles> => {
    const [paths = [], shorthands = []] = [
      flags.lists.get(CONFIG_LIST),
      flags.lists.get("service"),
    ];
    const files = readDefinitionFiles(paths, shorthands, { refusesTtl: true });
    for (const notice of files.notices) log("WARN", notice);
    return files;
  };
  const { definitions: services, brokenFiles: skippedFiles } = read();
  for (const each of skippedFiles) log("ERR", brokenFileText(each));
  if (services.length === 0) {
    return fail(terminal, `At least one service must be specified.\n\n${usage(checkCommand)}`);
  }
  const checks = new SidecarChecks(services, { ...(await agentAddress(invocation)), log });
  terminal.onHangUp?.(() => {
    try {
      const { definitions, brokenFiles } = read();
      if (brokenFiles.length === 0) checks.reload(definitions);
      for (const { fault } of brokenFiles) log("ERR", `Failed to reload: ${fault}`);
    } catch (error) {
      log("ERR", `Failed to reload: ${errorText(error)}`);
    }
  });
  await checks.run(terminal.stop ?? terminal.interrupt);
  return 0;
}
