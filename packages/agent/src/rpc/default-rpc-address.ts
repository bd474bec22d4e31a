/** The default address of an agent's RPC port. */
export const DEFAULT_RPC_ADDRESS = "127.0.0.1:7373";
