/** Loads the service catalogue for a command, which must outlast a short stall of its agent. */
import { followAgent } from "@x/agent/internal";
import { RpcError } from "@x/agent/rpc-client";

/**
 * Like `followAgent`, which gives up after two seconds of silence. This function then waits for the
 * agent and retries once, so the caller must watch for a hang.
 */
export const followCatalogue: typeof followAgent = async (client, ...options) => {
  try {
    return await followAgent(client, ...options);
  } catch (error) {
    if (!(error instanceof RpcError && error.code === "timed-out")) throw error;
    await client.stats();
    return followAgent(client, ...options);
  }
};
