/**
 * Prints the program's version. Source: CLI specification §5.14.
 */
import { programVersion } from "@x/agent/flags/internal";
import type { Command } from "../command.ts";

export { programVersion };

const PROTOCOL_SPOKEN = 5;
const PROTOCOL_UNDERSTOOD = 2;

/** `serf version`. */
export const versionCommand: Command = {
  name: "version",
  usageWords: "",
  description: "Prints the Serf version and the protocol version.",
  flags: [],
  takesRawWords: true,
  async run({ terminal }) {
    terminal.writeOut(
      `${programVersion}\n` +
        `Agent Protocol: ${PROTOCOL_SPOKEN} (Understands back to: ${PROTOCOL_UNDERSTOOD})\n`,
    );
    return 0;
  },
};
