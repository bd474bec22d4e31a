/** Sends a seed one of memberlist's TCP requests, from a machine that is not yet a member. */
import { connect } from "node:net";
import { encodeUtf8, type Endpoint, WireError } from "@x/support";
import { Keyring } from "@x/swim";
import { fillRandom, nodeAead } from "@x/swim/node/internal";
import {
  defaultWireLimits,
  encodeStream,
  type PacketSettings,
  type StreamMessage,
  StreamReader,
} from "@x/swim/wire";
import type { AgentConfig } from "../config/agent-config.ts";
import type { Invitation } from "./invitation.ts";

/** The timeout for one round of lookups and requests, however many seeds there are. */
export const SEEDS_TIMEOUT_MS = 5_000;
/** The memberlist protocol version that agents speak by default. It selects the encryption format. */
const PROTOCOL_VERSION = 2;

/** Resolves with `undefined` if no reply arrives, and with an error message if it is unreadable. */
export type SeedExchange = (
  seed: Endpoint,
  request: StreamMessage,
) => Promise<StreamMessage | undefined>;

/**
 * Returns a function that sends requests with the invitation's key and label.
 *
 * @param config - the settings with which this machine's agent will join.
 * @param timeoutMs - the time from now at which all requests are abandoned.
 */
export function seedExchange(
  { keys, label }: Invitation,
  config: Pick<AgentConfig, "encryptVerifyIncoming">,
  timeoutMs: number,
): SeedExchange {
  const settings: PacketSettings = {
    label: encodeUtf8(label),
    skipInboundLabelCheck: false,
    keyring: Keyring.create(keys, keys[0]),
    verifyIncoming: config.encryptVerifyIncoming,
    verifyOutgoing: true,
    protocolVersion: PROTOCOL_VERSION,
    aead: nodeAead,
    fillRandom,
    limits: defaultWireLimits,
  };
  const deadlineMs = performance.now() + timeoutMs;
  return (seed, request) => exchange(seed, request, settings, deadlineMs - performance.now());
}

function exchange(
  { address, port }: Endpoint,
  request: StreamMessage,
  settings: PacketSettings,
  timeoutMs: number,
): Promise<StreamMessage | undefined> {
  const reader = new StreamReader(settings, "dialler");
  const socket = connect({ host: address, port });
  const timer = setTimeout(() => socket.destroy(), Math.max(timeoutMs, 0));
  return new Promise<StreamMessage | undefined>((resolve, reject) => {
    // An agent with another label closes the connection, but so does a proxy without a backend.
    for (const event of ["error", "close"]) socket.on(event, () => resolve(undefined));
    socket.on("data", (bytes: Uint8Array) => {
      try {
        reader.push(bytes);
        const reply = reader.message();
        if (reply !== undefined) resolve(reply);
      } catch (error) {
        if (error instanceof WireError) resolve({ kind: "error", error: error.message });
        else reject(error);
      }
    });
    socket.write(encodeStream(request, settings, { role: "dialler", compress: false }));
  }).finally(() => {
    clearTimeout(timer);
    socket.destroy();
  });
}
