/**
 * Normalises the output of our CLI and HashiCorp Serf's, so that only real differences remain.
 *
 * Removes variation in addresses, timings, tag order and the wording of usage messages.
 */
import type { CommandResult } from "@x/test-support/agent-process";

export interface OutputForm {
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
}

/**
 * Matches the first line of a usage message. Everything after that line is dropped before
 * comparing.
 */
const usageStart = /^(?:==> )?Usage: serf .*$/m;

/**
 * Normalises the standard output and standard error of one command.
 *
 * @param replacements - additional strings to replace, such as an agent's address with a
 *   placeholder.
 */
export function normaliseOutput(
  result: CommandResult,
  replacements: readonly (readonly [text: string, word: string])[],
): OutputForm {
  let stdout = result.stdout;
  let stderr = result.stderr;
  for (const [text, placeholder] of replacements) {
    stdout = stdout.replaceAll(text, placeholder);
    stderr = stderr.replaceAll(text, placeholder);
  }
  return {
    exitCode: result.exitCode,
    stdout: normaliseText(stdout),
    stderr: normaliseText(stderr),
  };
}

function normaliseText(text: string): string {
  const usage = usageStart.exec(text);
  const body = usage === null ? text : `${text.slice(0, usage.index)}${usage[0]}\n`;
  return sortTags(body)
    .replaceAll(/127\.0\.0\.1:\d+/g, "ADDRESS")
    // The wording of these two errors varies between builds of HashiCorp Serf. In particular,
    // some builds leave the port out of "Failed to join".
    .replaceAll("address tcp/", "lookup tcp/")
    .replaceAll("Failed to join 127.0.0.1: ", "Failed to join ADDRESS: ")
    .replaceAll(/"port": \d+/g, '"port": PORT')
    .replaceAll(/\d+\.\d+ ms/g, "N ms")
    .replaceAll(/\d+\.\d\d sec/g, "N sec")
    .replaceAll(/lookup (\S+) on \S+: /g, "lookup $1 on SERVER: ")
    .replaceAll(/lookup (\S+): no such host/g, "lookup $1 on SERVER: no such host");
}

/** Sorts each `k=v,k=v` list, because tags arrive in random order. */
function sortTags(text: string): string {
  return text.replaceAll(/\b[\w.-]+=[^\s,]*(?:,[\w.-]+=[^\s,]*)+/g, (cell) =>
    cell.split(",").sort().join(","),
  );
}

/** Sorts the lines of output whose row order is unspecified. */
export function sortLines(text: string): string {
  return text
    .split("\n")
    .map((line) => line.trimEnd())
    .sort()
    .join("\n");
}
