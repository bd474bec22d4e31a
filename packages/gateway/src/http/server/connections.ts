/**
 * The open connections of a server, with their limits.
 *
 * Node's own limit refuses the newest connection, so strangers who send nothing could lock out
 * everybody else. Here the oldest stranger gives way, and the read token cannot have them all.
 */
import type { Socket } from "node:net";
import { type HttpClient, isLimited, type Role } from "../request-response.ts";
import { type HttpLimits, readersShare } from "../http-limits.ts";
import { type RetainedBody, ResponseMemoryBudget } from "./response-memory-budget.ts";

type ConnectionLimits = Pick<
  HttpLimits,
  "connections" | "pipelinedRequests" | "pipelinedBytes" | "unreadBytes"
>;

/** What the connections of one server have in common. */
interface Shared {
  readonly hasRoomForReader: () => boolean;
  readonly unsentOf: (role: Role | undefined) => ResponseMemoryBudget;
}

/** One connection. It handles its requests one after the other. */
export class Connection implements HttpClient {
  readonly address: string;
  readonly gone: AbortSignal;
  /** Whether part of an answer is written, so that nothing else may be. */
  isAnswering = false;
  readonly #socket: Socket;
  readonly #limits: ConnectionLimits;
  readonly #shared: Shared;
  #role: Role | undefined;
  #hasEnded = false;
  #isEndWatched = false;
  /** Each with the number of bytes that had arrived with it. The first one is running. */
  readonly #requests: { readonly handle: () => Promise<void>; readonly bytesRead: number }[] = [];

  constructor(socket: Socket, limits: ConnectionLimits, shared: Shared) {
    const closing = new AbortController();
    socket.once("close", () => closing.abort());
    this.address = socket.remoteAddress ?? "";
    this.gone = closing.signal;
    this.#socket = socket;
    this.#limits = limits;
    this.#shared = shared;
  }

  get role(): Role | undefined {
    return this.#role;
  }

  takeRole(role: Role): boolean {
    if (isLimited(role) && !isLimited(this.#role) && !this.#shared.hasRoomForReader()) return false;
    this.#role = role;
    return true;
  }

  watchForEnd(): void {
    this.#isEndWatched = true;
    if (this.#hasEnded) this.destroy();
  }

  /** The client has closed its side. */
  noteEnd(): void {
    this.#hasEnded = true;
    if (this.#isEndWatched) this.destroy();
  }

  /**
   * Handles a request after the earlier ones, unless the client has gone by then.
   *
   * @param handle - never rejects.
   * @returns whether there was room for the request.
   */
  enqueue(handle: () => Promise<void>): boolean {
    const { bytesRead } = this.#socket;
    const waitingBytes = bytesRead - (this.#requests[1]?.bytesRead ?? bytesRead);
    if (this.#requests.length >= this.#limits.pipelinedRequests) return false;
    if (waitingBytes > this.#limits.pipelinedBytes) return false;
    if (this.#requests.push({ handle, bytesRead }) === 1) void this.#handleAll();
    return true;
  }

  /** Counts a long body until it is released. The connection is closed if the body has to give way. */
  retainBody(body: Uint8Array): RetainedBody {
    return this.#shared.unsentOf(this.#role).retain(body, () => this.destroy());
  }

  /** Closes the connection after this time. @returns a function that keeps it open after all. */
  destroyAfter(delayMs: number): () => void {
    const timer = setTimeout(() => this.destroy(), delayMs).unref();
    return () => clearTimeout(timer);
  }

  destroy(): void {
    this.#socket.destroy();
  }

  async #handleAll(): Promise<void> {
    while (!this.#socket.destroyed && this.#requests[0] !== undefined) {
      await this.#requests[0].handle();
      this.#requests.shift();
      this.#isEndWatched = false;
    }
    this.#requests.length = 0;
  }
}

/** All connections, the oldest first. */
export class Connections implements Iterable<Connection> {
  readonly #limits: ConnectionLimits;
  /** By the addresses of both ends: a TLS socket has them in common with the socket below it. */
  readonly #open = new Map<string, Connection>();
  /** Each role has its own, so that the read token cannot push out the answers of the full token. */
  readonly #unsent = new Map<Role | undefined, ResponseMemoryBudget>();

  constructor(limits: ConnectionLimits) {
    this.#limits = limits;
  }

  /**
   * The connection of a socket. A new one is added if there is room, and closed otherwise.
   *
   * @returns `undefined` if it is closed.
   */
  of(socket: Socket): Connection | undefined {
    if (socket.destroyed) return undefined;
    const ends = `${socket.remoteAddress} ${socket.remotePort} ${socket.localAddress}`;
    const known = this.#open.get(ends);
    if (known !== undefined) return known;
    // A socket has no address if the client has gone already.
    if (socket.remoteAddress === undefined || !this.#makeRoom()) {
      socket.destroy();
      return undefined;
    }
    const connection = new Connection(socket, this.#limits, {
      hasRoomForReader: () => this.#hasRoomForReader(),
      unsentOf: (role) => this.#unsentOf(role),
    });
    this.#open.set(ends, connection);
    socket.once("close", () => {
      if (this.#open.get(ends) === connection) this.#open.delete(ends);
    });
    return connection;
  }

  [Symbol.iterator](): Iterator<Connection> {
    return this.#open.values();
  }

  #hasRoomForReader(): boolean {
    const limit = readersShare(this.#limits.connections);
    if (this.#open.size <= limit) return true;
    return [...this].filter(({ role }) => isLimited(role)).length < limit;
  }

  #unsentOf(role: Role | undefined): ResponseMemoryBudget {
    const unsent = this.#unsent.get(role) ?? new ResponseMemoryBudget(this.#limits.unreadBytes);
    this.#unsent.set(role, unsent);
    return unsent;
  }

  #makeRoom(): boolean {
    if (this.#open.size < this.#limits.connections) return true;
    for (const [ends, connection] of this.#open) {
      if (connection.role !== undefined) continue;
      this.#open.delete(ends);
      connection.destroy();
      return true;
    }
    return false;
  }
}
