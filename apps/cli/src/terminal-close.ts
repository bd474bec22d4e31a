/**
 * Tells the SIGHUP of a closing terminal from a request to reload. The signal is the same, but the
 * process loses its controlling terminal at about the same time, shortly before or after.
 */
import { closeSync, constants, openSync } from "node:fs";

const POLL_MS = 1_000;
/** A SIGHUP further from the loss of the terminal is a reload, for example of a disowned job. */
const WINDOW_MS = 2_500;

/** Calls `listener` once if the terminal closes and hangs up on this process. */
export function onTerminalClose(
  listener: () => void,
  hasTerminal: () => boolean = hasControllingTerminal,
): void {
  const { isatty } = process.getBuiltinModule("node:tty");
  // `nohup` redirects these descriptors. Outside Linux, it leaves standard input alone.
  const descriptors = process.platform === "linux" ? [0, 1, 2] : [1, 2];
  if (!descriptors.some((descriptor) => isatty(descriptor)) || !hasTerminal()) return;
  let hangUpMs = -Infinity;
  // The terminal closed between these two times, which are far apart if the process was suspended.
  let seenMs = performance.now();
  let missedMs: number | undefined;
  const pollTerminal = (): void => {
    const nowMs = performance.now();
    if (hasTerminal()) return void (seenMs = nowMs);
    missedMs ??= nowMs;
    const hasHungUp = hangUpMs > seenMs - WINDOW_MS;
    if (!hasHungUp && nowMs < missedMs + WINDOW_MS) return;
    clearInterval(timer);
    process.off("SIGHUP", onHangUp);
    if (hasHungUp) listener();
  };
  const onHangUp = (): void => {
    hangUpMs = performance.now();
    pollTerminal();
  };
  const timer = setInterval(pollTerminal, POLL_MS).unref();
  process.on("SIGHUP", onHangUp);
}

function hasControllingTerminal(): boolean {
  try {
    closeSync(openSync("/dev/tty", constants.O_RDONLY | constants.O_NONBLOCK));
    return true;
  } catch (error) {
    // Other errors, such as a lack of file descriptors, say nothing about the terminal.
    return !["ENXIO", "EIO", "ENOENT"].includes((error as NodeJS.ErrnoException).code ?? "");
  }
}
