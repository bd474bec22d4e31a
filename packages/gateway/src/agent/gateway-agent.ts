/**
 * What HTTP, DNS and templates need from an agent.
 *
 * `remote-agent.ts` implements it over RPC for any agent, HashiCorp's included; `local-agent.ts`
 * for the agent in the same process.
 */
import type { MetricsSnapshot } from "@x/agent";
import type { Diagnosis } from "@x/agent/doctor";
import { type RpcAnswer, RpcError, type RpcKeyOutcome, type RpcMember } from "@x/agent/rpc-client";
import { NO_ROOM } from "@x/agent/rpc-client/internal";
import type { MissingMember } from "@x/serf";
import type { CatalogueView } from "@x/serf/services";
import type { AgentLink } from "@x/agent/readers/internal";
import type { ServiceCalls } from "@x/agent/services";
import type { Coordinate } from "@x/vivaldi";
import type { RecordFeed } from "../records/record-feed.ts";

export type { AgentLink, MissingMember };

/** A member, as all parts of the gateway use it. */
export type ClusterMember = RpcMember;

/** The services of the cluster, and who gets their traffic. */
export type ClusterCatalogue = CatalogueView<ClusterMember>;

/** An agent's catalogue, for programs. */
export interface KeptCatalogue {
  /** Always the same object. A restart of the agent forgets nothing. */
  readonly catalogue: ClusterCatalogue;
  /** Whether the list is complete or remembered, so that what it lacks does not exist. */
  readonly isTrusted: boolean;
  /** While the first such list waits for its documents: resolves when that is over. */
  readonly starting?: Promise<void> | undefined;
  /** While the list will be complete within about a minute, whatever others do: resolves then. */
  readonly completing?: Promise<void> | undefined;
}

/** A query to the cluster. */
export interface ClusterQuery {
  readonly name: string;
  readonly payload: Uint8Array | undefined;
  /** The names of the members to ask; empty = all. */
  readonly nodes: readonly string[];
  /** Tag → RE2 expression. */
  readonly tags: Readonly<Record<string, string>>;
  readonly ack: boolean;
  readonly relayFactor: number;
  /** 0 = the agent's default. */
  readonly timeoutMs: number;
}

/** Acks and responses as they arrive. The iteration ends at the query's deadline. */
export interface ClusterAnswers extends AsyncIterable<RpcAnswer> {
  /** The members that were alive and matched the filters when the query was sent. */
  readonly asked: readonly string[];
  /** How many answers were lost because they were read too slowly. */
  readonly droppedCount: number;
  close(): void;
}

export type KeyAction = "install" | "use" | "remove";

/** Statistics of the agent, in groups. Every value is text. */
export type AgentStats = Readonly<Record<string, Readonly<Record<string, string>>>>;

/** A complete or remembered list of members, for programs. */
export interface TrustedList {
  /** All members, sorted by name. */
  readonly members: readonly ClusterMember[];
  /** The names of alive members that the agent suspects. Only our agents know them. */
  readonly suspects: ReadonlySet<string>;
  /**
   * Empty, unless the agent may be cut off: the members that failed lately, with the status
   * `alive`. They are for answers that would be empty otherwise.
   */
  readonly lastResort: readonly ClusterMember[];
  /** The catalogue that it was made of, which goes on changing. Absent: port tags say everything. */
  readonly catalogue?: ClusterCatalogue;
}

/**
 * What the gateway needs of an agent.
 *
 * Every method rejects with `RpcError` if the agent cannot carry it out: code `remote` if it refuses, another one
 * if it cannot be reached or does not answer. Meanwhile
 * members, statistics and coordinates have their last known values.
 */
export interface GatewayAgent {
  /** Whether it answers and is ready. An agent that cannot be reached is not ready. */
  readonly link: AgentLink;
  /** For the agent's own instances. These calls may also reject with `ServiceError`. */
  readonly services?: ServiceCalls | undefined;
  /** Events as they happen. @see RecordFeed */
  readonly events: RecordFeed;
  /**
   * All members, sorted by name.
   *
   * @param maxAgeMs - how old the list may be. Default: a few milliseconds.
   * @returns the same array as before if nothing has changed. Do not modify it.
   */
  members(maxAgeMs?: number): Promise<readonly ClusterMember[]>;
  /**
   * The list, if it is complete or remembered. It rejects while the list is unknown.
   *
   * @returns the same object as before if nothing has changed.
   */
  trusted?(maxAgeMs?: number): Promise<TrustedList>;
  /** Without it, the views know only the port tags of `members`. */
  catalogue?(maxAgeMs?: number): Promise<KeptCatalogue>;
  /** The members that the agent knew before its start, and has not heard of since. */
  missingMembers?(): Promise<readonly MissingMember[]>;
  stats(): Promise<AgentStats>;
  /** @returns `undefined` if the agent does not know that member's coordinate. */
  coordinate(name: string): Promise<Coordinate | undefined>;
  /** @returns how many members were contacted at this address. */
  join(address: string, options: { readonly replay: boolean }): Promise<number>;
  leave(): Promise<void>;
  forceLeave(name: string, options: { readonly prune: boolean }): Promise<void>;
  updateTags(change: {
    readonly set: Readonly<Record<string, string>>;
    readonly deleted: readonly string[];
  }): Promise<void>;
  /** Rejects with the `refusal` `no-room` if events come faster than they can be sent. */
  userEvent(
    name: string,
    payload: Uint8Array,
    options: { readonly coalesce: boolean },
  ): Promise<void>;
  query(query: ClusterQuery): Promise<ClusterAnswers>;
  listKeys(): Promise<RpcKeyOutcome>;
  changeKey(action: KeyAction, key: string): Promise<RpcKeyOutcome>;
  /** The log lines of this level and above, beginning with the last ones. */
  logs(level: string): Promise<RecordFeed>;
  diagnose(): Promise<Diagnosis>;
  /** The agent's metrics; `undefined` for an agent in another process, which cannot send them. */
  metrics(): MetricsSnapshot | undefined;
  close(): Promise<void>;
}

/** The refusal of an event that the agent need not be asked about. */
export function noRoomError(): RpcError {
  return new RpcError("remote", `${NO_ROOM}: earlier ones are still waiting to be sent`);
}

/** Sorts members by name, as `serf members` does. */
export function sortMembers(members: readonly ClusterMember[]): readonly ClusterMember[] {
  return members.toSorted((left, right) => (left.name < right.name ? -1 : 1));
}
