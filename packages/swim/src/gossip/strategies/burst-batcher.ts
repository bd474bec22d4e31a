/**
 * *Gathering*: in a burst of events, a member forwards those of some milliseconds together.
 *
 * The collector takes over only when members have seen many events. If hundreds send one in the same moment, as
 * when all answer "deploy" with "done", each event takes its own way along the ring, and everybody gets a datagram
 * for each. So a member that has just forwarded a few packets keeps the next events for a moment, for each of its
 * targets. A target learns its part of the ring from who has sent the packet, so events of any origin may share one.
 *
 * Senders never wait here. A burst takes up to `WAIT_MS` longer for each hop.
 *
 * Benefit: docs/evidence.md has the figures.
 */
import type { TimerTable } from "../../core/timer-table.ts";
import { TokenBucket } from "../../core/token-bucket.ts";
import type { MemberRecord } from "../../members/member-record.ts";
import { sizeOf, type GossipQueue } from "../gossip-queue.ts";
import type { PacketSender } from "../packet-sender.ts";

/** The longest wait of an event in one member. */
const BATCH_DELAY_MS = 5;
/** This many packets are forwarded at once, and then one in each `WAIT_MS`. */
const UNBATCHED_PACKETS = 2;

interface Packet {
  readonly parts: Uint8Array[];
  bytes: number;
}

/** Forwards events along the ring, in the order in which they came. */
export class BurstBatcher {
  readonly #timers: TimerTable;
  readonly #broadcasts: Pick<GossipQueue, "packetBytes">;
  readonly #sender: Pick<PacketSender, "sendTo" | "sendToAll">;
  readonly #unbatchedTokens = new TokenBucket(1_000 / BATCH_DELAY_MS, { burst: UNBATCHED_PACKETS });
  /** At most one packet waits for each target. */
  readonly #waiting = new Map<MemberRecord, Packet>();

  constructor(
    timers: TimerTable,
    broadcasts: Pick<GossipQueue, "packetBytes">,
    sender: Pick<PacketSender, "sendTo" | "sendToAll">,
  ) {
    this.#timers = timers;
    this.#broadcasts = broadcasts;
    this.#sender = sender;
  }

  /** @param parts - encoded messages that fit into one packet. */
  forward(targets: readonly MemberRecord[], parts: readonly Uint8Array[], nowMs: number): void {
    if (targets.length === 0) return;
    if (this.#waiting.size === 0) {
      if (this.#unbatchedTokens.take(nowMs)) return this.#sender.sendToAll(targets, parts);
      this.#timers.set(nowMs + BATCH_DELAY_MS, () => this.#flush());
    }
    for (const target of targets) for (const part of parts) this.#add(target, part);
  }

  #add(target: MemberRecord, part: Uint8Array): void {
    const bytes = sizeOf([part]);
    const packet = this.#waiting.get(target);
    if (packet !== undefined && packet.bytes + bytes <= this.#broadcasts.packetBytes) {
      packet.parts.push(part);
      packet.bytes += bytes;
      return;
    }
    if (packet !== undefined) this.#sender.sendTo(target, packet.parts);
    this.#waiting.set(target, { parts: [part], bytes });
  }

  #flush(): void {
    for (const [target, { parts }] of this.#waiting) this.#sender.sendTo(target, parts);
    this.#waiting.clear();
  }
}
