/**
 * The program's side of a thread that runs a member.
 *
 * The thread's code comes as one text, so it needs no file, and no bundler has to know of it.
 *
 * Read next: `thread-messages.ts`, `serve-parent-thread.ts`.
 */
import { MessageChannel, receiveMessageOnPort, Worker } from "node:worker_threads";
import { argumentKinds, shownValue } from "../../core/argument-validation.ts";
import { InvariantError, SwimError } from "../../errors.ts";
import { KeyringError } from "../../keyring.ts";
import { PendingCalls } from "../driver/pending-calls.ts";
import {
  Backlog,
  CallState,
  Cell,
  deserializeError,
  resultOf,
  type ParentMessage,
  type ErrorClass,
  type WorkerMessage,
  type Result,
  type OptionProxy,
  type ThreadData,
} from "./thread-messages.ts";

/** What a member in a thread has besides the options of any member. */
export interface ThreadOptions {
  /**
   * If the application is blocked for this long, the member stops responding until the application
   * resumes, so that peers detect the hang. The minimum is 100 ms, and 0 disables the check.
   * Default 0.
   */
  readonly blockedLimitMs?: number;
}

/** How a {@link MemberThread} is made. */
export interface MemberThreadParts extends ThreadOptions {
  /** A script that calls `serveProgram`. */
  readonly code: string;
  /** Further classes of errors that the thread throws, by their `name`. */
  readonly errorClasses?: Readonly<Record<string, ErrorClass>>;
  /** The error of calls after the end. */
  readonly closedError: () => Error;
}

/** The functions among the options of a running call. */
interface Callbacks {
  readonly options: Readonly<Record<string, unknown>>;
  readonly backlogs: ReadonlyMap<string, Int32Array>;
  readonly onDropped: ((option: string, droppedCount: number) => void) | undefined;
  readonly settled: (result: Result) => void;
}

/** A function among the options whose result the thread needs. Its signal aborts when the thread ends. */
type RemoteFunction = (signal: AbortSignal) => unknown;

const ERROR_CLASSES = { TypeError, RangeError, SwimError, KeyringError, InvariantError };
const SHORTEST_BLOCKED_LIMIT_MS = 100;
const LONGEST_BLOCKED_LIMIT_MS = 86_400_000;
/** How often the program shows that it runs, within `blockedLimitMs`. */
const HEARTBEATS_PER_LIMIT = 8;
/** A thread that does not answer within so many waits has died, for example for lack of memory. */
const RESPONSE_WAIT_LIMIT = 30;
const RESPONSE_WAIT_MS = 1_000;

/** Starts the thread of a member, and carries calls to it and their results back. */
export class MemberThread {
  readonly #parts: MemberThreadParts;
  readonly #worker: Worker;
  readonly #results = new MessageChannel();
  readonly #cells = sharedCells();
  readonly #pending = new PendingCalls();
  readonly #running = new Map<number, Callbacks>();
  readonly #heartbeat: NodeJS.Timeout | undefined;
  /** What `read` has returned last. */
  readonly #lastValues = new Map<string, unknown>();
  readonly #ended = new AbortController();
  #lastId = 0;
  #ending: Promise<unknown> | undefined;

