/**
 * Runs the same file logic with or without blocking. The logic is a generator that yields its file
 * system calls, and a driver makes them.
 */
import { readdirSync } from "node:fs";
import { lstat, readdir, stat } from "node:fs/promises";
import { fileTypeOf, readSmallFile, readSmallFileAsync } from "@x/support/node";

interface Results {
  isDirectory: boolean;
  isLink: boolean;
  list: readonly string[];
  read: Buffer;
}
type Call = keyof Results;

/** Logic that needs the file system, and ends with a `Value`. */
export type FileSteps<Value> = Generator<readonly [call: Call, path: string], Value, unknown>;

/** Reads a whole file without blocking. */
export type ReadFile = (path: string) => Promise<Buffer>;

/** Makes one call. Use it with `yield*`, which returns the result or throws the system's error. */
export function* fileCall<Name extends Call>(call: Name, path: string): FileSteps<Results[Name]> {
  return (yield [call, path]) as Results[Name];
}

/** Runs the steps on the event loop, which is faster. A running agent must not use it. */
export function runStepsSync<Value>(steps: FileSteps<Value>): Value {
  const calls: { [Name in Call]: (path: string) => Results[Name] } = {
    isDirectory: (path) => fileTypeOf(path)?.isDirectory() === true,
    isLink: (path) => fileTypeOf(path, { followsLinks: false })?.isSymbolicLink() === true,
    list: readdirSync,
    read: readSmallFile,
  };
  let step = steps.next();
  while (!step.done) {
    const [call, path] = step.value;
    let result: unknown;
    try {
      result = calls[call](path);
    } catch (error) {
      step = steps.throw(error);
      continue;
    }
    step = steps.next(result);
  }
  return step.value;
}

/** Runs the steps one call at a time, so that a stalled disk occupies only one I/O thread. */
export async function runSteps<Value>(
  steps: FileSteps<Value>,
  read: ReadFile = readSmallFileAsync,
): Promise<Value> {
  const calls: { [Name in Call]: (path: string) => Promise<Results[Name]> } = {
    isDirectory: async (path) => (await stat(path)).isDirectory(),
    isLink: async (path) => (await lstat(path)).isSymbolicLink(),
    list: readdir,
    read,
  };
  let step = steps.next();
  while (!step.done) {
    const [call, path] = step.value;
    step = await calls[call](path).then(
      (result) => steps.next(result),
      (error: unknown) => steps.throw(error),
    );
  }
  return step.value;
}
