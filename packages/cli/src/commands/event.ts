/** Implements `serf event`, which sends a user event. Source: CLI specification §5.5. */
import { connectionFlags, fail, withAgent } from "../connection/agent-connection.ts";
import { booleanFlag, type Command } from "../command.ts";
import { payloadFlag, readNamedPayload } from "../arguments/payload.ts";
import { findUnreachableQuickly, unreachableWarnings, warn } from "../warnings.ts";

export const eventCommand: Command = {
  name: "event",
  usageWords: "[options] name payload",
  lateFlags: "payload",
  description: "Sends a user event to every member of the cluster.",
  flags: [
    {
      name: "coalesce",
      kind: "boolean",
      help:
        "Coalesce events: members wait briefly and deliver only the latest event of each " +
        "name. Coalesced events are not covered by the guarantees of ordered delivery and " +
        "loss detection.",
      shownDefault: "true",
    },
    payloadFlag,
    ...connectionFlags,
  ],
  async run(invocation) {
    const { terminal, flags } = invocation;
    const given = await readNamedPayload(eventCommand, "An event", invocation);
    if (given.error !== undefined) return fail(terminal, given.error);
    const { name, payload } = given;
    const coalesce = booleanFlag(flags, "coalesce", true);
    return withAgent(invocation, "Error sending event", async (client) => {
      const unreachable = await findUnreachableQuickly(client);
      await client.userEvent(name, payload, { coalesce });
      terminal.writeOut(`Event '${name}' dispatched! Coalescing enabled: ${coalesce}\n`);
      warn(terminal, unreachableWarnings(unreachable, "this event"));
      return 0;
    });
  },
};
