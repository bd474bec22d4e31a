/**
 * Creates a large cluster quickly, without a mass join.
 *
 * One member gets the records of all others in a single exchange of state, and all others join through it.
 * So only exchanges of state are needed, and no gossip. The cores are the real ones.
 */
import {
  encodeStream,
  defaultWireLimits,
  WireState,
  type PacketSettings,
  type PushPullNode,
} from "@x/swim/wire";
import { Cluster, swimOf, type ClusterSetup } from "./cluster.ts";

/** The member through which all others join. */
const TELLER = "m0";
const JOINS_PER_MS = 1;
const REST_MS = 5_000;
const NO_BYTES = new Uint8Array(0);

/**
 * @returns a SWIM cluster in which all members know each other. In a large one they still repeat what they
 *   have learned for a while.
 */
export function clusterAtOnce(memberCount: number, setup: Omit<ClusterSetup, "layer">): Cluster {
  const cluster = new Cluster({
    digest: false,
    keepEvents: 64,
    expectedMembers: memberCount,
    ...setup,
    layer: "swim",
  });
  cluster.addMany(memberCount);
  // Drop all datagrams in the meantime, because the news of members about themselves would start a mass join.
  const silence = cluster.simulation.impair({ from: "all", to: "all", datagramLossRatio: 1 });
  introduce(cluster, TELLER, cluster.simulation.names);
  const teller = swimOf(cluster.core(TELLER));
  cluster.simulation.runUntil(() => teller.memberCount === memberCount, { withinMs: 60_000 });
  for (let index = 1; index < memberCount; index += 1) {
    cluster.simulation.after(index / JOINS_PER_MS, () => cluster.join(`m${index}`, TELLER));
  }
  const isFormed = (): boolean => cluster.views.allAgree;
  cluster.simulation.runUntil(isFormed, { withinMs: 60_000 + memberCount / JOINS_PER_MS });
  // Let the news of the joins thin out.
  cluster.simulation.runFor(REST_MS);
  silence.heal();
  return cluster;
}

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
