/**
 * Keeps Node from making standard error non-blocking. Node creates `process.stderr` whenever a socket
 * closes, only to compare it with that socket, and when it prints a warning.
 */
import type { CommandOutput } from "./command-output.ts";

/**
 * Redirects `process.stderr` to `output` if it is a pipe or socket.
 *
 * @returns a function that restores `process.stderr`.
 */
export function guardStderr(output: CommandOutput): () => void {
  // Bun's sockets leave the stream alone, and reading its property descriptor would create it.
  if (process.versions["bun"] !== undefined || !output.isPipe(2)) return () => {};
  const original = { ...Object.getOwnPropertyDescriptor(process, "stderr") };
  let standIn: NodeJS.WritableStream | undefined;
  Object.defineProperty(process, "stderr", {
    get: () =>
      (standIn ??= new (process.getBuiltinModule("node:stream").Writable)({
        write(bytes: Uint8Array, _, done) {
          output.write(2, bytes);
          done();
        },
      })),
  });
  return () => void Object.defineProperty(process, "stderr", original);
}
