/** Opens RPC connections to an agent in another process. */
import { connectRpc, type RpcClient } from "@x/agent/rpc-client";

/** How long an agent may take to accept a connection, in milliseconds. */
const CONNECT_TIMEOUT_MS = 5_000;

/** The address of the agent, and its token. */
export interface RemoteAddress {
  /** The address of the RPC server, as `host:port`. */
  readonly address: string;
  /** The agent's RPC token (`rpc_auth`), or an empty string if the agent has no token. */
  readonly authKey: string;
}

/**
 * Opens an RPC connection to the agent.
 *
 * @throws {RpcError} if the connection fails or the agent rejects the token.
 */
export function dialAgent(
  { address, authKey }: RemoteAddress,
  signal: AbortSignal | undefined,
): Promise<RpcClient> {
  return connectRpc({ address, authKey, timeoutMs: CONNECT_TIMEOUT_MS, ...(signal && { signal }) });
}
