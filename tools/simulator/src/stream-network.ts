/**
 * Simulates TCP as a program sees it: bytes arrive in order, at random times and in random pieces, or there
 * is an error.
 *
 * - Lost packets only cause delays: a segment is sent again after 200, 400, 800 … ms, a connection request
 *   after 1, 2, 4 … s.
 * - If a link is cut or a machine has ended, a stream stops. It continues if the link is repaired in time.
 *   Otherwise the sender gives up.
 * - When a process ends, its connections are closed. When a machine ends, the other side does not notice.
 * - A member that sends to a connection that the other side has closed gets a reset.
 *
 * Simplified: segments that were sent before a link is cut still arrive, and windows are counted, not
 * advertised. Source: RFC 9293 §3.5, §3.6; RFC 6298 §2; the constants are those of Linux.
 *
 * Read next: `stream-side.ts`.
 */
import type { NetworkPort } from "./network-port.ts";
import type { World } from "./packet-network.ts";
import type { Endpoint, StreamEvent, StreamFailure, StreamId } from "./protocol-core.ts";
import { StreamSide } from "./stream-side.ts";

export interface StreamNetworkOptions {
  /**
   * The size of the pieces in which bytes arrive; default 1 to 65,536. Small and large sizes are equally
   * likely.
   */
  readonly minChunkBytes?: number;
  readonly maxChunkBytes?: number;
  /** How long a sender tries if the other side does not answer; default 924,600 (`tcp_retries2` = 15). */
  readonly giveUpMs?: number;
  /**
   * How many bytes a kernel keeps while the core does not read; default 4 MiB. More bytes wait at the
   * sender.
   */
  readonly receiveBufferBytes?: number;
  /** How many connections a kernel accepts while the core does not run; default 511. More get no answer. */
  readonly acceptBacklog?: number;
}

const FIRST_DIAL_RETRY_MS = 1_000;
const FIRST_RETRY_MS = 200;
const MAX_RETRY_MS = 120_000;

/** Carries streams. */
export class StreamNetwork {
  readonly #world: World;
  readonly #options: Required<StreamNetworkOptions>;
  /** The streams of each member, by the member's index. */
  readonly #sides: (Map<StreamId, StreamSide> | undefined)[] = [];
  #lastAcceptedId = 0;
  /** By the member's index: how many connections its kernel has accepted before its core knows them. */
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

  /** How many connections a member's kernel has. */
  openCount(port: NetworkPort): number {
    return this.#sides[port.index]?.size ?? 0;
  }

  /** Opens a connection. The member gets `opened` or `failed`. */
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
    this.#hold(side);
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

  /** Sends all waiting bytes, then closes the connection. */
  close(port: NetworkPort, streamId: StreamId): void {
    const side = this.#find(port, streamId);
    if (side === undefined) return;
    side.isHeard = false;
    if (side.state === "dialling") return this.#forget(side);
    side.state = "closing";
    side.isEndPending = true;
    this.#pump(side);
  }

  /** Closes a connection at once. The other side gets a reset, if it can be reached. */
  reset(port: NetworkPort, streamId: StreamId): void {
    const side = this.#find(port, streamId);
    if (side === undefined) return;
    side.isHeard = false;
    this.#forget(side);
    this.#sendReset(side);
  }

