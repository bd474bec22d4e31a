/** The worker side of the RPC channel. See `member-thread.ts` for the parent side. */
import { parentPort, workerData } from "node:worker_threads";
import { restoredArguments } from "./cloneable-arguments.ts";
import {
  Backlog,
  CallState,
  Cell,
  serializeError,
  deserializeError,
  resultOf,
  type ParentMessage,
  type WorkerMessage,
  type Result,
  type ThreadData,
} from "./thread-messages.ts";

/**
 * Each invocation of a callback option, such as `onEvent`, is a message to the parent thread. This
 * limits the total size of one callback's unread messages. If a blocked parent lets the backlog
 * reach this size, further invocations are dropped and counted.
 */
const BACKLOG_LIMIT_BYTES = 32 * 1024 * 1024;
/** The estimated size of a callback message, excluding its payload. */
const MESSAGE_BYTES = 512;
/**
 * The estimated size of one entry in an event's `members` array. It counts towards
 * `BACKLOG_LIMIT_BYTES`.
 */
const MEMBER_BYTES = 1_024;
/** How many times the worker checks the parent's heartbeat within one `blockedLimitMs` period. */
const CHECKS_PER_LIMIT = 8;

/**
 * Handles calls from the parent thread until the worker is terminated.
 *
 * @param root - the object exposed to the parent, which addresses its properties and methods by
 *   dotted paths such as `member.keys.list`.
 */
export function serveParentThread(root: object): void {
  const { results, cells, blockedLimitMs } = workerData as ThreadData;
  const running = new Map<number, AbortController>();
  // Forward warnings, because the parent's listeners do not receive warnings emitted in a worker.
  process.emitWarning = (message: string | Error, options?: unknown) => {
    postToParent({
      kind: "warning",
      message: String(message),
      options: options as object | undefined,
    });
  };
  if (blockedLimitMs > 0) stopWhileBlocked(cells, blockedLimitMs);

  const pendingRequests = new Map<number, (result: Result) => void>();
  let lastRequestId = 0;
  const callParent = async (id: number, option: string, signal?: AbortSignal): Promise<unknown> => {
    const requestId = (lastRequestId += 1);
    postToParent({ kind: "request", id, option, requestId });
    const abort = (): void => {
      pendingRequests.get(requestId)?.({ error: serializeError(signal?.reason) });
      postToParent({ kind: "abort" });
    };
    signal?.addEventListener("abort", abort);
    const result = await new Promise<Result>((resolve) => pendingRequests.set(requestId, resolve));
    signal?.removeEventListener("abort", abort);
    pendingRequests.delete(requestId);
    if ("error" in result) throw deserializeError(result.error, {});
    return result.value;
  };

  const runAsync = async (call: Extract<ParentMessage, { kind: "later" }>) => {
    const { id, name, proxies } = call;
    const args = restoredArguments(call);
    const abort = new AbortController();
    running.set(id, abort);
    for (const proxy of proxies) {
      const options = args.at(-1) as Record<string, unknown>;
      if (proxy.kind === "signal") options[proxy.option] = abort.signal;
      else if (proxy.kind === "callback") options[proxy.option] = callback(id, proxy);
      else options[proxy.option] = (signal?: AbortSignal) => callParent(id, proxy.option, signal);
    }
    const result = await resultOf(() => invoke(root, name, args));
    running.delete(id);
    postToParent({ kind: "result", id, result });
  };

  const wakeParent = (state: number): void => {
    Atomics.store(cells, Cell.call, state);
    Atomics.notify(cells, Cell.call);
  };
  parentPort?.on("message", (call: ParentMessage) => {
    if (call.kind === "abort") return running.get(call.id)?.abort();
    if (call.kind === "response") return pendingRequests.get(call.requestId)?.(call.result);
    if (call.kind === "later") return void runAsync(call);
    try {
      results.postMessage({
        value: invoke(root, call.name, restoredArguments(call)),
      } satisfies Result);
    } catch (error) {
      results.postMessage({ error: serializeError(error) } satisfies Result);
    }
    wakeParent(CallState.done);
  });
  process.on("exit", () => wakeParent(CallState.threadEnded));
}

function postToParent(message: WorkerMessage): void {
  parentPort?.postMessage(message);
}

function invoke(root: object, name: string, args: readonly unknown[]): unknown {
  let owner: unknown;
  let value: unknown = root;
  for (const part of name.split(".")) {
    owner = value;
    value = (owner as Record<string, unknown>)[part];
  }
  return typeof value === "function" ? Reflect.apply(value, owner, args) : value;
}

function callback(
  id: number,
  { option, backlog }: { readonly option: string; readonly backlog: Int32Array },
): (...args: unknown[]) => void {
  return (...given) => {
    const [first] = given as [{ payload?: Uint8Array; members?: readonly unknown[] } | undefined];
    const { payload, members = [] } = first ?? {};
    const contentBytes = textBytes(first) + textBytes(given.slice(1)) + (payload?.length ?? 0);
    const bytes = MESSAGE_BYTES + contentBytes + MEMBER_BYTES * members.length;
    // When the backlog is full, drop the message. The first drop posts a `dropped` marker, and
    // later drops only increase the marker's count. Keep dropping until the parent has read that
    // count, even if the backlog has room again. Otherwise a message could be posted between two
    // drops, and the parent would report both drops before that message.
    const hasGap = Atomics.load(backlog, Backlog.droppedCount) > 0;
    if (hasGap || Atomics.load(backlog, Backlog.bytes) >= BACKLOG_LIMIT_BYTES) {
      if (Atomics.add(backlog, Backlog.droppedCount, 1) === 0)
        postToParent({ kind: "dropped", id, option });
      return;
    }
    // Copy the payload, because posting a view would clone its entire underlying buffer.
    const args = payload ? [{ ...first, payload: new Uint8Array(payload) }] : given;
    Atomics.add(backlog, Backlog.bytes, bytes);
    postToParent({ kind: "callback", id, option, args, bytes });
  };
}

/**
 * Sums the lengths of an object's string fields. Strings must count towards the backlog limit,
 * because a peer can send a name that is as large as a payload.
 */
function textBytes(message: object | undefined): number {
  const texts = Object.values(message ?? {}).filter((value) => typeof value === "string");
  return texts.reduce((sum, text) => sum + text.length, 0);
}

/**
 * Starts a watchdog that blocks the worker once the parent has been blocked for `limitMs`, so that
 * peers detect the hang. The worker resumes on the parent's next heartbeat.
 */
function stopWhileBlocked(cells: Int32Array, limitMs: number): void {
  let lastBeat = Atomics.load(cells, Cell.beat);
  let lastBeatMs = performance.now();
  setInterval(() => {
    const beat = Atomics.load(cells, Cell.beat);
    if (beat !== lastBeat) [lastBeat, lastBeatMs] = [beat, performance.now()];
    else if (performance.now() - lastBeatMs >= limitMs) Atomics.wait(cells, Cell.beat, beat);
  }, limitMs / CHECKS_PER_LIMIT);
}
