import type { RpcClient } from "./rpc-client.ts";

/** An RPC token that can be rotated while its client is running. */
export interface TokenSource {
  /** The token in use. */
  readonly current: string;
  /**
   * Calls `dial` with the current token. If the agent rejects it and a newer token is available,
   * calls `dial` again with that token, which becomes the current one if the agent accepts it.
   */
  connect(dial: (authKey: string) => Promise<RpcClient>): Promise<RpcClient>;
}
