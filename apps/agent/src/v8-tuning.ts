/**
 * Tunes V8's JIT compiler for a mostly idle process.
 *
 * In Node 20, V8 considers optimising a function after every 66 KiB of bytecode that the function
 * executes. That is too eager for an agent, which sends only two packets per second once it has
 * joined a cluster. With this default, the optimising compiler takes a third of a join's CPU time
 * and 3 to 5 MiB of memory. A threshold about four times as high removes this cost.
 *
 * Later Node versions need no tuning, because they count function calls instead of bytecode and
 * start with a cheaper compiler. Bun is tuned when the standalone binary is built.
 */
import { setFlagsFromString } from "node:v8";

/** The amount of bytecode that a function executes before V8 considers optimising it. */
const INTERRUPT_BUDGET_BYTES = 300_000;

/** Makes V8 wait longer before it optimises a function. Does nothing except on Node 20. */
export function tuneV8(): void {
  if (process.versions["bun"] !== undefined || !process.versions.node.startsWith("20.")) return;
  setFlagsFromString(`--interrupt-budget=${INTERRUPT_BUDGET_BYTES}`);
}
