/**
 * Simulates TCP at the socket level: bytes arrive in order, with random delays and chunk sizes.
 *
 * Packet loss only adds delay. Segments are retransmitted after 200, 400, 800, … ms, and SYNs after
 * 1, 2, 4, … s. If the peer is unreachable, a stream stalls until the link recovers or the sender
 * times out. A process crash closes its connections, whereas a machine crash leaves them half-open.
 * Writing to a connection that the peer has closed causes a reset.
 *
 * Two things are simplified: in-flight segments still arrive after a link goes down, and a sender
 * knows the peer's receive window immediately instead of learning it from ACKs.
 *
 * Source: RFC 9293 §3.5, §3.6; RFC 6298 §2. The constants match Linux.
 */
import type { NetworkPort } from "./network-port.ts";
import type { World } from "./packet-network.ts";
import type { Endpoint, StreamEvent, StreamFailure, StreamId } from "./protocol-core.ts";
import { StreamSide } from "./stream-side.ts";

export interface StreamNetworkOptions {
  /**
   * The minimum size of the chunks in which a receiver gets data, in bytes. Chunk sizes are drawn
   * from a log-uniform distribution. Default 1.
   */
  readonly minChunkBytes?: number;
  /** The maximum size of a received chunk, in bytes. Default 65,536. */
  readonly maxChunkBytes?: number;
  /**
   * How long a sender keeps retransmitting to an unreachable peer before the connection fails, in
   * ms. Default 924,600, which matches Linux's `tcp_retries2` of 15.
   */
  readonly giveUpMs?: number;
  /** The receive window in bytes. Data beyond it stays queued at the sender. Default 4 MiB. */
  readonly receiveBufferBytes?: number;
  /** The listen backlog. Connection attempts are ignored while it is full. Default 511. */
  readonly acceptBacklog?: number;
}

const FIRST_DIAL_RETRY_MS = 1_000;
const FIRST_RETRY_MS = 200;
const MAX_RETRY_MS = 120_000;

