/** Makes an agent leave its cluster and stop. Source: CLI specification §5.3. */
import { connectRpc, RpcError } from "@x/agent/rpc-client";
import { connectionFlags, fail, rpcAddress, withAgent } from "../agent-connection.ts";
import type { Command, Invocation } from "../command.ts";
import { findUnreachedQuickly, unheardWarnings, warn } from "../warnings.ts";

const GONE_TRIES = 20;
const GONE_DELAY_MS = 100;

/** `serf leave`. */
export const leaveCommand: Command = {
  name: "leave",
  usageWords: "",
  description: "Makes the agent leave the cluster gracefully and shut down.",
  flags: connectionFlags,
  async run(invocation) {
    const { terminal, positional } = invocation;
    const [name] = positional;
    // Deviation: the reference ignores the name, and its own agent leaves. Scripts may rely on it.
    if (name !== undefined && terminal.isInteractive) {
      return fail(
        terminal,
        "leave takes no member name: it makes the agent at the RPC address leave and shut down. To remove a failed member, use force-leave.",
      );
    }
    return withAgent(invocation, "Error leaving", async (client) => {
      const unreached = await findUnreachedQuickly(client);
      try {
        await client.leave();
      } catch (error) {
        // An agent of the reference may stop before it has sent its answer. It has left
        // nevertheless.
        const isLost = error instanceof RpcError && error.code === "client-closed";
        if (!isLost || !(await isGone(invocation))) throw error;
      }
      terminal.writeOut("Graceful leave complete\n");
      warn(terminal, unheardWarnings(unreached, "this leave"));
      return 0;
    });
  },
};

/** Whether no program listens at the agent's address any more. */
async function isGone(invocation: Invocation): Promise<boolean> {
  const address = rpcAddress(invocation);
  for (let attempt = 0; attempt < GONE_TRIES; attempt += 1) {
    try {
      const client = await connectRpc({ address });
      await client.close();
    } catch (error) {
      if (error instanceof RpcError && error.code === "dial-failed") return true;
    }
    await new Promise((resolve) => setTimeout(resolve, GONE_DELAY_MS));
  }
  return false;
}
