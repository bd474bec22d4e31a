/** The gossip port: datagrams and streams, with and without encryption. */
import {
  encodeMessage,
  encodeStream,
  openPacket,
  type PacketSettings,
  sealPacket,
} from "@x/swim/wire";
import { sealFrame } from "../../../../packages/swim/src/wire/stream-frame.ts";
import { allTargets } from "../fuzz/all-targets.ts";
import { ClusterView, connectToAgent, gossipSettings, streamReply } from "./cluster-view.ts";
import { EVENT_PREFIX, GossipGenerator } from "./gossip-messages.ts";
import { DatagramClient } from "./sockets.ts";
import { KEY, NAME, PORTS } from "./subject-agent.ts";
import type { Session, Surface } from "./surface.ts";

const PLAIN = gossipSettings(false);
const DELIVERY = new RegExp(`name:"${EVENT_PREFIX}`);
const BARRIER_EVENT = "barrier";
/** The sequence number of the first barrier ping, far from those of the inputs. */
const FIRST_BARRIER = 1_234_567_000;

export function datagramSurface(isEncrypted: boolean): Surface {
  const settings = gossipSettings(isEncrypted);
  const corpus = allTargets.datagram.recorded();
  const seal = (bytes: Uint8Array): Uint8Array => {
    if (!isEncrypted || bytes.length === 0) return bytes;
    const variant = bytes.length % 4;
    return sealPacket([bytes], settings, { compress: variant < 2, checksum: variant % 2 === 0 });
  };
  return {
    isEncrypted,
    families: [
      (random, progress) => {
        const parts = new GossipGenerator(random, progress).datagramMessages().map(encodeMessage);
        const options = { compress: random.chance(0.5), checksum: random.chance(0.2) };
        return [...parts, sealPacket(parts, PLAIN, options)];
      },
      () => corpus,
    ],
    enlarge: allTargets.datagram.enlarge,
    success: DELIVERY,
    treatmentOf: () => "write",
    async open() {
      const effects = await followEffects(settings);
      const client = new DatagramClient(PORTS.gossip, (packet) => ackNumbers(packet, settings));
      let barrierCount = 0;
      const send = (bytes: Uint8Array): Promise<void> => {
        const sequenceNumber = FIRST_BARRIER + barrierCount++;
        const ping = seal(encodeMessage({ kind: "ping", sequenceNumber, node: NAME }));
        return client.send(seal(bytes), ping, (acked) => acked === sequenceNumber);
      };
      return {
        send,
        async observe(bytes) {
          await send(bytes);
          return { ...(await effects()), acks: client.take() };
        },
        close: () => client.close(),
      };
    },
  };
}

export function streamSurface(isEncrypted: boolean): Surface {
  const settings = gossipSettings(isEncrypted);
  const corpus = allTargets.stream.recorded();
  const send = (bytes: Uint8Array) =>
    streamReply(isEncrypted ? sealFrame(bytes, KEY, settings) : bytes, settings);
  return {
    isEncrypted,
    families: [
      (random, progress) =>
        new GossipGenerator(random, progress)
          .streamMessages()
          .map((each) =>
            encodeStream(each, PLAIN, { role: "dialler", compress: random.chance(0.2) }),
          ),
      () => corpus,
    ],
    enlarge: allTargets.stream.enlarge,
    success: DELIVERY,
    treatmentOf: () => "write",
    async open(): Promise<Session> {
      const effects = await followEffects(settings);
      return {
        send,
        async observe(bytes) {
          const reply = await send(bytes);
          // States and anti-entropy responses contain ages and random session IDs.
          const isTimed = reply?.kind === "push-pull" || reply?.kind === "user";
          return { reply: isTimed ? reply.kind : reply, ...(await effects()) };
        },
      };
    },
  };
}

/** The rest of a packet is gossip that the agent has chosen at random. */
function ackNumbers(packet: Uint8Array, settings: PacketSettings): readonly number[] {
  const numbers: number[] = [];
  openPacket(packet, settings, {
    handleMessage(message) {
      if (message.kind === "ack") numbers.push(message.sequenceNumber);
    },
    handleRejected(error) {
      throw error;
    },
  });
  return numbers;
}

/** Returns a function that reports the state changes and deliveries since its last call. */
async function followEffects(settings: PacketSettings): Promise<() => Promise<object>> {
  const client = await connectToAgent();
  const view = new ClusterView(client, settings);
  const subscription = client.events("user,query");
  await subscription.ready;
  const records = subscription[Symbol.asyncIterator]();
  return async () => {
    const changes = await view.changes();
    await client.userEvent(BARRIER_EVENT, "");
    const delivered = [];
    for (;;) {
      const { done, value } = await records.next();
      if (done === true) throw new Error("the event stream has ended");
      if (value.kind !== "user" && value.kind !== "query") continue;
      const { kind, name, lamportTime, payload } = value;
      if (name === BARRIER_EVENT) return { changes, delivered };
      // Timers release coalesced events, and events that follow a gap in their sender's event IDs.
      const isTimed = !name.startsWith(EVENT_PREFIX) || (value.kind === "user" && value.coalesce);
      if (!isTimed) delivered.push({ kind, name, lamportTime, payload });
    }
  };
}
