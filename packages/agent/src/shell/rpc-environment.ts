/**
 * Environment variables that let a script's `serf` commands reach the agent that runs the script.
 * As in HashiCorp Serf, the agent does not modify `SERF_RPC_ADDR` and `SERF_RPC_AUTH`.
 */
import { isAbsolute, resolve } from "node:path";

/** Overrides for the agent's environment. A value of `undefined` unsets the variable. */
export type Environment = Readonly<Record<string, string | undefined>>;

/**
 * Builds `SERF_SELF_RPC_ADDR` and `SERF_SELF_RPC_AUTH`. A socket path is made absolute, because a
 * script may change directory. A wildcard address is replaced with the loopback address, because
 * some systems cannot connect to a wildcard.
 *
 * @param address - the address on which the agent's RPC server listens.
 * @param token - the RPC token, or an empty string if there is none.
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
