/** Reports to the `ttl` check of an instance. */
import { valueFlag } from "@x/agent/flags";
import { connectionFlags, fail, withAgent } from "../agent-connection.ts";
import { type Command, textFlag } from "../command.ts";
import { withLateFlags } from "../late-flags.ts";
import { usage } from "../usage.ts";
import { warn } from "../warnings.ts";

const STATES = ["passing", "warning", "critical"] as const;

/** `serf heartbeat`. It prints nothing if it works, since cron mails every output. */
export const heartbeatCommand: Command = {
  name: "heartbeat",
  usageWords: "id [options]",
  description:
    "Reports to the ttl check of an instance of the agent's member. The check is critical if no " +
    "report comes within its time.",
  flags: [
    valueFlag("text", "state", "state", "What the check shows.", {
      shownDefault: "passing",
      choices: STATES,
    }),
    valueFlag("text", "output", "text", "Shown to whoever looks, up to 512 bytes."),
    valueFlag(
      "text",
      "check",
      "id",
      "The id of the check, if the instance has several with a ttl.",
    ),
    ...connectionFlags,
  ],
  run: withLateFlags(async (invocation) => {
    const { terminal, flags, positional } = invocation;
    const [id] = positional;
    if (!id || positional.length > 1) {
      return fail(terminal, `One id must be specified.\n\n${usage(heartbeatCommand)}`);
    }
    // An empty variable in a script must not report that all is well.
    const state = STATES.find((each) => each === (flags.values.get("state") ?? "passing"));
    if (state === undefined) {
      return fail(terminal, "Error: -state must be passing, warning or critical");
    }
    return withAgent(invocation, "Error reporting", async (client) => {
      const check = textFlag(flags, "check") || undefined;
      const heartbeat = { id, check, state, output: textFlag(flags, "output") };
      await client.services.heartbeat(heartbeat, { onWarning: (text) => warn(terminal, [text]) });
      return 0;
    });
  }),
};
