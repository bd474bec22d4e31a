import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { onTerminalClose } from "../src/terminal-close.ts";

let isOpen: boolean;
const onClose = vi.fn<() => void>();
const hangUp = (): void => void process.emit("SIGHUP");

beforeEach(() => {
  vi.useFakeTimers();
  vi.spyOn(process.getBuiltinModule("node:tty"), "isatty").mockReturnValue(true);
  isOpen = true;
  onClose.mockClear();
  onTerminalClose(onClose, () => isOpen);
});
afterEach(() => {
  vi.restoreAllMocks();
  vi.useRealTimers();
});

it("stops a job whose terminal closed while the job was suspended", () => {
  const now = performance.now.bind(performance);
  vi.spyOn(performance, "now").mockImplementation(() => now() + 60_000);
  isOpen = false;

  // On resuming, the overdue timer runs before the signal's handler.
  vi.advanceTimersToNextTimer();
  hangUp();

  expect(onClose).toHaveBeenCalledOnce();
});

it("treats a SIGHUP long before or after the terminal closed as a reload", () => {
  hangUp();
  vi.advanceTimersByTime(60_000);
  isOpen = false;
  vi.advanceTimersByTime(60_000);
  hangUp();

  expect(onClose).not.toHaveBeenCalled();
});
