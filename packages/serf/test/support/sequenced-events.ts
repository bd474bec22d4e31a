/** Events with serials, and a member that hears of them. */
import type { RunPosition } from "../../src/serf-context.ts";
import type { UserEventMessage } from "../../src/wire/message.ts";
import type { SessionReport } from "../../src/wire/session-codec.ts";
import { SerfParts, type SerfPartsSetup } from "./serf-parts.ts";

/** The ids of two runs. */
export const A = 0xa;
export const B = 0xb;

/** Its name is `a1` for the first event of run A. */
export function event(
  run: number,
  number: number,
  lamportTime: bigint = BigInt(number),
): UserEventMessage {
  const name = `${run.toString(16)}${number}`;
  const serial = { run, number };
  return { kind: "user-event", lamportTime, name, payload: undefined, coalesce: false, serial };
}

/** The events of run A from one number to another, both included. */
export function series(first: number, last: number): UserEventMessage[] {
  return Array.from({ length: last - first + 1 }, (_, index) => event(A, first + index));
}

/** A member with one neighbour. Its clock is not at 0, where a moment and an age look alike. */
export class Listener extends SerfParts {
  /** What it has given to its snapshot. */
  readonly positions: readonly RunPosition[];

  constructor({ environment, options = {} }: SerfPartsSetup = {}) {
    const positions: RunPosition[] = [];
    const snapshot = {
      recordRun: (position: RunPosition) => void positions.push(position),
    };
    super({ options, environment: { snapshot, ...environment } });
    this.positions = positions;
    this.advance(10_000_000).joined("bar").events.length = 0;
  }

  /** These events come by gossip. */
  hear(...events: readonly UserEventMessage[]): this {
    for (const one of events) this.receive(one);
    return this;
  }

  /** Another member says what it knows of run A. */
  learn(told: Partial<SessionReport>): this {
    const numbers = { begin: 1, first: 1, next: 1, end: 1, goneBelow: 1 };
    const times = { beganAgeMs: 0, lastAgeMs: 0, lastTime: 0n, skippedAgeMs: Infinity };
    const report = {
      id: A,
      originCluster: 77,
      hasUncountedLoss: false,
      ...numbers,
      ...times,
      ...told,
    };
    this.userEvents.delivery.applySessionReport(report, this.nowMs);
    return this.settle();
  }

  /** What it says of run A to a member that came so long ago. */
  tell(ageMs: number = 0): SessionReport | undefined {
    return this.userEvents.runs.find(A)?.report(this.nowMs - ageMs, this.nowMs);
  }

  /** The names of the delivered events. */
  get delivered(): string {
    return this.settle()
      .events.flatMap((one) => (one.kind === "user" ? one.name : []))
      .join();
  }

  /** The counts in its reports of lost events; `3+` if there may be more. */
  get losses(): string {
    return this.settle()
      .reports.flatMap((one) =>
        one.kind === "events-lost" ? `${one.cause} ${one.count}${one.mayBeMore ? "+" : ""}` : [],
      )
      .join();
  }
}
