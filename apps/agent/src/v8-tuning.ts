/**
 * Adapts V8 to a process that rests most of the time.
 *
 * V8 in Node 20 considers a function for its optimizing compiler after each 66 KiB of bytecode that
 * the function has run. That is too early for an agent, which joins a cluster and then sends two
 * packets a second: the compiler took a third of the processor time of a join, and its code 3 to 5 MiB
 * of memory. With a limit four times as high this cost is gone.
 *
 * Later versions of Node count calls instead and start with a cheaper compiler, so they are not
 * changed. Bun gets its setting when the one-file program is built.
 */
import { setFlagsFromString } from "node:v8";

/** How many bytes of bytecode a function runs before V8 considers it. */
const INTERRUPT_BUDGET_BYTES = 300_000;

/** Changes the setting of this process. */
export function tuneV8(): void {
  if (process.versions["bun"] !== undefined || !process.versions.node.startsWith("20.")) return;
  setFlagsFromString(`--interrupt-budget=${INTERRUPT_BUDGET_BYTES}`);
}
