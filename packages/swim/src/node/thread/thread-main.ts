/** The worker entry point for `startSwimThread`. The build bundles it into `#thread-code`. */
import { Keyring } from "../../keyring.ts";
import type { SwimEvent } from "../../swim-event.ts";
import type { Overflow } from "../driver/event-buffer.ts";
import type { RunningSwim } from "../running-swim.ts";
import { loggerOf, type LogWriter } from "../runtime/logger.ts";
import { startSwim, type StartSwimOptions } from "../start-swim.ts";
import { serveParentThread } from "./serve-parent-thread.ts";

interface RunOptions extends StartSwimOptions {
  readonly keyringKeys: readonly Uint8Array[] | undefined;
  readonly onEvent: (event: SwimEvent | Overflow) => void;
  readonly onLogLine: LogWriter | undefined;
  readonly onStarted: () => void;
}

/**
 * The event buffer limit in the worker. Events are forwarded to the parent immediately, but a
 * single packet can produce a large burst of events before any of them is forwarded.
 */
const BURST_EVENTS = 1_048_576;

const root = {
  member: undefined as RunningSwim | undefined,

  async run({
    keyringKeys: keys,
    onEvent,
    onLogLine,
    onStarted,
    ...options
  }: RunOptions): Promise<void> {
    const keyring = keys && { keyring: Keyring.create(keys, keys[0]) };
    const log = onLogLine && { log: loggerOf(onLogLine) };
    root.member = await startSwim({ ...options, ...keyring, ...log });
    const events = root.member.events({ bufferLimit: BURST_EVENTS });
    onStarted();
    for await (const event of events) onEvent(event);
  },

  hasKeyring: (): boolean => root.member?.keyring !== undefined,
};

serveParentThread(root);
