/** Connects the agent program to this process. */
import { journalPriorities } from "@x/agent/formats/internal";
import type { AgentWorld } from "./agent-world.ts";
import { BoundedOutput } from "./bounded-output.ts";
import { redirectWarnings, surviveUncaughtErrors } from "./uncaught-errors.ts";

/** The signal for the metrics dump. Windows has no USR1. Source: agent specification §7. */
const dumpSignal = process.platform === "win32" ? "SIGBREAK" : "SIGUSR1";
const SIGNALS: readonly NodeJS.Signals[] = ["SIGINT", "SIGTERM", "SIGHUP", dumpSignal];
/** They do not mean "stop", but Node would end at the first, and open its debugger at the second. */
const NON_TERMINATING_SIGNALS: readonly NodeJS.Signals[] = ["SIGHUP", dumpSignal];

/** How long an agent that ends waits for the reader of its output. */
const FLUSH_TIMEOUT_MS = 5_000;

/** The process, with a way to wait for its output. */
export interface ProcessWorld extends AgentWorld {
  /** Resolves when all output has been written, or its reader seems to hang. */
  written(): Promise<void>;
}

/**
 * The output, signals and host name of this process, for `runAgentProgram`.
 *
 * @param usage - returns the help text for invalid arguments. Only called to print it.
 */
export function processWorld(usage: () => string): ProcessWorld {
  let reportFault: ((text: string) => void) | undefined;
  const opened: { stdout?: BoundedOutput; stderr?: BoundedOutput } = {};
  const open = (name: "stdout" | "stderr"): BoundedOutput =>
    (opened[name] ??= new BoundedOutput(process[name], (count) =>
      reportFault?.(`The reader of ${name} was too slow: ${count} lines were dropped`),
    ));
  process.on("exit", () => opened.stdout?.flush());
  // One that comes during the start waits until the program listens.
  const early = new Set<NodeJS.Signals>();
  for (const signal of NON_TERMINATING_SIGNALS) process.on(signal, () => early.add(signal));
  return {
    writeOut: (text) => open("stdout").write(text),
    written: () => open("stdout").written(FLUSH_TIMEOUT_MS),
    writeErr(text) {
      // On a terminal, an error stands below the text that came before it.
      opened.stdout?.flush();
      open("stderr").write(text);
      open("stderr").flush();
    },
    withPriority: journalPriorities(),
    get usage(): string {
      return usage();
    },
    onFault(report) {
      reportFault = report;
      return surviveUncaughtErrors(report);
    },
    onWarning: redirectWarnings,
    onSignal(handler) {
      const listeners = SIGNALS.map((signal) => {
        // The handler gets the same name for this signal on every system.
        const listener = (): void => handler(signal === dumpSignal ? "SIGUSR1" : signal);
        process.on(signal, listener);
        if (early.has(signal)) listener();
        return { signal, listener };
      });
      return () => {
        for (const { signal, listener } of listeners) process.off(signal, listener);
      };
    },
  };
}