/** The simulated TCP network. */
export class StreamNetwork {
  readonly #world: World;
  readonly #options: Required<StreamNetworkOptions>;
  /** The streams of each member, by the member's index. */
  readonly #sides: (Map<StreamId, StreamSide> | undefined)[] = [];
  #lastAcceptedId = 0;
  /** The number of connections in each member's accept queue, by member index. */
  readonly #backlog: number[] = [];
  readonly #delivered = (side: StreamSide, event: StreamEvent): void => {
    const { index } = side.port;
    if (event.kind === "accepted") this.#backlog[index] = (this.#backlog[index] ?? 1) - 1;
    if (event.kind === "data" && side.peer !== undefined) this.#pump(side.peer);
  };

  /** @throws {RangeError} if the chunk sizes are not 1 ≤ min ≤ max. */
  constructor(world: World, options: StreamNetworkOptions = {}) {
    this.#world = world;
    this.#options = {
      minChunkBytes: 1,
      maxChunkBytes: 65_536,
      giveUpMs: 924_600,
      receiveBufferBytes: 4 * 1024 * 1024,
      acceptBacklog: 511,
      ...options,
    };
    const { maxChunkBytes, minChunkBytes } = this.#options;
    if (!(minChunkBytes >= 1 && maxChunkBytes >= minChunkBytes)) {
      throw new RangeError(`chunks of ${minChunkBytes} to ${maxChunkBytes} bytes make no sense`);
    }
  }

  /** Returns the number of open TCP connections on a member. */
  openCount(port: NetworkPort): number {
    return this.#sides[port.index]?.size ?? 0;
  }

  /** Starts connecting to `remote`. The member later receives an `opened` or a `failed` event. */
  dial(port: NetworkPort, streamId: StreamId, remote: Endpoint, timeoutMs: number): void {
    const { clock } = this.#world;
    port.traffic.streamsDialled += 1;
    const side = new StreamSide({
      port,
      streamId,
      remote,
      state: "dialling",
      delivered: this.#delivered,
    });
    this.#register(side);
    side.dialDeadline = clock.at(clock.nowMs + timeoutMs, () =>
      this.#fail(side, { code: "timed-out", message: `no connection within ${timeoutMs} ms` }),
    );
    this.#attempt(side, FIRST_DIAL_RETRY_MS);
  }

  /** Sends bytes. Ignored if the stream is closed, broken or unknown. */
  write(port: NetworkPort, streamId: StreamId, bytes: Uint8Array): void {
    const side = this.#find(port, streamId);
    if (side === undefined || bytes.length === 0) return;
    port.traffic.streamBytesSent += bytes.length;
    side.pending.push(bytes);
    this.#pump(side);
  }

  /** Flushes pending data, then closes the connection. */
  close(port: NetworkPort, streamId: StreamId): void {
    const side = this.#find(port, streamId);
    if (side === undefined) return;
    side.deliversEvents = false;
    if (side.state === "dialling") return this.#release(side);
    side.state = "closing";
    side.isEndPending = true;
    this.#pump(side);
  }

  /** Aborts a connection, and sends a reset if the peer is reachable. */
  reset(port: NetworkPort, streamId: StreamId): void {
    const side = this.#find(port, streamId);
    if (side === undefined) return;
    side.deliversEvents = false;
    this.#release(side);
    this.#sendReset(side);
  }

  /**
   * Tears down a crashed member's streams. After a process crash, the kernel sends a random prefix
   * of the pending data, followed by a FIN or reset. After a machine crash, nothing is sent.
   */
  abandon(port: NetworkPort, scope: "process" | "machine"): void {
    for (const side of this.#sides[port.index]?.values() ?? []) {
      side.deliversEvents = false;
      if (scope === "process" && this.#canPump(side)) {
        const rest = side.takePending();
        this.#sendAll(side, rest.subarray(0, port.random.below(rest.length + 1)));
        if (port.random.chance(0.5)) this.#sendEnd(side);
        else this.#sendReset(side);
      }
      this.#release(side);
    }
    this.#backlog[port.index] = 0;
  }

  #attempt(side: StreamSide, retryMs: number): void {
    if (side.state !== "dialling") return;
    const { clock, addresses } = this.#world;
    const { nowMs } = clock;
    const target = addresses.portAt(side.remote) ?? addresses.anyAt(side.remote.address);
    side.retry = clock.at(nowMs + retryMs, () =>
      this.#attempt(side, Math.min(retryMs * 2, MAX_RETRY_MS)),
    );
    if (target === undefined) return;
    const { connections } = this.#world.rules.between(side.port.index, target.index);
    if (connections === "refused")
      return this.#refuse(side, nowMs + this.#latencyMs(side.port, target));
    if (connections === "dropped" || !this.#isPacketDelivered(side.port, target)) return;
    clock.at(nowMs + this.#latencyMs(side.port, target), () => this.#handleSyn(side, target));
  }

  /** Handles the arrival of a SYN at the target machine. */
  #handleSyn(side: StreamSide, target: NetworkPort): void {
    const { clock, addresses } = this.#world;
    if (
      !target.isMachineUp ||
      side.peer !== undefined ||
      !this.#isPacketDelivered(target, side.port)
    )
      return;
    const replyAtMs = clock.nowMs + this.#latencyMs(target, side.port);
    if (!target.isProcessUp || addresses.portAt(side.remote) !== target) {
      return this.#refuse(side, replyAtMs);
    }
    // Drop the SYN if the accept queue is full. The client will retransmit it.
    if ((this.#backlog[target.index] ?? 0) >= this.#options.acceptBacklog) return;
    this.#backlog[target.index] = (this.#backlog[target.index] ?? 0) + 1;
    this.#lastAcceptedId += 2;
    const accepted = new StreamSide({
      port: target,
      streamId: this.#lastAcceptedId,
      remote: side.port.endpoint,
      state: "open",
      delivered: this.#delivered,
    });
    accepted.peer = side;
    accepted.lastArrivalMs = replyAtMs;
    side.peer = accepted;
    this.#register(accepted);
    target.traffic.streamsAccepted += 1;
    // Schedule the SYN-ACK first, so that it precedes any data that the core writes on accept.
    clock.at(replyAtMs, () => this.#handleSynAck(side, accepted));
    this.#notify(accepted, {
      kind: "accepted",
      streamId: accepted.streamId,
      remote: side.port.endpoint,
    });
  }

  #refuse(side: StreamSide, atMs: number): void {
    this.#world.clock.at(atMs, () => {
      if (side.state !== "dialling") return;
      this.#fail(side, { code: "refused", message: "connection refused" });
    });
  }

  #handleSynAck(side: StreamSide, accepted: StreamSide): void {
    // The client has already abandoned the attempt, so its kernel replies with a reset.
    if (side.state !== "dialling") return this.#sendResetTo(accepted, side.port);
    this.#cancelTimers(side);
    side.state = "open";
    this.#notify(side, { kind: "opened", streamId: side.streamId });
    this.#pump(side);
  }

  /** Sends as much pending data as the link and the peer's receive window allow. */
  #pump(side: StreamSide): void {
    const { peer, state } = side;
    if (peer === undefined || state === "dialling" || state === "gone") return;
    if (side.retry !== undefined) return;
    if (side.pending.length === 0 && !side.isEndPending) return;
    if (!this.#isReachable(side.port, peer.port)) return this.#stall(side);
    side.stalledSinceMs = Number.NaN;
    side.retryCount = 0;
    if (side.pending.length > 0) {
      // Flow control: when the receive window is full, wait until the receiving core reads.
      const unreadBytes = peer.state === "open" ? peer.unreadBytes : 0;
      const room = this.#options.receiveBufferBytes - unreadBytes;
      if (room <= 0) return;
      const whole = side.takePending();
      this.#sendAll(side, whole.subarray(0, room));
      if (whole.length > room) {
        side.pending.push(whole.subarray(room));
        return;
      }
    }
    if (!side.isEndPending) return;
    side.isEndPending = false;
    this.#sendEnd(side);
    this.#release(side);
  }

  #sendAll(side: StreamSide, bytes: Uint8Array): void {
    const { random } = side.port;
    // Chunk sizes are log-uniform, so that both tiny and large chunks are common.
    const logMin = Math.log(this.#options.minChunkBytes);
    const logMax = Math.log(this.#options.maxChunkBytes);
    for (let offset = 0; offset < bytes.length;) {
      const size = Math.round(Math.exp(random.between(logMin, logMax)));
      const chunk = bytes.subarray(offset, offset + Math.max(1, size));
      offset += chunk.length;
      if (side.peer !== undefined) side.peer.unreadBytes += chunk.length;
      this.#schedule(side, (peer) => {
        if (peer.state === "open" && peer.deliversEvents) {
          peer.port.traffic.streamBytesReceived += chunk.length;
          this.#notify(peer, { kind: "data", streamId: peer.streamId, bytes: chunk });
        } else {
          peer.unreadBytes -= chunk.length;
          this.#sendResetTo(side, peer.port);
        }
      });
    }
  }

  #sendEnd(side: StreamSide): void {
    this.#schedule(side, (peer) => {
      if (peer.state === "open") this.#notify(peer, { kind: "ended", streamId: peer.streamId });
    });
  }

  #sendReset(side: StreamSide): void {
    const { peer } = side;
    if (peer === undefined || !this.#isReachable(side.port, peer.port)) return;
    this.#schedule(side, (other) => this.#handleReset(other));
  }

  /**
   * Sends a reset to `side` from the machine `from`, whose end of the connection no longer exists.
   * Nothing is sent if that machine or the link is down.
   */
  #sendResetTo(side: StreamSide, from: NetworkPort): void {
    if (!from.isMachineUp || !this.#isReachable(from, side.port)) return;
    const { clock } = this.#world;
    clock.at(clock.nowMs + this.#travelMs(from, side.port), () => this.#handleReset(side));
  }

  #handleReset(side: StreamSide): void {
    this.#fail(side, { code: "reset", message: "connection reset by the other side" });
  }

  /** Schedules `arrive` for when a segment reaches the peer, preserving the order of segments. */
  #schedule(side: StreamSide, arrive: (peer: StreamSide) => void): void {
    const { peer } = side;
    if (peer === undefined) return;
    const { clock } = this.#world;
    const arrivalMs = clock.nowMs + this.#travelMs(side.port, peer.port);
    side.lastArrivalMs = Math.max(side.lastArrivalMs, arrivalMs);
    clock.at(side.lastArrivalMs, () => {
      if (peer.port.isMachineUp) arrive(peer);
    });
  }

  #stall(side: StreamSide): void {
    const { clock } = this.#world;
    const { nowMs } = clock;
    if (!side.isStalled) side.stalledSinceMs = nowMs;
    const retryMs = Math.min(FIRST_RETRY_MS * 2 ** side.retryCount, MAX_RETRY_MS);
    const timeoutAtMs = side.stalledSinceMs + this.#options.giveUpMs;
    side.retryCount += 1;
    side.retry = clock.at(Math.min(nowMs + retryMs, timeoutAtMs), (atMs) => {
      side.retry = undefined;
      if (atMs < timeoutAtMs || this.#canPump(side)) this.#pump(side);
      else this.#fail(side, { code: "timed-out", message: "the other side does not answer" });
    });
  }

  #canPump(side: StreamSide): boolean {
    return side.peer !== undefined && this.#isReachable(side.port, side.peer.port);
  }

  /** Fails one end of a connection, and notifies its core unless the core has closed the stream. */
  #fail(side: StreamSide, failure: StreamFailure): void {
    if (side.state === "gone") return;
    this.#release(side);
    this.#notify(side, { kind: "failed", streamId: side.streamId, failure });
  }

  #notify(side: StreamSide, event: StreamEvent): void {
    if (side.deliversEvents) side.port.receiveStreamEvent(event, side);
  }

  /** Whether TCP can make progress. Both directions must work, because data needs ACKs. */
  #isReachable(from: NetworkPort, to: NetworkPort): boolean {
    const { rules } = this.#world;
    return (
      to.isMachineUp &&
      rules.between(from.index, to.index).streamLossRatio < 1 &&
      rules.between(to.index, from.index).streamLossRatio < 1
    );
  }

  /** Randomly decides whether a packet is delivered, based on the link's loss rate. */
  #isPacketDelivered(from: NetworkPort, to: NetworkPort): boolean {
    const { streamLossRatio } = this.#world.rules.between(from.index, to.index);
    return to.isMachineUp && !from.random.chance(streamLossRatio);
  }

  #latencyMs(from: NetworkPort, to: NetworkPort): number {
    const { extraLatencyMs } = this.#world.rules.between(from.index, to.index);
    return this.#world.latency(from.index, to.index, from.random) + extraLatencyMs;
  }

  /** Samples a segment's latency, including the delay of any retransmissions. */
  #travelMs(from: NetworkPort, to: NetworkPort): number {
    const { streamLossRatio } = this.#world.rules.between(from.index, to.index);
    let delayMs = this.#latencyMs(from, to);
    let retryMs = FIRST_RETRY_MS;
    while (retryMs < MAX_RETRY_MS && from.random.chance(streamLossRatio)) {
      delayMs += retryMs;
      retryMs *= 2;
    }
    return delayMs;
  }

  #register(side: StreamSide): void {
    const { index } = side.port;
    const sides = this.#sides[index] ?? new Map<StreamId, StreamSide>();
    sides.set(side.streamId, side);
    this.#sides[index] = sides;
  }

  #find(port: NetworkPort, streamId: StreamId): StreamSide | undefined {
    const side = this.#sides[port.index]?.get(streamId);
    return side?.deliversEvents === true ? side : undefined;
  }

  #cancelTimers(side: StreamSide): void {
    if (side.dialDeadline !== undefined) this.#world.clock.cancel(side.dialDeadline);
    if (side.retry !== undefined) this.#world.clock.cancel(side.retry);
    side.dialDeadline = undefined;
    side.retry = undefined;
  }

  #release(side: StreamSide): void {
    this.#cancelTimers(side);
    side.state = "gone";
    side.pending = [];
    side.isEndPending = false;
    this.#sides[side.port.index]?.delete(side.streamId);
  }
}
