/**
 * Keeps Node itself from changing the mode of a command's pipes and sockets, which it does twice:
 *
 * - It creates `process.stderr`, and so makes it non-blocking, when it prints a warning and
 *   whenever a socket closes.
 * - On exit, it restores the modes that it saw at startup. That would make the log of an agent
 *   blocking, if the agent has started on the same pipe in the meantime.
 */
import { closeSync } from "node:fs";
import type { CommandOutput } from "./command-output.ts";

/** Installs the guard, and returns a function that removes it. */
export function guardPipes(output: CommandOutput): () => void {
  // Bun does neither, and reading the property descriptor below would create its stream.
  if (process.versions["bun"] !== undefined) return () => {};
  // Node skips the descriptors that are closed.
  const closePipes = (): void => {
    for (const descriptor of [1, 2] as const) if (output.isPipe(descriptor)) closeSync(descriptor);
  };
  // Node prints an uncaught exception after the `exit` event.
  process
    .on("exit", closePipes)
    .on("uncaughtExceptionMonitor", () => process.off("exit", closePipes));
  const stderr = { ...Object.getOwnPropertyDescriptor(process, "stderr") };
  let standIn: NodeJS.WritableStream | undefined;
  if (output.isPipe(2))
    Object.defineProperty(process, "stderr", { get: () => (standIn ??= errorStream(output)) });
  return () => {
    process.off("exit", closePipes);
    Object.defineProperty(process, "stderr", stderr);
  };
}

function errorStream(output: CommandOutput): NodeJS.WritableStream {
  const { Writable } = process.getBuiltinModule("node:stream");
  return new Writable({
    write(bytes: Uint8Array, _, done) {
      output.write(2, bytes);
      done();
    },
  });
}
