/**
 * Prints the agent's status messages and other output that is not part of the log. The format is
 * HashiCorp Serf's plain text, or JSON log records if `log_format` is `json`.
 *
 * Source: agent specification §3.
 */
import type { LogLevel } from "@x/agent";
import { formatLogJson } from "@x/agent/internal";
import type { AgentWorld } from "./agent-world.ts";

type Streams = Pick<AgentWorld, "writeOut" | "writeErr" | "withPriority">;

/** Writes to the standard output and standard error of the program. */
export class ProgramOutput {
  readonly isJson: boolean;
  readonly #world: Streams;

  constructor(world: Streams, logFormat: string) {
    this.#world = world;
    this.isJson = logFormat === "json";
  }

  /** Prints a progress or error message, prefixed with `==>`. */
  printStatus(text: string, level: LogLevel = "INFO"): void {
    this.write(`==> ${text}\n`, level);
  }

  /**
   * Prints text to standard output as it is. If the log format is JSON, the text is instead printed
   * as one log record, without its `==>` prefix and indentation.
   */
  write(text: string, level: LogLevel = "INFO"): void {
    const message = text.trim().replace(/^==> /, "").replaceAll(/\n +/g, "\n");
    const formatted = this.isJson ? recordOf(message, level) : text;
    this.#world.writeOut(this.#world.withPriority?.("stdout", level, formatted) ?? formatted);
  }

  /** Writes to standard error. In JSON mode, each line becomes a separate record. */
  writeErr(text: string, level: LogLevel): void {
    const lines = text.split("\n").filter((line) => line !== "");
    const formatted = this.isJson ? lines.map((line) => recordOf(line, level)).join("") : text;
    this.#world.writeErr(this.#world.withPriority?.("stderr", level, formatted) ?? formatted);
  }
}

/** Extracts `-log-format` from the raw arguments, for use when flag parsing has failed. */
export function logFormatFromArgs(args: readonly string[]): string {
  return [...args.join("\0").matchAll(/(?:^|\0)--?log-format[=\0]([^\0]*)/g)].at(-1)?.[1] ?? "text";
}

function recordOf(text: string, level: LogLevel): string {
  return `${formatLogJson({ time: new Date(), level, component: "agent", text })}\n`;
}
