/** Reads and fills the agent's view of its cluster, through RPC and push/pull. */
import { connectRpc, type RpcClient } from "@x/agent/rpc-client";
import {
  encodeStream,
  type PacketSettings,
  type PushPullNode,
  type StreamMessage,
  StreamReader,
} from "@x/swim/wire";
import { decodeMessageOf } from "../../../../packages/serf/src/wire/message-codec.ts";
import { packetSettings } from "../../../../packages/swim/test/harness/packet-settings.ts";
import { canonical } from "./canonical.ts";
import { peerRecord } from "./gossip-messages.ts";
import { exchange, HOST } from "./sockets.ts";
import { KEY, PORTS, TOKEN } from "./subject-agent.ts";

/** The names that the seed corpus asks for, and some that need escaping. */
const POPULATION = ["ip-10-0-1-185.eu-west-1.compute.internal", "wéb/2", "web-1", "a..b", 'q"<\\'];

export function gossipSettings(isEncrypted: boolean): PacketSettings {
  return packetSettings({ keys: isEncrypted ? [KEY] : [] });
}

export function connectToAgent(): Promise<RpcClient> {
  return connectRpc({ address: `${HOST}:${PORTS.rpc}`, authKey: TOKEN });
}

/** Sends bytes to the gossip port over TCP, and decodes the reply, if there is one. */
export async function streamReply(
  request: Uint8Array,
  settings: PacketSettings,
): Promise<StreamMessage | undefined> {
  const reader = new StreamReader(settings, "dialler");
  reader.push(await exchange(PORTS.gossip, request, "half-close"));
  return reader.message();
}

function pushPull(nodes: readonly PushPullNode[], settings: PacketSettings) {
  const message = { kind: "push-pull", isJoin: false, nodes, userState: new Uint8Array() } as const;
  const request = encodeStream(message, settings, { role: "dialler", compress: false });
  return streamReply(request, settings);
}

/** Returns the member records and Lamport clocks that the agent shares with its peers. */
async function sharedState(settings: PacketSettings): Promise<readonly unknown[]> {
  const reply = await pushPull([], settings);
  // The agent rejects every push/pull while a member has incompatible protocol versions.
  if (reply?.kind !== "push-pull") return [{ reply: reply?.kind }];
  const state = decodeMessageOf("push-pull", reply.userState);
  // The query clock is left out, because a rate-limited broadcast of that clock also advances it.
  const { lamportTime, eventLamportTime, statusTimes, leftMembers } = state;
  return [
    ...reply.nodes,
    ...(statusTimes ?? []),
    { leftMembers },
    { lamportTime },
    { eventLamportTime },
  ];
}

/** Tells an encrypted agent about some members that have services. */
export async function populate(): Promise<void> {
  const nodes = POPULATION.map((name, index) => {
    const address =
      index % 2 === 0
        ? Uint8Array.of(127, 0, 1, index + 1)
        : Uint8Array.of(0xfd, ...new Uint8Array(14), index);
    const instance = `${80 + index}:${index === 3 ? "critical" : "passing"}`;
    return peerRecord(name, address, { role: "web", port: "80", "service.web": instance });
  });
  const reply = await pushPull(nodes, gossipSettings(true));
  if (reply?.kind !== "push-pull")
    throw new Error(`the members were rejected: ${canonical(reply)}`);
}

/** Follows the agent's members and Lamport clocks. */
export class ClusterView {
  readonly #client: RpcClient;
  readonly #settings: PacketSettings;
  #facts: readonly string[] = [];

  constructor(client: RpcClient, settings: PacketSettings) {
    this.#client = client;
    this.#settings = settings;
  }

  /** Returns the facts that have appeared (+) and disappeared (-) since the last call. */
  async changes(): Promise<readonly string[]> {
    const before = this.#facts;
    const shared = await sharedState(this.#settings);
    this.#facts = [...shared, ...(await this.#client.members())].map(canonical);
    return [
      ...this.#facts.filter((fact) => !before.includes(fact)).map((fact) => `+${fact}`),
      ...before.filter((fact) => !this.#facts.includes(fact)).map((fact) => `-${fact}`),
    ];
  }
}
