/** What the doctor needs of an agent, whether it runs inside it or talks to it over RPC. */
import type { FollowedServices } from "@x/serf/services/node";
import type { Readiness } from "../../readiness.ts";
import type { TcpOutcome, PathTests, ObservedMember } from "../facts/examination.ts";
import type { Acks, Ask } from "./reachability-query.ts";
import type { AgentProcess } from "./host-resources.ts";

/** What a test of the paths starts from. */
export interface PathTestInput {
  readonly self: ObservedMember;
  readonly members: readonly ObservedMember[];
  /** The members to test. */
  readonly targets: readonly ObservedMember[];
  /** The acknowledgements of a gossiped query. */
  readonly heard: Promise<Acks>;
  /** By the name of a target. */
  readonly contacts: Promise<ReadonlyMap<string, TcpOutcome>>;
}

/** An agent that is examined. */
export interface DoctorTarget {
  /** Whether the doctor sees the same network as the agent. */
  readonly isHere: boolean;
  /** Absent if it was not found on this machine. */
  readonly process: AgentProcess | undefined;
  readonly ask: Ask;
  members(): Promise<readonly ObservedMember[]>;
  stats(): Promise<Readonly<Record<string, Readonly<Record<string, string>>>>>;
  /** The catalogue, with the documents that arrive within this time. */
  followServices(options: { readonly waitMs: number }): Promise<FollowedServices>;
  readiness(): Readiness | undefined;
  /** The records of the log so far, oldest first. */
  log(): readonly string[];
  testPaths(input: PathTestInput): Promise<PathTests>;
}
