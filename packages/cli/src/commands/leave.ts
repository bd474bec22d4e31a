/**
 * Implements `serf leave`, which makes an agent leave its cluster and stop. Source: CLI
 * specification §5.3.
 */
import { connectRpc, RpcError } from "@x/agent/rpc-client";
import { connectionFlags, fail, rpcAddress, withAgent } from "../agent-connection.ts";
import type { Command, Invocation } from "../command.ts";
import { findUnreachableQuickly, unreachableWarnings, warn } from "../warnings.ts";

const EXIT_POLL_ATTEMPTS = 20;
const EXIT_POLL_INTERVAL_MS = 100;

export const leaveCommand: Command = {
  name: "leave",
  usageWords: "",
  description: "Makes the agent leave the cluster gracefully and shut down.",
  flags: connectionFlags,
  async run(invocation) {
    const { terminal, positional } = invocation;
    const [name] = positional;
    // Deviation: `serf leave NAME` is an error when run on a terminal. HashiCorp Serf ignores the
    // name and makes the local agent leave. We do the same in scripts, which may rely on that.
    if (name !== undefined && terminal.isInteractive) {
      return fail(
        terminal,
        "leave takes no member name: it makes the agent at the RPC address leave and shut down. To remove a failed member, use force-leave.",
      );
    }
    return withAgent(invocation, "Error leaving", async (client) => {
      const unreachable = await findUnreachableQuickly(client);
      try {
        await client.leave();
      } catch (error) {
        // A HashiCorp Serf agent may exit before it responds. Treat that as a successful leave.
        const isLost = error instanceof RpcError && error.code === "client-closed";
        if (!isLost || !(await hasExited(invocation))) throw error;
      }
      terminal.writeOut("Graceful leave complete\n");
      warn(terminal, unreachableWarnings(unreachable, "this leave"));
      return 0;
    });
  },
};

/** Polls the RPC address, and returns whether the agent stops listening within about 2 s. */
async function hasExited(invocation: Invocation): Promise<boolean> {
  const address = rpcAddress(invocation);
  for (let attempt = 0; attempt < EXIT_POLL_ATTEMPTS; attempt += 1) {
    try {
      const client = await connectRpc({ address });
      await client.close();
    } catch (error) {
      if (error instanceof RpcError && error.code === "dial-failed") return true;
    }
    await new Promise((resolve) => setTimeout(resolve, EXIT_POLL_INTERVAL_MS));
  }
  return false;
}
