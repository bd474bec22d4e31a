/** Starts an agent's RPC server. */
import { AgentError } from "../agent-error.ts";
import { parsePort, splitHostPort } from "../formats/host-port.ts";
import { listenError } from "../rpc/server/session/rpc-listener.ts";
import {
  type RpcServer,
  type RpcServerOptions,
  startRpcServer,
} from "../rpc/server/session/rpc-server.ts";
import { parseUnixAddress } from "../rpc/unix-address.ts";
import type { AgentContext } from "./agent-parts.ts";
import { rpcWarnings } from "./security-warnings.ts";

/**
 * Starts the RPC server on `rpc_addr`. Logs a warning if the lack of a token exposes the server to
 * other machines, or exposes the encryption keys to local users.
 *
 * @throws {AgentError} `listener-failed`, with a message for the operator.
 */
export async function openRpc(
  { config: { rpcAddress }, log }: AgentContext,
  options: Omit<RpcServerOptions, "host" | "port" | "unix">,
  { isEncrypted }: { readonly isEncrypted: boolean },
): Promise<RpcServer> {
  let server: RpcServer | undefined;
  try {
    const unix = parseUnixAddress(rpcAddress);
    const { host, port } = unix ? { host: "", port: "0" } : splitHostPort(rpcAddress);
    const endpoint = { host, port: parsePort(port), ...(unix && { unix }) };
    server = await startRpcServer({ ...options, ...endpoint });
    // Skip the warnings about a missing token, because file permissions protect a Unix socket.
    if (unix) return server;
    const hasToken = Boolean(options.authKey);
    const exposure = { rpcHost: server.address.host, rpcAddress, hasToken, isEncrypted };
    for (const text of rpcWarnings(exposure)) log.log("WARN", "agent", text);
    return server;
  } catch (error) {
    await server?.close();
    const text = `Error starting RPC listener: ${listenError(rpcAddress, error)}`;
    throw new AgentError("listener-failed", text, { cause: error, field: "rpcAddress" });
  }
}
