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
  errorData,
  errorOf,
  resultOf,
  type Call,
  type Notice,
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
const LOOKS_PER_LIMIT = 8;

/**
 * Serves the program until it ends the thread.
 *
 * @param root - the object whose properties the program reads and whose methods it calls, by
 *   names such as `member.keys.list`.
 */
export function serveProgram(root: object): void {
  const { results, cells, blockedLimitMs } = workerData as ThreadData;
  const running = new Map<number, AbortController>();
  // A thread's own warnings would not reach the listeners of the program.
  process.emitWarning = (message: string | Error, options?: unknown) => {
    tell({ kind: "warning", message: String(message), options: options as object | undefined });
  };
  if (blockedLimitMs > 0) stopWhileBlocked(cells, blockedLimitMs);

  const questions = new Map<number, (result: Result) => void>();
  let lastQuestionId = 0;
  const ask = async (id: number, option: string): Promise<unknown> => {
    const questionId = (lastQuestionId += 1);
    tell({ kind: "question", id, option, questionId });
    const result = await new Promise<Result>((resolve) => questions.set(questionId, resolve));
    questions.delete(questionId);
    if ("error" in result) throw errorOf(result.error, {});
    return result.value;
  };

  const runLater = async ({ id, name, words, standIns }: Extract<Call, { kind: "later" }>) => {
    const abort = new AbortController();
    running.set(id, abort);
    for (const standIn of standIns) {
      const options = words.at(-1) as Record<string, unknown>;
      if (standIn.kind === "signal") options[standIn.option] = abort.signal;
      else if (standIn.kind === "callback") options[standIn.option] = callback(id, standIn);
      else options[standIn.option] = () => ask(id, standIn.option);
    }
    const result = await resultOf(() => invoke(root, name, words));
    running.delete(id);
    tell({ kind: "result", id, result });
  };

  const wakeProgram = (state: number): void => {
    Atomics.store(cells, Cell.call, state);
    Atomics.notify(cells, Cell.call);
  };
  parentPort?.on("message", (call: Call) => {
    if (call.kind === "abort") return running.get(call.id)?.abort();
    if (call.kind === "answer") return questions.get(call.questionId)?.(call.result);
    if (call.kind === "later") return void runLater(call);
    try {
      results.postMessage({ value: invoke(root, call.name, call.words) } satisfies Result);
    } catch (error) {
      results.postMessage({ error: errorData(error) } satisfies Result);
    }
    wakeProgram(CallState.done);
  });
  process.on("exit", () => wakeProgram(CallState.threadEnded));
}

function tell(notice: Notice): void {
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
        tell({ kind: "dropped", id, option });
      return;
    }
    // A payload may be a view of a whole packet or state, which would be copied with it.
    const words = payload ? [{ ...first, payload: new Uint8Array(payload) }] : given;
    Atomics.add(backlog, Backlog.bytes, bytes);
    tell({ kind: "callback", id, option, words, bytes });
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
  }, limitMs / LOOKS_PER_LIMIT);
}