  /** @throws {RangeError} naming a wrong limit. */
  constructor(parts: MemberThreadParts) {
    const { blockedLimitMs = 0, code } = parts;
    checkBlockedLimit(blockedLimitMs);
    this.#parts = parts;
    const results = this.#results.port2;
    const workerData: ThreadData = { results, cells: this.#cells, blockedLimitMs };
    // The program's own flags, also in NODE_OPTIONS, may load its modules, or make Node take the code for one.
    this.#worker = new Worker(code, {
      eval: true,
      execArgv: [],
      env: { ...process.env, NODE_OPTIONS: "" },
      workerData,
      transferList: [results],
    });
    this.#worker.on("message", (notice: WorkerMessage) => this.#receive(notice));
    this.#worker.on("error", (error) => void this.#end(error));
    this.#worker.on(
      "exit",
      (status) => void this.#end(new Error(`the thread exited with code ${status}`)),
    );
    if (blockedLimitMs === 0) return;
    this.#heartbeat = setInterval(
      () => this.#sendHeartbeat(),
      blockedLimitMs / HEARTBEATS_PER_LIMIT,
    );
  }

  get isEnded(): boolean {
    return this.#ending !== undefined;
  }

  /** Reads a property or calls a method, and waits for the result. @throws its error. */
  call<Value>(name: string, ...words: readonly unknown[]): Value {
    if (this.isEnded) throw this.#parts.closedError();
    const cells = this.#cells;
    Atomics.compareExchange(cells, Cell.call, CallState.done, CallState.running);
    this.#post({ kind: "now", name, words });
    // Waits are counted and not timed, since this whole process may be stopped for a while.
    for (let count = 0; count < RESPONSE_WAIT_LIMIT; count += 1) {
      this.#sendHeartbeat();
      if (Atomics.wait(cells, Cell.call, CallState.running, RESPONSE_WAIT_MS) === "not-equal")
        break;
    }
    const result = receiveMessageOnPort(this.#results.port1)?.message as Result | undefined;
    if (result !== undefined) return this.#valueOf(result);
    void this.#end(new Error("the thread is not responding"));
    throw this.#parts.closedError();
  }

  /** As `call`, for what can still be read after the end: then it returns its last value. */
  read<Value>(name: string): Value {
    if (!this.isEnded) this.#lastValues.set(name, this.call(name));
    return this.#lastValues.get(name) as Value;
  }

  /**
   * Calls a method that returns a promise. Its options may have a `signal`, and functions. These are
   * called until the promise settles.
   *
   * @param onDropped - told when calls of such a function were dropped, because this program was blocked.
   */
  async request<Value>(
    name: string,
    words: readonly unknown[],
    options: object = {},
    onDropped?: Callbacks["onDropped"],
  ): Promise<Value> {
    if (this.isEnded) throw this.#parts.closedError();
    const id = (this.#lastId += 1);
    const { plain, signal, standIns } = splitOptions(options);
    const backlogs = new Map(
      standIns.flatMap((each) =>
        each.kind === "callback" ? [[each.option, each.backlog] as const] : [],
      ),
    );
    try {
      const result = await this.#pending.add<Result>(signal, (settled) => {
        this.#running.set(id, { options: { ...options }, backlogs, onDropped, settled });
        this.#post({ kind: "later", id, name, words: [...words, plain], standIns });
      });
      return this.#valueOf(result);
    } finally {
      if (this.#running.delete(id) && !this.isEnded) this.#post({ kind: "abort", id });
    }
  }

  /** Ends the thread at once, and rejects all waiting calls. Idempotent. */
  async end(): Promise<void> {
    await this.#end(undefined);
  }

  #end(cause: Error | undefined): Promise<unknown> {
    if (this.#ending !== undefined) return this.#ending;
    clearInterval(this.#heartbeat);
    this.#ended.abort();
    this.#results.port1.close();
    this.#ending = this.#worker.terminate();
    this.#pending.rejectAll(Object.assign(this.#parts.closedError(), cause && { cause }));
    return this.#ending;
  }

  #sendHeartbeat(): void {
    Atomics.add(this.#cells, Cell.beat, 1);
    Atomics.notify(this.#cells, Cell.beat);
  }

  #post(call: ParentMessage): void {
    try {
      this.#worker.postMessage(call);
    } catch (error) {
      if (!("words" in call) || (error as Error).name !== "DataCloneError") throw error;
      this.#worker.postMessage({ ...call, words: call.words.map(toCloneable) });
    }
  }

  #receive(notice: WorkerMessage): void {
    if (notice.kind === "warning") return process.emitWarning(notice.message, notice.options);
    const call = this.#running.get(notice.id);
    if (call === undefined) return;
    if (notice.kind === "result") {
      this.#running.delete(notice.id);
      return call.settled(notice.result);
    }
    if (notice.kind === "question") {
      return void this.#runRemoteFunction(
        notice.questionId,
        call.options[notice.option] as RemoteFunction,
      );
    }
    const backlog = call.backlogs.get(notice.option) as Int32Array;
    if (notice.kind === "dropped") {
      return call.onDropped?.(notice.option, Atomics.exchange(backlog, Backlog.droppedCount, 0));
    }
    Atomics.sub(backlog, Backlog.bytes, notice.bytes);
    (call.options[notice.option] as (...words: readonly unknown[]) => void)(...notice.words);
  }

  async #runRemoteFunction(questionId: number, remoteFunction: RemoteFunction): Promise<void> {
    const result = await resultOf(async () =>
      structuredClone(await remoteFunction(this.#ended.signal)),
    );
    this.#post({ kind: "answer", questionId, result });
  }

  #valueOf<Value>(result: Result): Value {
    if ("value" in result) return result.value as Value;
    throw deserializeError(result.error, { ...ERROR_CLASSES, ...this.#parts.errorClasses });
  }
}

function checkBlockedLimit(limitMs: number): void {
  const isInRange = limitMs >= SHORTEST_BLOCKED_LIMIT_MS && limitMs <= LONGEST_BLOCKED_LIMIT_MS;
  if (limitMs === 0 || (typeof limitMs === "number" && isInRange)) return;
  throw new RangeError(
    `blockedLimitMs must be 0 or between ${SHORTEST_BLOCKED_LIMIT_MS} and ${LONGEST_BLOCKED_LIMIT_MS}, got ${shownValue(limitMs)}`,
  );
}

function sharedCells(): Int32Array {
  return new Int32Array(new SharedArrayBuffer(2 * Int32Array.BYTES_PER_ELEMENT));
}

/** Takes the functions and the signal out. Wrong options stay, so that the member names them. */
function splitOptions(options: object): {
  plain: unknown;
  signal: AbortSignal | undefined;
  standIns: OptionProxy[];
} {
  const standIns: OptionProxy[] = [];
  if (!argumentKinds.record.accepts(options))
    return { plain: options, signal: undefined, standIns };
  const plain: Record<string, unknown> = {};
  let signal: AbortSignal | undefined;
  for (const [option, value] of Object.entries(options)) {
    if (typeof value === "function" && option.startsWith("on")) {
      standIns.push({ kind: "callback", option, backlog: sharedCells() });
    } else if (typeof value === "function") {
      standIns.push({ kind: "question", option });
    } else if (option === "signal" && argumentKinds.signal.accepts(value)) {
      signal = value as AbortSignal;
      standIns.push({ kind: "signal", option });
    } else plain[option] = value;
  }
  return { plain, signal, standIns };
}

/**
 * Replaces what cannot be copied to a thread by an empty object. The member then ignores it as an
 * unknown option, or refuses it by name.
 */
function toCloneable(argument: unknown): unknown {
  const copy = (value: unknown): unknown => {
    try {
      return structuredClone(value);
    } catch {
      return {};
    }
  };
  const isPlain =
    argumentKinds.record.accepts(argument) && !(Symbol.iterator in (argument as object));
  if (!isPlain) return copy(argument);
  return Object.fromEntries(
    Object.entries(argument as object).map(([key, value]) => [key, copy(value)]),
  );
}
