/** The doctor's interface to an agent, implemented both in-process and over RPC. */
import type { FollowedServices } from "@x/services/node";
import type { Readiness } from "../../readiness.ts";
import type { DoctorFacts, TcpOutcome, PathTests, ObservedMember } from "../facts/doctor-facts.ts";
import type { Acks, SendDoctorQuery } from "./reachability-query.ts";
import type { Prober } from "./prober.ts";
import type { AgentProcess } from "./host-resources.ts";

/** The input to the connectivity tests. */
export interface PathTestInput {
  readonly self: ObservedMember;
  readonly members: readonly ObservedMember[];
  /** The members to test. */
  readonly targets: readonly ObservedMember[];
  /**
   * The members that acked a ping query gossiped to the whole cluster. The query runs concurrently
   * with the other tests.
   */
  readonly gossipAcks: Promise<Acks>;
  /** The results of the TCP connection tests, by member name. */
  readonly contacts: Promise<ReadonlyMap<string, TcpOutcome>>;
}

/** The agent under examination. */
export interface DoctorTarget {
  /**
   * Whether the doctor runs on the agent's machine. Only then does a TCP connection from the doctor
   * show whether the agent can reach an address.
   */
  readonly isOnAgentHost: boolean;
  /** The agent's operating system process. Undefined if it was not found on this machine. */
  readonly process: AgentProcess | undefined;
  readonly sendQuery: SendDoctorQuery;
  /** Absent if the doctor runs outside the agent's process. */
  readonly probe?: Prober;
  /** Compares the agent's files with its settings. Absent outside the agent's process. */
  compareFiles?(): Promise<DoctorFacts["unapplied"]>;
  members(): Promise<readonly ObservedMember[]>;
  stats(): Promise<Readonly<Record<string, Readonly<Record<string, string>>>>>;
  /** Returns the catalogue, after waiting up to `waitMs` for service documents. */
  followServices(options: { readonly waitMs: number }): Promise<FollowedServices>;
  readiness(): Readiness | undefined;
  /** Returns the agent's log records so far, oldest first. */
  log(): readonly string[];
  testPaths(input: PathTestInput): Promise<PathTests>;
}
