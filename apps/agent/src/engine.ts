/**
 * Adapts V8 to a process that has a small heap and rests most of the time.
 *
 * V8 in Node 20 considers a function for its optimizing compiler after each 66 KiB of bytecode that
 * the function has run. That is too early for an agent, which joins a cluster and then sends two
 * packets a second: the compiler took a third of the processor time of a join, and its code 3 to 5 MiB
 * of memory. With a limit four times as high this cost is gone, and the first hundred thousand events
 * and pings need a fifth less time.
 *
 * This must happen after the bundle is loaded, because V8 accepts stored code only if its flags are the
 * same as when the code was compiled.
 */
import { setFlagsFromString } from "node:v8";

/** How many bytes of bytecode a function runs before V8 considers it. */
const INTERRUPT_BUDGET_BYTES = 300_000;
/** With these, V8 compiles each busy function once. Compiling took a tenth of an agent's first minute. */
const OPTIMIZER_FLAGS = [
  // A loop is not compiled again while it runs. Our long tasks run in short steps anyway.
  "--no-use-osr",
  "--no-turbo-loop-peeling",
  // Short and long functions wait equally long, so that short ones are compiled as parts of their callers.
  "--max-bytecode-size-for-early-opt=0",
  "--ticks-before-optimization=2",
  "--bytecode-size-allowance-per-tick=1000",
].join(" ");
/**
 * For a heap of a few megabytes, it costs more to wake helper threads and to plan tasks than to collect the
 * garbage. And one full collection after the start frees as much as two or three.
 */
const GARBAGE_FLAGS = "--no-parallel-scavenge --no-minor-gc-task --memory-reducer-single-gc";
/**
 * Later versions count calls instead and start with a cheaper compiler, so they are not changed.
 */
const MAJOR_WITH_BUDGET = 20;

/**
 * Changes the setting of this process. Bun's setting is made when the one-file program is built.
 */
export function tuneEngine(): void {
  if (process.versions["bun"] !== undefined) return;
  if (Number(process.versions.node.split(".")[0]) !== MAJOR_WITH_BUDGET) return;
  setFlagsFromString(
    `--interrupt-budget=${INTERRUPT_BUDGET_BYTES} ${OPTIMIZER_FLAGS} ${GARBAGE_FLAGS}`,
  );
}
