/**
 * Gives a command real pipes on Linux. Node's "pipes" are socket pairs, which Linux cannot open as
 * `/dev/stdin`, `/dev/stdout` or `/dev/stderr`, and Node has no binding for pipe(2).
 *
 * The wrapper shell therefore creates the pipes, as here-documents, and offers them on a control
 * socket. We open their other ends through `/proc` and confirm. If any step fails, the command
 * keeps its sockets. That happens without `/proc`, and with shells that store here-documents in
 * files, such as bash before 5.1.
 *
 * Named pipes are no alternative, because opening `/dev/stdin` blocks once the writer has closed.
 */
import type { ChildProcess } from "node:child_process";
import { constants, openSync, closeSync } from "node:fs";
import { Socket } from "node:net";
import { Readable, type Writable } from "node:stream";
import type { ReadableStream } from "node:stream/web";
import { hasOwnProc } from "./process-tree.ts";

declare const Bun: { file(fd: number): { stream(): ReadableStream } } | undefined;

/** The wrapper's descriptor for the control socket. */
export const CONTROL_FD = 4;
/** The wrapper's descriptors for the read ends of the pipes. */
const [INPUT_FD, OUTPUT_FD, ERROR_FD] = [5, 6, 7];

/** Which of a command's standard streams need a pipe of their own. */
interface StreamLayout {
  readonly hasInput: boolean;
  readonly mergesOutput: boolean;
}

/** Our ends of a command's standard streams. */
export interface CommandStreams {
  stdin?: Writable | null;
  stdout?: Readable | null | undefined;
  stderr?: Readable | null;
}

/** Returns the shell code that offers the pipes, and switches to them if they are accepted. */
export function offerPipes({ hasInput, mergesOutput }: StreamLayout): string {
  const fds = [INPUT_FD, OUTPUT_FD, ERROR_FD];
  const steps = [
    `[ -p /proc/self/fd/${INPUT_FD} ]`,
    // Each here-document holds one line, because bash turns an empty one into `/dev/null`.
    ...fds.map((fd) => `read _serf <&${fd}`),
    `command exec 8>/proc/self/fd/${OUTPUT_FD} 9>/proc/self/fd/${ERROR_FD}`,
    `echo >&${CONTROL_FD}`,
    `read _serf <&${CONTROL_FD}`,
  ];
  return [
    // The command must run even if our process exits before the offer.
    "trap '' PIPE",
    // `command` keeps a failed redirection from terminating the shell.
    `{ command exec ${fds.map((fd) => `${fd}<<E`).join(" ")}`,
    ...fds.map(() => "\nE"),
    steps.join(" && "),
    `} 2>/dev/null && exec ${hasInput ? `<&${INPUT_FD}` : ""} >&8 2>&${mergesOutput ? 8 : 9}`,
    "exec 3>&- 4>&- 5>&- 6>&- 7>&- 8>&- 9>&-",
    "trap - PIPE",
  ].join("\n");
}

/**
 * Responds to the wrapper's offer.
 *
 * @param onPipes - called before the command starts, unless the command keeps its sockets.
 */
export function acceptPipes(
  child: ChildProcess,
  layout: StreamLayout,
  onPipes: (pipes: CommandStreams) => void,
): void {
  const control = child.stdio?.[CONTROL_FD] as Socket | undefined;
  // An error means that the wrapper was killed, which its exit status reports.
  control?.on("error", () => control.destroy());
  control?.once("data", () => {
    const pipes = openPipes(child, layout);
    if (pipes === undefined) return void control.end();
    child.once("exit", () => pipes.stdin?.destroy());
    onPipes(pipes);
    control.end("\n");
  });
}

/** Opens our ends of all the pipes, or of none. */
function openPipes(child: ChildProcess, layout: StreamLayout): CommandStreams | undefined {
  // In each of these cases, the PID could refer to an unrelated process.
  if (child.exitCode !== null || child.signalCode !== null || !hasOwnProc()) return undefined;
  const { O_NONBLOCK, O_RDONLY, O_WRONLY } = constants;
  const open = (fd: number, flags: number): number =>
    openSync(`/proc/${child.pid}/fd/${fd}`, flags | O_NONBLOCK);
  const pipes: CommandStreams = {};
  try {
    if (layout.hasInput)
      pipes.stdin = new Socket({ fd: open(INPUT_FD, O_WRONLY), readable: false, writable: true });
    pipes.stdout = pipeReader(open(OUTPUT_FD, O_RDONLY));
    if (!layout.mergesOutput) pipes.stderr = pipeReader(open(ERROR_FD, O_RDONLY));
    return pipes;
  } catch {
    // A security policy denies access, or no descriptor is free. The sockets still work.
    pipes.stdin?.destroy();
    pipes.stdout?.destroy();
    return undefined;
  }
}

function pipeReader(fd: number): Readable {
  if (typeof Bun === "undefined") return new Socket({ fd, readable: true, writable: false });
  // Bun's `Socket` reads nothing from a pipe.
  const stream = Readable.fromWeb(Bun.file(fd).stream()) as Readable & Pick<Socket, "ref">;
  // Bun counts references, so a later `unref` has no effect without this call.
  stream.ref();
  // The `fd` property lets `spawn` pass the pipe to another process.
  return Object.assign(stream, { fd }).once("close", () => closeSync(fd));
}
