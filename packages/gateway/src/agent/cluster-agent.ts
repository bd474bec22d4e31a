/**
 * What HTTP, DNS and templates need from an agent.
 *
 * `remote-agent.ts` implements it over RPC for any agent, HashiCorp's included; `local-agent.ts`
 * for the agent in the same process.
 */
import type { MetricsSnapshot } from "@x/agent";
import type { Diagnosis } from "@x/agent/doctor";
import { type RpcAnswer, RpcError, type RpcKeyOutcome, type RpcMember } from "@x/agent/rpc-client";
import {
  type CallFields,
  type CallResult,
  type CallWith,
  NO_ROOM,
  UNSUPPORTED_COMMAND,
} from "@x/agent/rpc-client/internal";
import type { MissingMember } from "@x/serf";
import type { CatalogueView } from "@x/serf/services";
import type { ReaderLink } from "@x/agent/readers/internal";
import type { ServiceCalls } from "@x/agent/services";
import type { ListState } from "@x/services";
import type { Coordinate } from "@x/vivaldi";
import type { RecordFeed } from "../records/record-feed.ts";

export type { ReaderLink, MissingMember };

/** A member, as all parts of the gateway use it. */
export type ClusterMember = RpcMember;

/** The cluster's services and the instances that receive their traffic. */
export type ClusterCatalogue = CatalogueView<ClusterMember>;

/** What every view gets. Both fields change by themselves. */
export interface ServiceList {
  /** Always the same object for one agent. */
  readonly catalogue: ClusterCatalogue;
  readonly state: ListState;
}

/** A list, and how to wait for a better one. */
export interface ListReader extends ServiceList {
  /** A better list is likely within a minute. */
  readonly isPending: boolean;
  /** Resolves when only late documents are on their way, or after `limitMs`. */
  whenFetched(limitMs: number): Promise<void>;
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

/**
 * The agent interface that the gateway depends on.
 *
 * Every method rejects with `RpcError` if the agent cannot carry it out: code `remote` if it refuses, another one
 * if it cannot be reached or does not answer. Meanwhile
 * members, statistics and coordinates have their last known values.
 */
export interface ClusterAgent {
  /** Whether the agent is responding and ready. An unreachable agent is not ready. */
  readonly link: ReaderLink;
  /** Manages the agent's local instances. These calls may also reject with `ServiceError`. */
  readonly services: Required<ServiceCalls>;
  /** Events as they happen. @see RecordFeed */
  readonly events: RecordFeed;
  /**
   * All members, sorted by name.
   *
   * @param maxAgeMs - how old the list may be. Default: a few milliseconds.
   * @returns the same array as before if nothing has changed. Do not modify it.
   */
  members(maxAgeMs?: number): Promise<readonly ClusterMember[]>;
  /** Call it through the functions of `list-state-policy.ts`. */
  serviceList(maxAgeMs?: number): Promise<ListReader>;
  /** The members that the agent knew before it restarted and has not seen since. */
  missingMembers(): Promise<readonly MissingMember[]>;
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
  /** Makes any call of the agent's `calls.ts` that answers with JSON. An agent without it refuses. */
  call<Name extends CallWith<"json">>(
    name: Name,
    fields: CallFields<Name>,
  ): Promise<CallResult<Name>>;
  /** The agent's metrics; `undefined` for an agent in another process, which cannot send them. */
  metrics(): MetricsSnapshot | undefined;
  close(): Promise<void>;
}

/** The refusal of an event that the agent need not be asked about. */
export function queueFullError(): RpcError {
  return new RpcError("remote", `${NO_ROOM}: earlier events are still waiting to be sent`);
}

/** The refusal of HashiCorp's agent, or of an earlier release, for a call that it does not have. */
export function unsupportedCallError(): RpcError {
  return new RpcError("remote", UNSUPPORTED_COMMAND);
}

/** Sorts members by name, as `serf members` does. */
export function sortMembers(members: readonly ClusterMember[]): readonly ClusterMember[] {
  return members.toSorted((left, right) => (left.name < right.name ? -1 : 1));
}
