/**
 * The thread's side: carries out the calls of the program.
 *
 * Read next: `member-thread.ts`, the program's side.
 */
import { parentPort, workerData } from "node:worker_threads";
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

/** How much may wait for each callback of a blocked program. Then its calls are dropped and counted. */
const BACKLOG_LIMIT_BYTES = 32 * 1024 * 1024;
/** About what a notice needs besides its payload. */
const NOTICE_BYTES = 512;
/** About what each member in a notice needs. */
const MEMBER_BYTES = 1_024;
/** How often the thread looks whether the program runs, within `blockedLimitMs`. */
const CHECKS_PER_LIMIT = 8;

/**
 * Serves the program until it ends the thread.
 *
 * @param root - the object whose properties the program reads and whose methods it calls, by
 *   names such as `member.keys.list`.
 */
export function serveParentThread(root: object): void {
  const { results, cells, blockedLimitMs } = workerData as ThreadData;
  const running = new Map<number, AbortController>();
  // A thread's own warnings would not reach the listeners of the program.
  process.emitWarning = (message: string | Error, options?: unknown) => {
    postToParent({
      kind: "warning",
      message: String(message),
      options: options as object | undefined,
    });
  };
  if (blockedLimitMs > 0) stopWhileBlocked(cells, blockedLimitMs);

  const pendingRequests = new Map<number, (result: Result) => void>();
  let lastQuestionId = 0;
  const callParent = async (id: number, option: string): Promise<unknown> => {
    const questionId = (lastQuestionId += 1);
    postToParent({ kind: "question", id, option, questionId });
    const result = await new Promise<Result>((resolve) => pendingRequests.set(questionId, resolve));
    pendingRequests.delete(questionId);
    if ("error" in result) throw deserializeError(result.error, {});
    return result.value;
  };

  const runAsync = async ({
    id,
    name,
    words,
    standIns,
  }: Extract<ParentMessage, { kind: "later" }>) => {
    const abort = new AbortController();
    running.set(id, abort);
    for (const standIn of standIns) {
      const options = words.at(-1) as Record<string, unknown>;
      if (standIn.kind === "signal") options[standIn.option] = abort.signal;
      else if (standIn.kind === "callback") options[standIn.option] = callback(id, standIn);
      else options[standIn.option] = () => callParent(id, standIn.option);
    }
    const result = await resultOf(() => invoke(root, name, words));
    running.delete(id);
    postToParent({ kind: "result", id, result });
  };

  const wakeParent = (state: number): void => {
    Atomics.store(cells, Cell.call, state);
    Atomics.notify(cells, Cell.call);
  };
  parentPort?.on("message", (call: ParentMessage) => {
    if (call.kind === "abort") return running.get(call.id)?.abort();
    if (call.kind === "answer") return pendingRequests.get(call.questionId)?.(call.result);
    if (call.kind === "later") return void runAsync(call);
    try {
      results.postMessage({ value: invoke(root, call.name, call.words) } satisfies Result);
    } catch (error) {
      results.postMessage({ error: serializeError(error) } satisfies Result);
    }
    wakeParent(CallState.done);
  });
  process.on("exit", () => wakeParent(CallState.threadEnded));
}

function postToParent(notice: WorkerMessage): void {
  parentPort?.postMessage(notice);
}

function invoke(root: object, name: string, words: readonly unknown[]): unknown {
  let owner: unknown;
  let value: unknown = root;
  for (const part of name.split(".")) {
    owner = value;
    value = (owner as Record<string, unknown>)[part];
  }
  return typeof value === "function" ? Reflect.apply(value, owner, words) : value;
}

function callback(
  id: number,
  { option, backlog }: { readonly option: string; readonly backlog: Int32Array },
): (...words: unknown[]) => void {
  return (...given) => {
    const [first] = given as [{ payload?: Uint8Array; members?: readonly unknown[] } | undefined];
    const { payload, members = [] } = first ?? {};
    const contentBytes = textBytes(first) + textBytes(given.slice(1)) + (payload?.length ?? 0);
    const bytes = NOTICE_BYTES + contentBytes + MEMBER_BYTES * members.length;
    // Nothing may pass a gap that the program has not heard of, or its count would be misplaced.
    const hasGap = Atomics.load(backlog, Backlog.droppedCount) > 0;
    if (hasGap || Atomics.load(backlog, Backlog.bytes) >= BACKLOG_LIMIT_BYTES) {
      if (Atomics.add(backlog, Backlog.droppedCount, 1) === 0)
        postToParent({ kind: "dropped", id, option });
      return;
    }
    // A payload may be a view of a whole packet or state, which would be copied with it.
    const words = payload ? [{ ...first, payload: new Uint8Array(payload) }] : given;
    Atomics.add(backlog, Backlog.bytes, bytes);
    postToParent({ kind: "callback", id, option, words, bytes });
  };
}

/** Names come from other members, and may be as long as a payload. */
function textBytes(notice: object | undefined): number {
  const texts = Object.values(notice ?? {}).filter((value) => typeof value === "string");
  return texts.reduce((sum, text) => sum + text.length, 0);
}

/**
 * Blocks this thread too while the program stays blocked for longer than the limit. The others then
 * find the member as they find any that hangs, and it comes back when the program does.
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
