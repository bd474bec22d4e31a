/** Lets a command outlast a stall of its agent in a step that has a timeout of its own. */
import { followAgent } from "@x/agent/internal";
import { type RpcClient, RpcError } from "@x/agent/rpc-client";

/**
 * If `read` times out, waits until the agent responds again and retries once. That wait has no
 * limit, so the caller must watch for a hang.
 */
export async function retryAfterStall<Result>(
  client: RpcClient,
  read: () => Promise<Result>,
): Promise<Result> {
  try {
    return await read();
  } catch (error) {
    if (!(error instanceof RpcError && error.code === "timed-out")) throw error;
    await client.stats();
    return read();
  }
}

/** Like `followAgent`, but leaves it to the caller to give up on a hung agent. */
export const followCatalogue: typeof followAgent = (client, ...options) =>
  retryAfterStall(client, () => followAgent(client, ...options));
