/**
 * The state shared by the components of one `Serf`, and the dependencies injected into it.
 *
 * Components depend on this context and on their constructor arguments, never on `serf.ts`.
 */
import type { Directive, Swim, SwimEnvironment, SwimReport } from "@x/swim";
import { ReportLimit, TimerTable } from "@x/swim/core/internal";
import type { Coordinate } from "@x/vivaldi";
import { BroadcastQueues } from "./broadcast-queues.ts";
import { FirstSyncBarrier } from "./core/first-sync-barrier.ts";
import { CLOCK_JUMP_THRESHOLD, LamportClock, type TimeSource } from "./core/lamport-clock.ts";
import { ClusterLineage } from "./events/start-offset/cluster-lineage.ts";
import type { SerfQuantity } from "./core/metric-types.ts";
import { randomId } from "./core/random-id.ts";
import { MemberRegistry } from "./members/member-registry.ts";
import { MissingMembers } from "./members/missing-members.ts";
import type { LamportTime, SerfEvent } from "./serf-event.ts";
import type { ResolvedSerfOptions } from "./serf-options.ts";
import {
  rateLimitedReports,
  serfReportLevel,
  type LossCause,
  type SerfReport,
} from "./serf-report.ts";
import { JitteredReplies } from "./jittered-replies.ts";

/** The information that the snapshot keeps about a query. */
export interface QuerySighting {
  readonly kind: "query";
  readonly lamportTime: LamportTime;
}

/** A member's delivery offset in the events of one sender session. */
export interface RunPosition {
  readonly id: number;
  /** The sequence number of the next event to deliver. */
  readonly next: number;
  /** The Lamport time of the session's last event. */
  readonly lastTime: LamportTime;
  /** The cluster in which the session began. Defaults to the snapshot's cluster. */
  readonly home?: number;
}

/** Identifies a direct query by its sender's session ID and sequence number. */
export interface CallPosition {
  readonly run: number;
  readonly number: number;
}

/**
 * Stores what a member needs after a restart. Never waits or throws; reports its localClock errors.
 */
export interface SnapshotPort {
  /** @param memberTime - the member clock, which is written too if it has changed. */
  record(event: SerfEvent | QuerySighting, memberTime: LamportTime): void;
  /** Records the member clock. Called within half a second after the clock changes. */
  recordClock(memberTime: LamportTime): void;
  recordCoordinate(coordinate: Coordinate): void;
  /** Records that a member known before the restart is no longer expected. */
  recordGone?(name: string): void;
  /**
   * Records that a member known before the restart is failed or missing. Stores the current date,
   * unless the absence is already dated.
   */
  recordAbsent?(name: string): void;
  /**
   * Called before `record` for each event that belongs to a sender session, and when events are
   * skipped.
   */
  recordRun?(position: RunPosition): void;
  /** Records this member's cluster ID, which is usually unchanged since the previous call. */
  recordCluster?(id: number): void;
  /** Records that events up to this time predate this member's joining the cluster. */
  recordArrival?(eventTime: LamportTime): void;
  /** Called before a direct query is handled. */
  recordCall?(position: CallPosition): void;
  /** Called before `record` for an event that arrived by push/pull without its event ID. */
  recordCopy?(hash: number): void;
  /** Records a graceful leave. `settled` is called when it is on the disk, or has failed. */
  recordLeave(settled: () => void): void;
}

/** A `SnapshotPort` with all optional methods filled in, for use inside the core. */
export type SnapshotRecorder = Required<SnapshotPort>;

/** The state recovered from the snapshot after a restart. */
export interface RecoveredState {
  /** Name (may be empty) → `ip:port` of alive members, in the order first written. */
  readonly alive: ReadonlyMap<string, string>;
  /** Like `alive`, but for failed members. */
  readonly failed: ReadonlyMap<string, string>;
  /**
   * Milliseconds since each member failed or went missing, including local downtime. If a member
   * has no entry, its reconnect timeout restarts.
   */
  readonly absentForMs?: ReadonlyMap<string, number> | undefined;
  readonly lamportTime: LamportTime;
  readonly eventLamportTime: LamportTime;
  readonly queryLamportTime: LamportTime;
  readonly coordinate?: Coordinate | undefined;
  /**
   * The data stored by `recordCluster` and `recordRun`, with the newest session last. If absent,
   * `eventLamportTime` applies.
   */
  readonly cluster?: number | undefined;
  readonly runs?: readonly RunPosition[] | undefined;
  /** The last value stored by `recordArrival`. */
  readonly arrivalTime?: LamportTime | undefined;
  /**
   * The highest sequence number stored by `recordCall` for each session, with the newest session
   * last.
   */
  readonly calls?: readonly CallPosition[] | undefined;
  /** The recent entries stored by `recordCopy`. */
  readonly copies?: readonly number[] | undefined;
}

/** The dependencies injected into the state machine, other than time and network input. */
export interface SerfEnvironment extends SwimEnvironment {
  readonly snapshot?: SnapshotPort;
  readonly recovered?: RecoveredState;
  /**
   * Receives metric samples (see `core/metric-types.ts`). It must not throw or call back into the
   * state machine.
   */
  measure?(quantity: SerfQuantity, value: number, subject?: string): void;
  /**
   * Writes the keyring file, primary key first. It must call `settled` once, with an error message
   * on failure. The keyring changes only on success. Omit it if there is no keyring file.
   */
  saveKeyring?(keys: readonly Uint8Array[], settled: (failure?: string) => void): void;
  /**
   * Runs an application action inside the state machine at the current time, and collects the
   * resulting directives. If omitted, such actions use the time of the previous call.
   */
  enter?(action: (nowMs: number) => void): void;
}

