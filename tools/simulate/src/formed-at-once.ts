/** Lets a member know all others at once, without a mass join. */
import {
  encodeStream,
  defaultWireLimits,
  WireState,
  type PacketSettings,
  type PushPullNode,
} from "@x/swim/wire";
import { type Cluster, swimOf } from "./cluster.ts";

const NO_BYTES = new Uint8Array(0);

/**
 * Sends the records of others to a member, like one of them that exchanges state and then disconnects. The
 * member knows them after the simulation has run on.
 */
export function introduce(
  cluster: Cluster,
  name: string,
  others: readonly string[],
  encryption: Pick<PacketSettings, "aead" | "keyring"> = {},
): void {
  const nodes = others.map((other) => describe(cluster, other));
  const message = { kind: "push-pull", isJoin: false, nodes, userState: NO_BYTES } as const;
  const settings = {
    label: NO_BYTES,
    skipInboundLabelCheck: false,
    verifyIncoming: false,
    verifyOutgoing: true,
    ...encryption,
    protocolVersion: 2,
    fillRandom: () => {},
    limits: defaultWireLimits,
  };
  const bytes = encodeStream(message, settings, { role: "dialler", compress: false });
  // The simulated network has no connection with this number, so the answer is lost.
  const streamId = Number.MAX_SAFE_INTEGER;
  const remote = cluster.endpoint(others.at(-1) ?? name);
  cluster.simulation.call(name, (core, nowMs) => {
    core.handleStream({ kind: "accepted", streamId, remote }, nowMs);
    core.handleStream({ kind: "data", streamId, bytes }, nowMs);
    core.handleStream({ kind: "ended", streamId }, nowMs);
  });
}

function describe(cluster: Cluster, name: string): PushPullNode {
  const [self] = swimOf(cluster.core(name)).members();
  if (self === undefined) throw new Error(`${name} does not know itself`);
  return {
    name,
    address: self.addressBytes,
    port: self.endpoint.port,
    meta: self.meta,
    incarnation: self.incarnation,
    state: WireState.alive,
    versions: Uint8Array.from(Object.values(self.versions)),
  };
}
