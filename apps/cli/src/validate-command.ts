/** The command `serf validate`. The reference does not have it. */
import type { Command } from "@x/cli";
import { agentFlags, hideSecrets } from "@x/agent/flags/internal";
import { harmless } from "@x/agent/formats/internal";

/** It loads the agent program, so that both judge a configuration alike. */
export const validateCommand: Command = {
  name: "validate",
  usageWords: "[options]",
  description:
    "Takes the flags of `serf agent`, names every fault of that configuration, and starts nothing. " +
    "It reads the agent's files, so run it on that machine and as that user. Exits with 0 if there " +
    "is no fault, otherwise 1. HashiCorp's agent refuses the keys that only this program has.",
  flags: agentFlags,
  async run({ words, positional: [extra], terminal }) {
    hideSecrets();
    const say = (text: string): void => terminal.writeOut(`${harmless(text)}\n`);
    if (extra !== undefined) {
      // The agent ignores such a word and all flags after it, so nothing of them would be checked.
      say(`${JSON.stringify(extra)} is not a flag. Name files with -config-file or -config-dir.`);
      return 1;
    }
    const { validateConfig } = await import("@x/agent-app");
    const { faults, notices } = await validateConfig(words);
    for (const line of [...notices, ...faults]) say(`==> ${line}`);
    say(faults.length === 0 ? "The configuration is valid." : "The configuration is not valid.");
    return faults.length === 0 ? 0 : 1;
  },
};
