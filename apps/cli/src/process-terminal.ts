/** Connects the commands to this process. */
import { fstatSync, readFileSync, statSync } from "node:fs";
import { hideSecrets } from "@x/agent/flags/internal";
import { journalPriorities, readInputFile } from "@x/agent/formats/internal";
import { encodeText } from "@x/agent/rpc-client";
import type { Terminal } from "@x/cli";

/** The process, with a way to end it. */
export interface ProcessTerminal extends Terminal {
  /** Ends the process after all output was written. */
  end(exitCode: number): void;
}

/**
 * If the program that reads the output ends, this one ends too, without an error message.
 */
export function processTerminal(): ProcessTerminal {
  let interrupt: AbortSignal | undefined;
  let quit: AbortSignal | undefined;
  let stop: AbortSignal | undefined;
  const opened = new Set<NodeJS.WriteStream>();
  const write = (stream: NodeJS.WriteStream, text: string): void => {
    if (!opened.has(stream)) {
      opened.add(stream);
      // The reader has ended, as in `serf members | head`.
      stream.on("error", () => process.exit(1));
    }
    // Written as bytes, since names and answers may contain bytes that are not valid UTF-8.
    stream.write(encodeText(text));
  };
  return {
    writeOut: (text) => write(process.stdout, text),
    writeErr: (text) => write(process.stderr, text),
    withPriority: journalPriorities(),
    environment: process.env,
    get isInteractive(): boolean {
      return process.stdout.isTTY === true;
    },
    get isErrInteractive(): boolean {
      return process.stderr.isTTY === true;
    },
    get isErrDiscarded(): boolean {
      const { rdev } = fstatSync(2);
      return rdev !== 0 && rdev === statSync(process.getBuiltinModule("node:os").devNull).rdev;
    },
    // Read each time, since the size of the window may change.
    get columns(): number {
      return process.stdout.columns ?? 80;
    },
    get rows(): number {
      return process.stdout.rows ?? 24;
    },
    // Ctrl-C is only handled differently if a command uses this.
    get interrupt(): AbortSignal {
      interrupt ??= abortOn("SIGINT");
      return interrupt;
    },
    get quit(): AbortSignal {
      quit ??= AbortSignal.any([this.interrupt, abortOnQuitKey(process.stdin)]);
      return quit;
    },
    get stop(): AbortSignal {
      stop ??= abortOn("SIGINT", "SIGTERM");
      return stop;
    },
    onHangUp: (listener) => void process.on("SIGHUP", listener),
    randomBytes: (length) => crypto.getRandomValues(new Uint8Array(length)),
    readFile: (path) => readFileSync(path, "utf8"),
    readBytes: readInputFile,
    hideWords: hideSecrets,
    end(exitCode) {
      process.exitCode = exitCode;
      // The output may still be on its way to a pipe.
      const streams = [...opened];
      const endNext = (): void => {
        const stream = streams.pop();
        if (stream === undefined) process.exit(exitCode);
        else stream.write("", endNext);
      };
      endNext();
    },
  };
}

function abortOn(...signals: readonly NodeJS.Signals[]): AbortSignal {
  const controller = new AbortController();
  for (const signal of signals) process.once(signal, () => controller.abort());
  return controller.signal;
}

/** Without waiting for Enter. Node gives the terminal its usual mode back at the end. */
function abortOnQuitKey(stdin: NodeJS.ReadStream): AbortSignal {
  const controller = new AbortController();
  if (!stdin.isTTY) return controller.signal;
  stdin.setRawMode(true);
  // In this mode Ctrl-C arrives as a character.
  stdin.on("data", (keys: Buffer) => {
    if (["q", "Q", "\u0003"].some((key) => keys.includes(key))) controller.abort();
  });
  return controller.signal;
}
