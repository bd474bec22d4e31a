/** Removes a registered instance from a running agent. */
import { harmless } from "@x/agent/formats/internal";
import { wordOf } from "@x/agent/services/internal";
import { connectionFlags, fail, withAgent } from "../agent-connection.ts";
import type { Command } from "../command.ts";
import { withLateFlags } from "../late-flags.ts";
import { usage } from "../usage.ts";
import { findUnreached, unheardWarnings, warn } from "../warnings.ts";

/** `serf deregister`. */
export const deregisterCommand: Command = {
  name: "deregister",
  usageWords: "id [options]",
  description:
    "Removes a registered service instance. Drain the instance first, so that in-flight " +
    "requests can finish.",
  flags: connectionFlags,
  run: withLateFlags(async (invocation) => {
    const { terminal, positional } = invocation;
    const [id] = positional;
    if (!id || positional.length > 1) {
      return fail(
        terminal,
        `Exactly one instance ID must be specified.\n\n${usage(deregisterCommand)}`,
      );
    }
    return withAgent(invocation, "Error deregistering", async (client) => {
      const unreached = await findUnreached(client);
      const warnings: string[] = [];
      await client.services.deregister(id, { onWarning: (text) => warnings.push(text) });
      terminal.writeOut(`Deregistered ${harmless(wordOf(id))}\n`);
      warn(terminal, [...warnings, ...unheardWarnings(unreached, "this change")]);
      return 0;
    });
  }),
};
