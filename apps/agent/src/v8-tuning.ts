/**
 * Tunes V8's JIT compiler for a mostly idle process.
 *
 * In Node 20, V8 considers optimising a function after every 66 KiB of bytecode that the function
 * executes. That is too eager for an agent, which joins a cluster and then sends two packets per
 * second: the optimising compiler used a third of a join's CPU time and 3 to 5 MiB of memory. A
 * threshold four times as high removes this cost.
 *
 * Later Node versions need no tuning, because they count calls instead and start with a cheaper
 * compiler. Bun is tuned when the standalone binary is built.
 */
import { setFlagsFromString } from "node:v8";

/** The amount of bytecode that a function executes before V8 considers optimising it. */
const INTERRUPT_BUDGET_BYTES = 300_000;

/** Raises V8's optimisation threshold on Node 20. Does nothing on other runtimes. */
export function tuneV8(): void {
  if (process.versions["bun"] !== undefined || !process.versions.node.startsWith("20.")) return;
  setFlagsFromString(`--interrupt-budget=${INTERRUPT_BUDGET_BYTES}`);
}
