/** Builds an already converged cluster, which avoids the cost of simulating a mass join. */
import {
  encodeStream,
  defaultWireLimits,
  StreamReader,
  WireState,
  type AliveMessage,
  type PacketSettings,
  type PushPullMessage,
} from "@x/swim/wire";
import { Cluster, type ClusterSetup, type Core, swimOf } from "./cluster.ts";

type Encryption = Pick<PacketSettings, "aead" | "keyring">;

/**
 * How long the new cluster runs before it is returned, so that the alive broadcasts that members
 * send at startup have finished.
 */
const ANNOUNCING_MS = 2_000;
const NO_BYTES = new Uint8Array(0);
/** A stream ID that cannot collide with a connection on the simulated network. */
const STREAM_ID = Number.MAX_SAFE_INTEGER;

/** Creates an idle, converged cluster of members `m0`, `m1`, … with no pending broadcasts. */
export function formAtOnce(memberCount: number, setup: ClusterSetup): Cluster {
  const cluster = new Cluster({ expectedMembers: memberCount, ...setup });
  const names = Array.from({ length: memberCount }, (_, index) => `m${index}`);
  cluster.addAcquainted(names, aliveMessageOf);
  if (setup.layer === "serf") syncWithSeed(cluster, setup);
  cluster.simulation.runFor(ANNOUNCING_MS);
  return cluster;
}

/**
 * Copies the Serf state from `m0`'s join response to every member. Without this step, the members
 * would not share one cluster ID, as they do after a real join.
 */
function syncWithSeed(cluster: Cluster, { aead }: ClusterSetup): void {
  const { keyring } = swimOf(cluster.core("m0"));
  const encryption = keyring && aead ? { keyring, aead } : {};
  const userState = stateForNewcomer(cluster, encryption);
  const message = { kind: "push-pull", isJoin: false, nodes: [], userState } as const;
  const bytes = encoded(message, encryption);
  for (const name of cluster.simulation.names) {
    cluster.simulation.call(name, (core, nowMs) => receive(cluster, core, "m0", bytes, nowMs));
  }
}

/**
 * Makes member `name` receive a push/pull that lists the members in `others` as alive. Once the
 * simulation advances, the member merges these records and gossips them.
 */
export function introduce(
  cluster: Cluster,
  name: string,
  others: readonly string[],
  encryption: Encryption = {},
): void {
  const nodes = others.map((other) => {
    const { address, incarnation, meta, port, versions } = aliveMessageOf(cluster.core(other));
    return { name: other, address, port, meta, incarnation, state: WireState.alive, versions };
  });
  const bytes = encoded(
    { kind: "push-pull", isJoin: false, nodes, userState: NO_BYTES },
    encryption,
  );
  const sender = others.at(-1) ?? name;
  cluster.simulation.call(name, (core, nowMs) => receive(cluster, core, sender, bytes, nowMs));
}

function stateForNewcomer(cluster: Cluster, encryption: Encryption): Uint8Array {
  const join = { kind: "push-pull", isJoin: true, nodes: [], userState: NO_BYTES } as const;
  const response = new StreamReader(settingsWith(encryption), "dialler");
  cluster.simulation.call("m0", (core, nowMs) => {
    receive(cluster, core, "m0", encoded(join, encryption), nowMs);
    // Fire the timers, because the core defers writing a large response.
    core.handleTimeout(nowMs);
    for (const directive of core.takeDirectives()) {
      if (directive.kind === "write-stream") response.push(directive.bytes);
    }
  });
  const state = response.message();
  if (state?.kind !== "push-pull") throw new Error("m0 has not answered a join");
  return state.userState;
}

function receive(
  cluster: Cluster,
  core: Core,
  sender: string,
  bytes: Uint8Array,
  nowMs: number,
): void {
  const streamId = STREAM_ID;
  core.handleStream({ kind: "accepted", streamId, remote: cluster.endpoint(sender) }, nowMs);
  core.handleStream({ kind: "data", streamId, bytes }, nowMs);
  core.handleStream({ kind: "ended", streamId }, nowMs);
}

function encoded(message: PushPullMessage, encryption: Encryption): Uint8Array {
  return encodeStream(message, settingsWith(encryption), { role: "dialler", compress: false });
}

function settingsWith(encryption: Encryption): PacketSettings {
  return {
    label: NO_BYTES,
    skipInboundLabelCheck: false,
    verifyIncoming: false,
    verifyOutgoing: true,
    ...encryption,
    protocolVersion: 2,
    fillRandom: () => {},
    limits: defaultWireLimits,
  };
}

function aliveMessageOf(core: Core): AliveMessage {
  const { addressBytes, endpoint, incarnation, meta, name, versions } = swimOf(core).localMember;
  return {
    kind: "alive",
    incarnation,
    node: name,
    address: addressBytes,
    port: endpoint.port,
    meta,
    versions: Uint8Array.from(Object.values(versions)),
  };
}
