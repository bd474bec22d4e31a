/**
 * The variables with which `serf`, called by a script, reaches the agent that runs the script.
 * `SERF_RPC_ADDR` and `SERF_RPC_AUTH` stay the operator's, as with the reference.
 */
import { isAbsolute, resolve } from "node:path";

/** Variables beside those of the agent's own process. `undefined` removes one. */
export type Environment = Readonly<Record<string, string | undefined>>;

/**
 * @param address - as the agent listens at it. A script may change its folder, and on some systems a
 *   client cannot connect to the address that means "all".
 * @param token - empty = none.
 */
export function rpcEnvironment(address: string, token: string): Environment {
  const path = /^unix:(.+?)(?:,mode=.*)?$/s.exec(address)?.[1];
  const dialed = address
    .replace(/^(?:0\.0\.0\.0)?:(?=\w+$)/, "127.0.0.1:")
    .replace("[::]", "[::1]");
  return {
    SERF_SELF_RPC_ADDR: path === undefined || isAbsolute(path) ? dialed : `unix:${resolve(path)}`,
    SERF_SELF_RPC_AUTH: token || undefined,
  };
}
