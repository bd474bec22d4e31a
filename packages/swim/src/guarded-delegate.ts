/**
 * Keeps the faults of a program's hooks out of the core. Hooks read what other members send, so without this
 * any member could end the process with a message that a `JSON.parse` cannot read.
 */
import { isBytes, shownValue } from "./core/argument-validation.ts";
import type { Outbox } from "./core/outbox.ts";
import { warnOfMisspelling } from "./core/unknown-option.ts";
import { InvariantError } from "./errors.ts";
import type { SwimDelegate } from "./swim-delegate.ts";

type HookName = Exclude<keyof SwimDelegate, "isTrusted">;

/** What the core needs from a hook. */
interface ResultContract {
  readonly expected: string;
  accepts(result: unknown): boolean;
  /** What the core gets in place of the result of a hook that has failed. */
  readonly fallback?: unknown;
}

const NOTHING: ResultContract = { expected: "nothing", accepts: () => true };
const SYNCHRONOUS: ResultContract = {
  expected: "a synchronous result",
  accepts: (one) => !isPromise(one),
};
const VETO: ResultContract = {
  ...SYNCHRONOUS,
  fallback: "the hook that validates this member failed",
};
const BYTES: ResultContract = {
  expected: "a Uint8Array",
  accepts: (result) => result === undefined || result === null || isBytes(result),
};
const BROADCASTS: ResultContract = {
  expected: "an array of Uint8Array",
  accepts: (result) => Array.isArray(result) && result.every(isBytes),
  fallback: [],
};

/** Of two hooks with similar names, the more common one is first: a warning suggests the first that fits. */
const HOOK_CONTRACTS: Readonly<Record<HookName, ResultContract>> = {
  handleUserMessage: NOTHING,
  takeBroadcasts: BROADCASTS,
  localState: BYTES,
  mergeRemoteState: NOTHING,
  hasBroadcasts: SYNCHRONOUS,
  handleMemberEvent: NOTHING,
  handleConflict: NOTHING,
  vetoMerge: VETO,
  vetoAlive: VETO,
  ackPayload: BYTES,
  handlePingCompleted: NOTHING,
  judgeUserMessage: SYNCHRONOUS,
  skipsUserMessage: SYNCHRONOUS,
  replyToUserMessage: BYTES,
  needsRounds: SYNCHRONOUS,
  hasFreshBroadcasts: SYNCHRONOUS,
  takeFreshBroadcasts: BROADCASTS,
  messageForPromptMember: BYTES,
};

const HOOK_NAMES = Object.keys(HOOK_CONTRACTS) as HookName[];

/** The message of an error may quote what another member has sent. */
const MESSAGE_CHARACTERS = 500;

/** The same hooks. One that throws, rejects or returns what the core cannot use is reported as `hook-failed`. */
export function guardedDelegate(delegate: SwimDelegate, outbox: Outbox): SwimDelegate {
  warnOfMisspelling("a delegate", methodsOf(delegate), HOOK_NAMES);
  const guarded: SwimDelegate = {};
  for (const name of HOOK_NAMES) {
    const hook = guardedHook(delegate, name, outbox);
    // A program may add its hooks after the start.
    Object.defineProperty(guarded, name, { get: () => (delegate[name] ? hook : undefined) });
  }
  return guarded;
}

function guardedHook(delegate: SwimDelegate, hook: HookName, outbox: Outbox): unknown {
  const contract = HOOK_CONTRACTS[hook];
  const report = (error: unknown): void => {
    // The hook has called the core, and the fault is ours.
    if (error instanceof InvariantError) throw error;
    const { message } = Object(error) as { readonly message?: unknown };
    const text = typeof message === "string" ? message : shownValue(error);
    outbox.report({ kind: "hook-failed", hook, message: text.slice(0, MESSAGE_CHARACTERS), error });
  };
  return (...given: unknown[]): unknown => {
    try {
      const result = (delegate[hook] as (...given: unknown[]) => unknown).apply(delegate, given);
      if (isPromise(result)) result.then(undefined, report);
      if (contract.accepts(result)) return result;
      throw new TypeError(`the hook must return ${contract.expected}, got ${shownValue(result)}`);
    } catch (error) {
      report(error);
      return contract.fallback;
    }
  };
}

function isPromise(value: unknown): value is PromiseLike<unknown> {
  return typeof (value as Partial<PromiseLike<unknown>> | undefined)?.then === "function";
}

/** The functions of an object, with those of its classes. No getter is called. */
function methodsOf(object: object | null): Record<string, unknown> {
  if (object === null || Object.getPrototypeOf(object) === null) return {};
  const own = Object.entries(Object.getOwnPropertyDescriptors(object))
    .filter(([, { value }]) => typeof value === "function")
    .map(([name]) => [name, true] as const);
  return { ...methodsOf(Object.getPrototypeOf(object) as object), ...Object.fromEntries(own) };
}
