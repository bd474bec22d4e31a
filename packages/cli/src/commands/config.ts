/** Prints the configuration of a running agent. The reference does not have this command. */
import { unicodeJson } from "@x/agent/formats/internal";
import { connectionFlags, fail, withAgent } from "../agent-connection.ts";
import { type Command, formatFlag } from "../command.ts";
import { withFormat } from "../output-format.ts";
import { shownJson } from "../format/shown-text.ts";

/** `serf config`. */
export const configCommand: Command = {
  name: "config",
  usageWords: "[options]",
  description:
    "Prints the configuration that the agent runs with, in the form of a configuration file, " +
    "without keys and tokens. HashiCorp's agent cannot tell it.",
  flags: [
    { ...formatFlag, help: "Both print the JSON of a configuration file." },
    ...connectionFlags,
  ],
  run: (invocation) =>
    withFormat(invocation, () =>
      withAgent(invocation, "Error reading the configuration", async (client) => {
        const { terminal } = invocation;
        const config = await client.config();
        if (config === undefined) {
          return fail(
            terminal,
            "Error reading the configuration: this agent cannot tell it, since it is HashiCorp's or an older release.\n" +
              "`serf info` shows its name, tags and handlers.",
          );
        }
        terminal.writeOut(`${shownJson(terminal, unicodeJson(config, 2))}\n`);
        return 0;
      }),
    ),
};
