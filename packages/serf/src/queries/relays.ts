/**
 * Sends a message to a member through others, in case the direct path is broken.
 *
 * Source: Serf specification §10.4, §3.10.
 */
import type { Endpoint, Recipient } from "@x/swim";
import type { SerfContext } from "../serf-context.ts";
import { encodeSerfMessage } from "../wire/message-codec.ts";

/** Members with this SWIM version understand relays. */
const RELAY_SWIM_MIN = 5;

/** The member that a relayed message is for. */
export interface RelayTarget {
  readonly name: string;
  readonly address: Uint8Array;
  readonly endpoint: Endpoint;
}

/** The message that asks another member to pass `inner` on. */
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

/** Draws up to `count` alive members other than this one and the target. */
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
