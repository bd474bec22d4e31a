/**
 * The log lines that one client receives: first the stored lines, then new ones.
 *
 * Source: RPC specification §7.
 */
import { BoundedQueue, type OfferOutcome } from "@x/swim/queue/internal";
import type { LogLevel } from "../../../log/log-level.ts";
import { isLogLevel, isLevelEnabled } from "../../../log/log-level.ts";
import { recordCodecs } from "../../commands/command.ts";
import { encodeValue } from "../../codec/rpc-values.ts";
import type { RecordSource } from "./record-source.ts";

/** A line is shown unless its level is below `least`. Lines without a level are always shown. */
export function passesLevel(line: string, least: LogLevel): boolean {
  const open = line.indexOf("[");
  const close = open < 0 ? -1 : line.indexOf("]", open);
  if (close < 0) return true;
  const level = line.slice(open + 1, close);
  return !isLogLevel(level) || isLevelEnabled(level, least);
}

export class LogStream implements RecordSource {
  readonly seq: bigint;
  readonly hasEnded = false;
  readonly #level: LogLevel;
  /** Recent lines are queued separately, so that they cannot crowd out new lines. */
  readonly #backlog: BoundedQueue<string>;
  readonly #queue: BoundedQueue<string>;

  constructor(options: {
    readonly seq: bigint;
    readonly level: LogLevel;
    readonly backlog: readonly string[];
    readonly recordLimit: number;
  }) {
    this.seq = options.seq;
    this.#level = options.level;
    this.#backlog = new BoundedQueue({ count: options.recordLimit });
    this.#queue = new BoundedQueue({ count: options.recordLimit });
    const shown = options.backlog.filter((line) => passesLevel(line, options.level));
    for (const line of shown) this.#backlog.displace(line);
  }

  offer(line: string): OfferOutcome {
    return passesLevel(line, this.#level) ? this.#queue.offer(line) : "queued";
  }

  takeRecord(): Uint8Array | undefined {
    const line = this.#backlog.take() ?? this.#queue.take();
    return line === undefined ? undefined : encodeValue(recordCodecs.log, { Log: line });
  }
}
