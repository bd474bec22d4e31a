import { runCli } from "../../src/main.ts";
import { FakeTerminal, type FakeTerminalOptions } from "./fake-terminal.ts";

export interface CommandResult {
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Creates a terminal whose `SERF_RPC_ADDR` points to an agent. */
export function terminalFor(rpcAddress: string, options: FakeTerminalOptions = {}): FakeTerminal {
  const environment = { SERF_RPC_ADDR: rpcAddress, ...options.environment };
  return new FakeTerminal({ ...options, environment });
}

/** Runs one `serf` command in this process, and returns its exit code and output. */
export async function runCommand(
  words: readonly string[],
  terminal: FakeTerminal,
): Promise<CommandResult> {
  const exitCode = await runCli(words, terminal);
  return { exitCode, stdout: terminal.stdout, stderr: terminal.stderr };
}
