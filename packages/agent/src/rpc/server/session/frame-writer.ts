/**
 * Writes one connection's frames (encoded messages) to its socket while the socket buffer has
 * capacity.
 */
import type { Socket } from "node:net";
import { joinFrames } from "../../codec/frame-codec.ts";
import type { RpcConnection } from "./rpc-connection.ts";

/**
 * The high-water mark of the socket's write buffer. No frames are written while this many bytes are
 * buffered.
 */
const SOCKET_BYTES_LIMIT = 64 * 1024;
/**
 * The maximum size of one socket write. Each completed chunk restarts the write timeout, so a
 * client that slowly reads a large frame is not disconnected.
 */
const CHUNK_BYTES = 64 * 1024;
const NO_BYTES = new Uint8Array(0);

type FrameSource = Pick<RpcConnection, "takeFrame">;

export class FrameWriter {
  readonly #socket: Socket;
  readonly #source: FrameSource;
  readonly #onProgress: () => void;

  /** @param onProgress - called when a buffered chunk has been flushed to the kernel. */
  constructor(socket: Socket, source: FrameSource, onProgress: () => void) {
    this.#socket = socket;
    this.#source = source;
    this.#onProgress = onProgress;
  }

  /** Writes queued frames until the socket buffer is full. Returns whether anything was written. */
  pump(nowMs: number): boolean {
    let hasSent = false;
    while (this.#socket.writable) {
      const frames = this.#takeFrames(SOCKET_BYTES_LIMIT - this.#socket.writableLength, nowMs);
      if (frames.length === 0) break;
      this.#write(joinFrames(frames));
      hasSent = true;
    }
    return hasSent;
  }

  /**
   * Dequeues frames until their total size reaches `roomBytes`. The last frame may overshoot that
   * size.
   */
  #takeFrames(roomBytes: number, nowMs: number): Uint8Array[] {
    const frames: Uint8Array[] = [];
    for (let left = roomBytes; left > 0;) {
      const frame = this.#source.takeFrame(nowMs);
      if (frame === undefined) break;
      frames.push(frame);
      left -= frame.length;
    }
    return frames;
  }

  #write(bytes: Uint8Array): void {
    const fitsOneChunk = bytes.length <= CHUNK_BYTES;
    for (let at = 0; at < bytes.length; at += CHUNK_BYTES) {
      this.#socket.write(fitsOneChunk ? bytes : bytes.subarray(at, at + CHUNK_BYTES));
      // A write callback costs an extra tick, so use one only if the socket had to buffer the
      // chunk. The callback of this empty write runs once the chunk has been flushed.
      if (this.#socket.writableLength > 0) this.#socket.write(NO_BYTES, this.#onProgress);
    }
  }
}
