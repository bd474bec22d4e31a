/** The options of a simulation: network, checkers and members. */
import type { LatencyModel } from "./latency-model.ts";
import type { NetworkRule } from "./link-rules.ts";
import type { PacketNetworkOptions } from "./packet-network.ts";
import type { Endpoint } from "./protocol-core.ts";
import type { StepCause } from "./simulated-member.ts";
import type { StreamNetworkOptions } from "./stream-network.ts";
import type { TimelineOptions } from "./timeline.ts";

/** Options of the network. */
export interface NetworkOptions extends PacketNetworkOptions, StreamNetworkOptions, NetworkRule {
  /** The travel time in one direction; default 1 ms. */
  readonly latency?: LatencyModel;
  /**
   * The memory of a kernel for datagrams that a core has not read yet; default 416 KiB. Each takes more
   * than its length (`socket-buffer.ts`).
   */
  readonly socketBufferBytes?: number;
  /** How long a member is busy with each datagram, and each event of a stream; default 0.1. */
  readonly inputMs?: number;
}

/** One call of a core. It is the same object each time, so do not keep it. */
export interface Step<Core> {
  readonly name: string;
  readonly core: Core;
  readonly cause: StepCause;
  /** Virtual time. */
  readonly nowMs: number;
}

/** Checks a rule that must always be true. */
export interface Checker<Core> {
  readonly name: string;
  /** Called after every step of every core. @returns what is wrong, or `undefined`. */
  observe(step: Step<Core>): string | undefined;
}

export interface SimulationOptions<Core, Event, Report> {
  /** All random numbers depend on it. */
  readonly seed: number;
  readonly network?: NetworkOptions;
  readonly timeline?: TimelineOptions;
  readonly checkers?: readonly Checker<Core>[];
  /** Called with each event of a core. It may call the simulation. */
  readonly onEvent?: (name: string, event: Event, nowMs: number) => void;
  /** Called with each report of a core. */
  readonly onReport?: (name: string, report: Report, nowMs: number) => void;
  /**
   * The text of an event in the timeline; default {@link textOf}. A shorter text makes large clusters
   * faster.
   */
  readonly describeEvent?: (event: Event) => string;
  /** The command that repeats this run. Errors show it. */
  readonly replayHint?: (seed: number) => string;
}

export interface MemberOptions<Core> {
  readonly endpoint: Endpoint;
  /** The time on its monotonic clock when the simulation begins; default 0. */
  readonly clockOffsetMs?: number;
  /** Creates and starts the core of a restarted process. */
  readonly restart?: (nowMs: number) => Core;
}
