/** The options of a simulation: network, checkers and members. */
import type { LatencyModel } from "./latency-model.ts";
import type { NetworkRule } from "./link-rules.ts";
import type { PacketNetworkOptions } from "./packet-network.ts";
import type { Endpoint } from "./protocol-core.ts";
import type { StepCause } from "./simulated-member.ts";
import type { StreamNetworkOptions } from "./stream-network.ts";
import type { TimelineOptions } from "./timeline.ts";

/** The conditions on the simulated network, which apply to every link and member. */
export interface NetworkOptions extends PacketNetworkOptions, StreamNetworkOptions, NetworkRule {
  /** The one-way latency model. Default a constant 1 ms. */
  readonly latency?: LatencyModel;
  /**
   * The size of each member's UDP receive buffer, in bytes. As on Linux, a datagram takes up more
   * space than its payload because of kernel overhead (see `socket-buffer.ts`). Default 416 KiB.
   */
  readonly socketBufferBytes?: number;
  /**
   * The virtual time that a member takes to process one datagram or stream event, in ms. Default
   * 0.1.
   */
  readonly inputMs?: number;
}

/**
 * Describes one call into a core, for invariant checkers. The simulation overwrites the same object
 * for every call, so do not keep a reference to it.
 */
export interface Step<Core> {
  readonly name: string;
  readonly core: Core;
  readonly cause: StepCause;
  /** The virtual time of the call, in ms. */
  readonly nowMs: number;
}

/** An invariant checker. */
export interface Checker<Core> {
  readonly name: string;
  /** Called after every step of every core. Returns a description of the violation, if any. */
  observe(step: Step<Core>): string | undefined;
}

export interface SimulationOptions<Core, Event, Report> {
  /** The seed for all randomness in the simulation. */
  readonly seed: number;
  /** Network conditions. Default 1 ms of latency and no loss. */
  readonly network?: NetworkOptions;
  /** Options for the event trace. */
  readonly timeline?: TimelineOptions;
  /** The invariants to check after every step. Default none. */
  readonly checkers?: readonly Checker<Core>[];
  /** Called for each event that a core emits. The callback may call into the simulation. */
  readonly onEvent?: (name: string, event: Event, nowMs: number) => void;
  /** Called with each report of a core. */
  readonly onReport?: (name: string, report: Report, nowMs: number) => void;
  /**
   * Formats an event for the timeline. Returning short strings speeds up large simulations. Default
   * {@link textOf}.
   */
  readonly describeEvent?: (event: Event) => string;
  /** Returns the command that reproduces this run, for inclusion in error messages. */
  readonly replayHint?: (seed: number) => string;
}

export interface MemberOptions<Core> {
  readonly endpoint: Endpoint;
  /** The member's clock reading at the start of the simulation, in ms. Default 0. */
  readonly clockOffsetMs?: number;
  /** Creates and starts the core of a restarted process. */
  readonly restart?: (nowMs: number) => Core;
}
