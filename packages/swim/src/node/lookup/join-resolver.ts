/** Chooses how a member looks up the addresses that it is told to join. */
import type { JoinTarget } from "../../exchange/join.ts";
import { resolveJoinAddress } from "./resolve-join-address.ts";
import type { Transport } from "../transport/transport.ts";

/** Finds the endpoints of `[name/]host[:port]`. @throws {SwimError} if there are none. */
export type JoinResolver = (
  text: string,
  signal: AbortSignal | undefined,
) => Promise<readonly JoinTarget[]>;

/** Asks the name servers, or a simulated network. Without a port, the transport's own is used. */
export function joinResolver(transport: Transport, dnsConfigPath?: string): JoinResolver {
  const { localEndpoint, simulation } = transport;
  return async (text, signal) =>
    simulation?.resolve(text) ??
    resolveJoinAddress(text, {
      defaultPort: localEndpoint.port,
      ...(dnsConfigPath === undefined ? {} : { dnsConfigPath }),
      ...(signal === undefined ? {} : { signal }),
    });
}
