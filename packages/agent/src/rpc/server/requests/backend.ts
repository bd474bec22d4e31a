/**
 * The functions that the RPC server needs from its agent.
 *
 * The server handles the protocol, and the backend executes the commands. An error's `message` is
 * sent to the client verbatim, so it must match HashiCorp Serf's (RPC specification §5.1).
 */
import type { Member, QueryEvent, Tags } from "@x/serf";
import type { KeyOutcome, RunningQuery } from "@x/serf/node";
import type { Coordinate } from "@x/vivaldi";
import type { AgentEventHandler, LossEvent } from "../../../events/agent-event.ts";
import type { LogLevel } from "../../../log/log-level.ts";
import type { CallHost } from "../../commands/calls.ts";

/** A query to the cluster. */
export interface BackendQuery {
  readonly name: string;
  /**
   * The query's payload, or `undefined` if it has none. An empty payload is not the same as none:
   * the agent rejects a `_serf_ping` query unless its payload is `undefined`.
   */
  readonly payload: Uint8Array | undefined;
  readonly filterNodes: readonly string[];
  readonly filterTags: Tags;
  readonly ack: boolean;
  /** The number of members that relay each response, from 0 to 255. */
  readonly relayFactor: number;
  /**
   * The timeout in milliseconds. 0 selects the default, which depends on the size of the cluster.
   */
  readonly timeoutMs: number;
  /** Whether to end the query before its deadline once all expected members have responded. */
  readonly endEarly: boolean;
}

/** The four key commands. Each runs on the whole cluster. */
export interface BackendKeys {
  install(key: string): Promise<KeyOutcome>;
  use(key: string): Promise<KeyOutcome>;
  remove(key: string): Promise<KeyOutcome>;
  list(): Promise<KeyOutcome>;
}

/** Grouped statistics with string values. Source: RPC specification §5.1, stats. */
export type BackendStats = Readonly<Record<string, Readonly<Record<string, string>>>>;

/** Ends a subscription. Safe to call more than once. */
export type Unsubscribe = () => void;

/** The backend that executes an RPC server's commands. */
export interface Backend extends CallHost {
  readonly keys: BackendKeys;
  /** All members, including those that failed or left. */
  members(): readonly Member[];
  /** Changes whenever the result of `members` may have changed. */
  readonly memberRevision: number;
  /** Joins a cluster through the given addresses, and returns the number of addresses contacted. */
  join(
    addresses: readonly string[],
    options: { readonly ignoreOldEvents: boolean },
  ): Promise<number>;
  /**
   * Leaves the cluster gracefully. The server calls it only once, even if several clients send
   * `leave`.
   */
  leave(): Promise<void>;
  forceLeave(name: string, options: { readonly prune: boolean }): Promise<void>;
  /** Broadcasts a user event. Returns as soon as the event is queued. */
  userEvent(name: string, payload: Uint8Array, options: { readonly coalesce: boolean }): void;
  /** Whether the outbound event queue has capacity. */
  readonly hasRoomForEvent: boolean;
  /** Resolves as soon as the outbound event queue has capacity. */
  roomForEvent(): Promise<void>;
  query(query: BackendQuery): RunningQuery;
  /** Responds to a query that this agent has received. Only one response per query is allowed. */
  respond(event: QueryEvent, payload: Uint8Array): void;
  /**
   * Removes `deleted` from the current tags, then adds `set`. A tag that appears in both ends up
   * set.
   */
  updateTags(change: { readonly set: Tags; readonly deleted: readonly string[] }): Promise<void>;
  stats(): BackendStats;
  /** Like `stats`, but may first look for the files that the statistics name. @internal */
  currentStats?(): BackendStats | Promise<BackendStats>;
  coordinate(name: string): Coordinate | undefined;
  /**
   * Subscribes to the agent's events. The handler is called synchronously, in event order, and must
   * not throw.
   */
  subscribeEvents(handler: AgentEventHandler): Unsubscribe;
  /**
   * Subscribes to notifications that some user events never reached the agent. The handler is
   * called synchronously and must not throw.
   */
  subscribeLosses(handler: (event: LossEvent) => void): Unsubscribe;
  /**
   * Subscribes to log lines of all levels. A line has no trailing newline. It is formatted lazily
   * when `entry.line` is first read, so read that property only if the line is needed.
   */
  subscribeLog(handler: (entry: { readonly line: string }) => void): Unsubscribe;
  /** Returns up to 512 of the most recent log lines of all levels, oldest first. */
  recentLogLines(): readonly string[];
  log(level: LogLevel, text: string): void;
  /** Adds one to a counter of the agent's metrics. */
  count(metric: "agent.ipc.accept" | "agent.ipc.command"): void;
  /**
   * Stops the agent. Called after the response to `leave` has been sent, unless the server has the
   * option `closesOnShutdown`.
   */
  shutdown(): void;
}
