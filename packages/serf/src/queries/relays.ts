/**
 * Relays a message through other members in case the direct path is broken. The counterpart in
 * HashiCorp Serf is `relayResponse` in `query.go`.
 *
 * Source: Serf specification §10.4, §3.10.
 */
import type { Endpoint, Recipient } from "@x/swim";
import type { SerfContext } from "../serf-context.ts";
import { encodeSerfMessage } from "../wire/message-codec.ts";

/** The lowest SWIM protocol version that indicates support for relaying. */
const RELAY_SWIM_MIN = 5;

/** The final destination of a relayed message. */
export interface RelayTarget {
  readonly name: string;
  readonly address: Uint8Array;
  readonly endpoint: Endpoint;
}

/** Encodes a message that asks a relay to forward `inner` to the target. */
export function relayMessage(
  { address, endpoint, name }: RelayTarget,
  inner: Uint8Array,
): Uint8Array {
  return encodeSerfMessage({
    kind: "relay",
    address,
    port: endpoint.port,
    zone: "",
    node: name,
    inner,
  });
}

/** Picks up to `count` random live members, excluding the local member and the target. */
export function pickRandomRelays(
  context: SerfContext,
  target: string,
  count: number,
): readonly Recipient[] {
  const drawn = context.registry.sample(
    count,
    () => context.random(),
    ({ name, status, swimMember }) =>
      status === "alive" &&
      name !== context.name &&
      name !== target &&
      swimMember.versions.protocolMax >= RELAY_SWIM_MIN,
  );
  return drawn.map(({ name, swimMember }) => ({ name, endpoint: swimMember.endpoint }));
}
