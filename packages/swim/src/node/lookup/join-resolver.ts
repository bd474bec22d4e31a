/** Selects the resolver for join addresses: real DNS or the simulated network's resolver. */
import type { JoinTarget } from "../../exchange/join.ts";
import { resolveJoinAddress } from "./resolve-join-address.ts";
import type { Transport } from "../transport/transport.ts";

/**
 * Resolves `[name/]host[:port]` to endpoints.
 *
 * @throws {SwimError} if resolution fails.
 */
export type JoinResolver = (
  text: string,
  signal: AbortSignal | undefined,
) => Promise<readonly JoinTarget[]>;

/** Creates a resolver for `transport`. The port defaults to the transport's bound port. */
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
