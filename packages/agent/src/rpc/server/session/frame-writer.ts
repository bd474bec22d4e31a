/** Writes the frames of one connection to its socket, as long as the socket has room. */
import type { Socket } from "node:net";
import { joinFrames } from "../../codec/frame-codec.ts";
import type { RpcConnection } from "./rpc-connection.ts";

/** If this many bytes wait in the socket, no more frames are written. */
const SOCKET_BYTES_LIMIT = 64 * 1024;
/** Larger frames are split into chunks, so that a partly sent frame counts as progress. */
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

  /** Writes waiting frames. @returns whether anything was written. */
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

  /** Takes frames while there is room for at least one byte. The last frame may be longer. */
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
      // Request a callback only if the chunk was buffered, because each callback costs an extra
      // tick.
      if (this.#socket.writableLength > 0) this.#socket.write(NO_BYTES, this.#onProgress);
    }
  }
}