/** The state of one instance. Source: Serf specification §6. */
export type InstanceState = "alive" | "leaving" | "left" | "shutdown";

/** The three Lamport clocks. Source: Serf specification §4. */
export interface Clocks {
  readonly member: LamportClock;
  readonly event: LamportClock;
  readonly query: LamportClock;
}

/** A side effect that the `Serf` state machine asks its driver to perform. */
export type SerfDirective = Directive<SerfEvent, SerfReport | SwimReport>;

/** Events and reports that wait for the driver. */
export class Outbox {
  #directives: SerfDirective[] = [];

  emit(event: SerfEvent): void {
    this.#directives.push({ kind: "emit", event });
  }

  report(report: SerfReport | SwimReport): void {
    this.#directives.push({ kind: "report", report });
  }

  get isEmpty(): boolean {
    return this.#directives.length === 0;
  }

  take(): SerfDirective[] {
    const directives = this.#directives;
    this.#directives = [];
    return directives;
  }
}

/** Shared by all parts of one member. */
export class SerfContext {
  readonly options: ResolvedSerfOptions;
  readonly environment: Omit<SerfEnvironment, "snapshot">;
  readonly snapshot: SnapshotRecorder | undefined;
  readonly swim: Swim;
  readonly registry: MemberRegistry = new MemberRegistry();
  readonly missing: MissingMembers = new MissingMembers(this);
  readonly timers: TimerTable = new TimerTable();
  readonly firstSync: FirstSyncBarrier = new FirstSyncBarrier(this.timers);
  readonly replies: JitteredReplies = new JitteredReplies(this.timers);
  readonly outbox: Outbox = new Outbox();
  readonly clocks: Clocks = {
    member: new LamportClock(),
    event: new LamportClock(),
    query: new LamportClock(),
  };
  readonly queues: BroadcastQueues;
  #lineage: ClusterLineage | undefined;
  readonly #reportLimit: ReportLimit<SerfReport> = new ReportLimit<SerfReport>(
    rateLimitedReports,
    serfReportLevel,
  );
  #state: InstanceState = "alive";
  /** Time of the last call to the core. */
  nowMs: number = 0;

  constructor(
    options: ResolvedSerfOptions,
    environment: SerfContext["environment"],
    swim: Swim,
    snapshot: SnapshotRecorder | undefined,
  ) {
    this.options = options;
    this.environment = environment;
    this.swim = swim;
    this.snapshot = snapshot;
    const { registry } = this;
    this.queues = new BroadcastQueues({
      retransmitMultiplier: options.swim.retransmitMultiplier,
      memberCount: () => registry.presentCount,
      depthLimit: () =>
        options.minQueueDepth > 0
          ? Math.max(options.minQueueDepth, 2 * registry.size)
          : options.maxQueueDepth,
      depthWarning: options.queueDepthWarning,
      payloadBytesLimit: swim.broadcastBytesLimit,
      countsDuplicates: options.swim.eagerGossip,
      nowMs: () => this.nowMs,
      report: (report) => this.report(report),
      measure: (quantity, value) => this.measure(quantity, value),
    });
  }

  get name(): string {
    return this.options.name;
  }

  get state(): InstanceState {
    return this.#state;
  }

  /** Leaving or shutting down first flushes the replies that are delayed by jitter. */
  set state(state: InstanceState) {
    if (state !== "alive") this.replies.close(this.nowMs);
    this.#state = state;
  }

  get lineage(): ClusterLineage {
    const restored = this.environment.recovered?.cluster;
    return (this.#lineage ??=
      restored === undefined
        ? new ClusterLineage(
            randomId(this.name, () => this.random()),
            "new",
          )
        : new ClusterLineage(restored, "restored"));
  }

  /**
   * Whether event IDs and anti-entropy are enabled. If not, events are handled as in HashiCorp
   * Serf.
   */
  get usesEventIds(): boolean {
    return this.options.swim.eagerGossip;
  }

  random(): number {
    return this.environment.random();
  }

  measure(quantity: SerfQuantity, value: number, subject?: string): void {
    this.environment.measure?.(quantity, value, subject);
  }

  /**
   * Witnesses a Lamport time and reports implausible jumps. Returns whether the time was accepted.
   */
  witness(
    clock: keyof Clocks,
    lamportTime: LamportTime,
    source: TimeSource | "snapshot" = "message",
  ): boolean {
    const localClock = this.clocks[clock];
    const from = localClock.time;
    if (
      source === "snapshot"
        ? localClock.restore(lamportTime)
        : localClock.witness(lamportTime, source)
    ) {
      if (localClock.time - from > CLOCK_JUMP_THRESHOLD) {
        this.report({ kind: "clock-jumped", clock, from, to: lamportTime });
      }
      return true;
    }
    const message = `Lamport time ${lamportTime} is implausibly far ahead of the ${clock} clock`;
    this.report({ kind: "message-rejected", code: "clock-jump", message });
    return false;
  }

  /** Counts and reports user events that are lost, unless `count` is 0. */
  reportLostEvents(cause: LossCause, count: number, detail: { mayBeMore?: boolean } = {}): void {
    if (count === 0) return;
    this.measure("events-lost", count);
    this.report({ kind: "events-lost", cause, count, ...detail });
  }

  /**
   * Emits a report. Kinds that peers can trigger are rate-limited, and suppressed reports are
   * counted.
   */
  report(report: SerfReport): void {
    for (const passed of this.#reportLimit.pass(report, this.nowMs)) this.outbox.report(passed);
  }
}
