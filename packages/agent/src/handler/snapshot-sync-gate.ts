/**
 * Syncs the snapshot before a script handles a user event. The member has already written the event
 * to the file, but a power failure would lose that write. The event would then run again, and a
 * script that resets its machine would run at every boot.
 *
 * Only events that match a handler come here, so streams and other events never wait for a sync.
 * Events that arrive during a sync share the next one (group commit).
 *
 * Deviation: HashiCorp Serf does not sync its snapshot before it runs a script.
 */
import { open } from "node:fs/promises";
import { WriteAheadGate } from "@x/serf/node/internal";
import { errorCode, messageOf } from "@x/support";
import type { EventOrLoss } from "../events/agent-event.ts";
import type { HandlerOrder } from "./handler-order.ts";

interface SnapshotSyncOptions {
  /** Syncs the snapshot to disk. Without it, no event waits. */
  readonly sync: (() => Promise<void>) | undefined;
  readonly order: HandlerOrder;
  readonly deliver: (event: EventOrLoss) => void;
  readonly warn: (text: string) => void;
}

/** Holds back events until the snapshot is synced, for at most a second per sync. */
export class SnapshotSyncGate {
  readonly #options: SnapshotSyncOptions;
  readonly #gate: WriteAheadGate<EventOrLoss>;
  /** `isSettled` is false while a user event has arrived since the start of the last sync. */
  readonly #record = { isSettled: true, written: (): Promise<void> => this.#sync() };
  /** The scripts that have had an event held back since the gate was last empty. */
  readonly #heldScripts = new Set<string>();
  #heldCount = 0;
  #hasWarned = false;

  constructor(options: SnapshotSyncOptions) {
    this.#options = options;
    this.#gate = new WriteAheadGate({
      record: this.#record,
      deliver: (event) => {
        this.#heldCount -= 1;
        if (this.#heldCount === 0) this.#heldScripts.clear();
        options.deliver(event);
      },
      sizeOf: (event) => ("payload" in event ? event.payload.length : 0),
      onBypass: () => options.warn(unsyncedText("the disk is too slow")),
    });
  }

  /** Delivers an event that these scripts match, in order with each script's earlier events. */
  push(event: EventOrLoss, scripts: readonly string[]): void {
    const { deliver, order, sync } = this.#options;
    const mayOvertake =
      event.kind === "query" &&
      order !== "strict" &&
      !scripts.some((script) => this.#heldScripts.has(script));
    if (sync === undefined || mayOvertake) return deliver(event);
    if (event.kind === "user") this.#record.isSettled = false;
    this.#heldCount += 1;
    for (const script of scripts) this.#heldScripts.add(script);
    this.#gate.push(event);
  }

  /** Delivers the waiting events at once. */
  release(): void {
    this.#gate.release();
  }

  async #sync(): Promise<void> {
    if (this.#record.isSettled) return;
    this.#record.isSettled = true;
    try {
      await this.#options.sync?.();
      this.#hasWarned = false;
    } catch (error) {
      if (!this.#hasWarned) this.#options.warn(unsyncedText(messageOf(error)));
      this.#hasWarned = true;
    }
  }
}

function unsyncedText(reason: string): string {
  return `Running scripts before the snapshot is synced, so a power failure can repeat their events: ${reason}`;
}

/** Syncs a file through a descriptor of its own, so that the member's appends do not wait for it. */
export async function syncFile(path: string): Promise<void> {
  try {
    await using file = await open(path, "r+");
    await file.datasync();
  } catch (error) {
    // A special file, such as /dev/null, cannot be synced.
    if (errorCode(error) !== "EINVAL") throw error;
  }
}
