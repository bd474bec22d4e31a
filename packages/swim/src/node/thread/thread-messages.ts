/**
 * What a program and its member's thread say to each other.
 *
 * The program calls the thread by name. It either waits for the result, with `Atomics.wait`, or gets it
 * later as a notice. The thread never blocks for the program: it calls back with notices.
 */
import type { MessagePort } from "node:worker_threads";
import { isError } from "../runtime/error-inspection.ts";

/** What a thread gets when it starts. */
export interface ThreadData {
  /** Carries the results that the program waits for. */
  readonly results: MessagePort;
  /** Shared memory with the cells of `Cell`. */
  readonly cells: Int32Array;
  /** 0 = no limit. */
  readonly blockedLimitMs: number;
}

/** Places in `ThreadData.cells`. `call` holds a `CallState`. `beat` changes while the program runs. */
export const Cell = { call: 0, beat: 1 } as const;

/** What has become of the last call that the program waits for. `threadEnded` never changes again. */
export const CallState = { done: 0, running: 1, threadEnded: 2 } as const;

/**
 * Places in the shared memory of one callback: the size of its notices that the program has not read,
 * and how many were dropped because of that.
 */
export const Backlog = { bytes: 0, droppedCount: 1 } as const;

/** A function or signal among the options, which cannot be copied. */
export type OptionProxy =
  | { readonly kind: "callback"; readonly option: string; readonly backlog: Int32Array }
  /** A function whose name does not begin with `on`. In the thread it returns a promise of its result. */
  | { readonly kind: "question"; readonly option: string }
  | { readonly kind: "signal"; readonly option: string };

/** From the program to the thread. */
export type ParentMessage =
  | { readonly kind: "now"; readonly name: string; readonly words: readonly unknown[] }
  | {
      readonly kind: "later";
      readonly id: number;
      readonly name: string;
      /** The last one is an object of options, without its stand-ins. */
      readonly words: readonly unknown[];
      readonly standIns: readonly OptionProxy[];
    }
  | { readonly kind: "abort"; readonly id: number }
  | { readonly kind: "answer"; readonly questionId: number; readonly result: Result };

/** An error with the fields that copying would lose. */
export interface ErrorData {
  readonly name: string;
  readonly message: string;
  readonly fields: object;
  readonly cause?: ErrorData;
}

/** How a call has ended. */
export type Result = { readonly value: unknown } | { readonly error: ErrorData };

/** From the thread to the program. */
export type WorkerMessage =
  | { readonly kind: "result"; readonly id: number; readonly result: Result }
  | {
      readonly kind: "callback";
      readonly id: number;
      readonly option: string;
      readonly words: readonly unknown[];
      readonly bytes: number;
    }
  | {
      readonly kind: "question";
      readonly id: number;
      readonly option: string;
      readonly questionId: number;
    }
  /** Takes the place of dropped callbacks. Their number is in the backlog. */
  | { readonly kind: "dropped"; readonly id: number; readonly option: string }
  | { readonly kind: "warning"; readonly message: string; readonly options: object | undefined };

/** A class of errors. */
export type ErrorClass = { readonly name: string; readonly prototype: Error };

/** Makes an error ready to be copied. */
export function serializeError(error: unknown): ErrorData {
  if (!isError(error)) return { name: "Error", message: String(error), fields: {} };
  const { name, message, cause } = error;
  const fields = Object.fromEntries(Object.entries(error));
  return { name, message, fields, ...(cause !== undefined && { cause: serializeError(cause) }) };
}

/** The error again, of the class with its name. Bundlers rename classes, so the table has the names. */
export function deserializeError(
  data: ErrorData,
  classes: Readonly<Record<string, ErrorClass>>,
): Error {
  const error = new Error(
    data.message,
    data.cause && { cause: deserializeError(data.cause, classes) },
  );
  const { prototype } = classes[data.name] ?? Error;
  return Object.assign(Object.setPrototypeOf(error, prototype) as Error, data.fields);
}

/** Runs a function to its end. */
export async function resultOf(run: () => unknown): Promise<Result> {
  try {
    return { value: await run() };
  } catch (error) {
    return { error: serializeError(error) };
  }
}