  /**
   * Ends all streams of a member whose process or machine has ended. After the end of a process, its kernel
   * sends some of the waiting bytes and closes the connections. After the end of a machine, nothing is
   * sent.
   */
  abandon(port: NetworkPort, scope: "process" | "machine"): void {
    for (const side of this.#sides[port.index]?.values() ?? []) {
      side.isHeard = false;
      if (scope === "process" && this.#canPump(side)) {
        const rest = side.takePending();
        this.#sendAll(side, rest.subarray(0, port.random.below(rest.length + 1)));
        if (port.random.chance(0.5)) this.#sendEnd(side);
        else this.#sendReset(side);
      }
      this.#forget(side);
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
    if (connections === "dropped" || !this.#gets(side.port, target)) return;
    clock.at(nowMs + this.#latencyMs(side.port, target), () => this.#requested(side, target));
  }

  /** The connection request has reached the machine of `target`. */
  #requested(side: StreamSide, target: NetworkPort): void {
    const { clock, addresses } = this.#world;
    if (!target.isMachineUp || side.peer !== undefined || !this.#gets(target, side.port)) return;
    const answerMs = clock.nowMs + this.#latencyMs(target, side.port);
    if (!target.isProcessUp || addresses.portAt(side.remote) !== target) {
      return this.#refuse(side, answerMs);
    }
    // If too many connections wait, the kernel ignores the request, and the other side tries again.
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
    accepted.lastArrivalMs = answerMs;
    side.peer = accepted;
    this.#hold(accepted);
    target.traffic.streamsAccepted += 1;
    // Send the answer before calling the core, which may write at once: the answer must arrive first.
    clock.at(answerMs, () => this.#answered(side, accepted));
    this.#tell(accepted, {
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

  #answered(side: StreamSide, accepted: StreamSide): void {
    // The member has given up this connection, so its kernel sends a reset.
    if (side.state !== "dialling") return this.#sendResetTo(accepted, side.port);
    this.#settleDial(side);
    side.state = "open";
    this.#tell(side, { kind: "opened", streamId: side.streamId });
    this.#pump(side);
  }

  /** Sends as many waiting bytes as possible now. */
  #pump(side: StreamSide): void {
    const { peer, state } = side;
    if (peer === undefined || state === "dialling" || state === "gone") return;
    if (side.retry !== undefined) return;
    if (side.pending.length === 0 && !side.isEndPending) return;
    if (!this.#isReachable(side.port, peer.port)) return this.#stall(side);
    side.stalledSinceMs = Number.NaN;
    side.retryCount = 0;
    if (side.pending.length > 0) {
      // If the receiving kernel has no room, the sender continues when the core has read.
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
    this.#forget(side);
  }

  #sendAll(side: StreamSide, bytes: Uint8Array): void {
    const { random } = side.port;
    // Every order of magnitude is equally likely.
    const least = Math.log(this.#options.minChunkBytes);
    const greatest = Math.log(this.#options.maxChunkBytes);
    for (let offset = 0; offset < bytes.length;) {
      const size = Math.round(Math.exp(random.between(least, greatest)));
      const chunk = bytes.subarray(offset, offset + Math.max(1, size));
      offset += chunk.length;
      if (side.peer !== undefined) side.peer.unreadBytes += chunk.length;
      this.#schedule(side, (peer) => {
        if (peer.state === "open" && peer.isHeard) {
          peer.port.traffic.streamBytesReceived += chunk.length;
          this.#tell(peer, { kind: "data", streamId: peer.streamId, bytes: chunk });
        } else {
          peer.unreadBytes -= chunk.length;
          this.#sendResetTo(side, peer.port);
        }
      });
    }
  }

  #sendEnd(side: StreamSide): void {
    this.#schedule(side, (peer) => {
      if (peer.state === "open") this.#tell(peer, { kind: "ended", streamId: peer.streamId });
    });
  }

  #sendReset(side: StreamSide): void {
    const { peer } = side;
    if (peer === undefined || !this.#isReachable(side.port, peer.port)) return;
    this.#schedule(side, (other) => this.#broken(other));
  }

  /** The kernel of `from` does not know the connection, and sends a reset to `side`. It may get lost. */
  #sendResetTo(side: StreamSide, from: NetworkPort): void {
    if (!from.isMachineUp || !this.#isReachable(from, side.port)) return;
    const { clock } = this.#world;
    clock.at(clock.nowMs + this.#travelMs(from, side.port), () => this.#broken(side));
  }

  #broken(side: StreamSide): void {
    this.#fail(side, { code: "reset", message: "connection reset by the other side" });
  }

  /** Runs `arrive` at the other side, after everything that was sent before has arrived. */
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
    const giveUpAtMs = side.stalledSinceMs + this.#options.giveUpMs;
    side.retryCount += 1;
    side.retry = clock.at(Math.min(nowMs + retryMs, giveUpAtMs), (atMs) => {
      side.retry = undefined;
      if (atMs < giveUpAtMs || this.#canPump(side)) this.#pump(side);
      else this.#fail(side, { code: "timed-out", message: "the other side does not answer" });
    });
  }

  #canPump(side: StreamSide): boolean {
    return side.peer !== undefined && this.#isReachable(side.port, side.peer.port);
  }

  /** Ends one side. Its core gets the failure, unless it has closed the connection. */
  #fail(side: StreamSide, failure: StreamFailure): void {
    if (side.state === "gone") return;
    this.#forget(side);
    this.#tell(side, { kind: "failed", streamId: side.streamId, failure });
  }

  #tell(side: StreamSide, event: StreamEvent): void {
    if (side.isHeard) side.port.receiveStreamEvent(event, side);
  }

  /** Whether packets can arrive in both directions, because data needs an acknowledgement. */
  #isReachable(from: NetworkPort, to: NetworkPort): boolean {
    const { rules } = this.#world;
    return (
      to.isMachineUp &&
      rules.between(from.index, to.index).streamLossRatio < 1 &&
      rules.between(to.index, from.index).streamLossRatio < 1
    );
  }

  /** Whether a single packet arrives. */
  #gets(from: NetworkPort, to: NetworkPort): boolean {
    const { streamLossRatio } = this.#world.rules.between(from.index, to.index);
    return to.isMachineUp && !from.random.chance(streamLossRatio);
  }

  #latencyMs(from: NetworkPort, to: NetworkPort): number {
    const { extraLatencyMs } = this.#world.rules.between(from.index, to.index);
    return this.#world.latency(from.index, to.index, from.random) + extraLatencyMs;
  }

  /** The travel time of a segment, with a random number of retransmissions. */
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

  #hold(side: StreamSide): void {
    const { index } = side.port;
    const sides = this.#sides[index] ?? new Map<StreamId, StreamSide>();
    sides.set(side.streamId, side);
    this.#sides[index] = sides;
  }

  #find(port: NetworkPort, streamId: StreamId): StreamSide | undefined {
    const side = this.#sides[port.index]?.get(streamId);
    return side?.isHeard === true ? side : undefined;
  }

  #settleDial(side: StreamSide): void {
    if (side.dialDeadline !== undefined) this.#world.clock.cancel(side.dialDeadline);
    if (side.retry !== undefined) this.#world.clock.cancel(side.retry);
    side.dialDeadline = undefined;
    side.retry = undefined;
  }

  #forget(side: StreamSide): void {
    this.#settleDial(side);
    side.state = "gone";
    side.pending = [];
    side.isEndPending = false;
    this.#sides[side.port.index]?.delete(side.streamId);
  }
}
