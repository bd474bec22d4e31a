/**
 * A deterministic discrete-event simulator for sans-I/O protocol state machines ("cores"). Every
 * run is reproducible from its seed.
 *
 * Start reading at `simulation.ts`. `simulated-member.ts` drives one core. The network is in
 * `packet-network.ts`, `stream-network.ts` and `link-rules.ts`, fault injection is in
 * `fault-plan.ts`, and the event trace is in `timeline.ts`. Randomness and time come from
 * `seeded-random.ts` and `virtual-clock.ts`.
 *
 * @packageDocumentation
 */
export { Campaign, type CampaignOptions, type SeedBatch } from "./seed-campaign.ts";
export {
  injectFaults,
  planEndMs,
  randomFaults,
  smallestFailing,
  type Fault,
  type FaultTarget,
} from "./fault-plan.ts";
export { fingerprint } from "./fingerprint.ts";
export { latencySampler, type LatencyModel, type LatencySampler } from "./latency-model.ts";
export type { LinkRule, MemberSelection } from "./link-rules.ts";
export { Outage } from "./outage.ts";
export type { PacketNetworkOptions } from "./packet-network.ts";
export type {
  Datagram,
  DatagramFailure,
  Directive,
  Endpoint,
  SimulatedCore,
  StreamEvent,
  StreamFailure,
  StreamId,
} from "./protocol-core.ts";
export { SeededRandom, seeds } from "./seeded-random.ts";
export type { StepCause } from "./simulated-member.ts";
export { SimulationError, type SimulationErrorCode } from "./simulation-error.ts";
export type {
  Checker,
  MemberOptions,
  NetworkOptions,
  SimulationOptions,
  Step,
} from "./simulation-options.ts";
export { Simulation } from "./simulation.ts";
export type { StreamNetworkOptions } from "./stream-network.ts";
export { Timeline, type Happening, type TimelineOptions } from "./timeline.ts";
export { Traffic, type DropReason } from "./traffic-counters.ts";
export { textOf } from "./format-value.ts";
export { TimedEvent, VirtualClock } from "./virtual-clock.ts";
