/** Runs the command of an `exec:` entry of `retry_join`. */
import { oneLine, shortened } from "./log/log-line.ts";
import { killShell, startShell } from "./shell.ts";

/** When the command is killed, with all that it has started. */
export interface CommandLimits {
  readonly timeoutMs: number;
  /** For standard output. */
  readonly limitBytes: number;
  readonly signal?: AbortSignal | undefined;
}

/** How much of standard error goes into the message of a failure, in characters. */
const SHOWN_LIMIT = 256;

/** @returns standard output. @throws {Error} with the reason, in one line, unless the exit status is 0. */
export function commandOutput(command: string, limits: CommandLimits): Promise<Uint8Array> {
  const { limitBytes, signal, timeoutMs } = limits;
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    const child = startShell(command, { hasOwnGroup: true, stdio: ["ignore", "pipe", "pipe"] });
    const chunks: Buffer[] = [];
    let byteCount = 0;
    let complaint = "";
    const end = (failure?: string): void => {
      clearTimeout(timer);
      signal?.removeEventListener("abort", abort);
      if (failure === undefined) resolve(Buffer.concat(chunks));
      else reject(new Error(failure));
    };
    const kill = (why: string): void => {
      killShell(child);
      // A process that has left the group may still hold them.
      for (const stream of [child.stdout, child.stderr]) stream?.destroy();
      end(why);
    };
    const abort = (): void => kill("no longer needed");
    const timer = setTimeout(() => kill(`ended after ${timeoutMs / 1_000} s`), timeoutMs);
    signal?.addEventListener("abort", abort);
    child.stdout?.on("data", (chunk: Buffer) => {
      byteCount += chunk.length;
      if (byteCount > limitBytes) kill(`printed more than ${limitBytes} bytes`);
      else chunks.push(chunk);
    });
    child.stderr?.setEncoding("utf8").on("data", (text: string) => {
      if (complaint.length <= SHOWN_LIMIT) complaint += text;
    });
    child.once("error", ({ message }) => end(message));
    child.once("close", (code) => {
      const said = shortened(oneLine(complaint.trim()), SHOWN_LIMIT);
      end(code === 0 ? undefined : `exit status ${code ?? "unknown"}: ${said}`);
    });
  });
}
