/**
 * The interface of a running member of a Serf cluster.
 *
 * Read next: `start-serf.ts`, which creates one.
 */
import type { SeedListInfo } from "@x/swim/internal";
import type { AddressOutcome, Clock } from "@x/swim/node";
import type { Coordinate } from "@x/vivaldi";
import type { Payload, TagsInput } from "../core/arguments.ts";
import type { KeyOutcome } from "../keys/key-manager.ts";
import type { Member, Tags } from "../member.ts";
import type { MissingMember } from "../members/missing-members.ts";
import type { PathProbe } from "../queries/path-probe.ts";
import type { LamportTime, SerfEvent } from "../serf-event.ts";
import type { TagChange } from "@x/services/internal";
import type { SerfOverflow } from "./lost-events.ts";

/** Options shared by all cancellable calls. */
export interface Cancellable {
  /**
   * Cancels the call, which then rejects with `signal.reason`. Messages that were already sent are
   * not undone.
   */
  readonly signal?: AbortSignal;
}

/** Options for `join`. */
export interface JoinOptions extends Cancellable {
  /** Do not deliver user events from before the join. Default `true`. */
  readonly ignoreOldEvents?: boolean;
  /**
   * Receives the result of the join attempt for each address, before the call resolves or rejects.
   */
  readonly onOutcomes?: (outcomes: readonly AddressOutcome[]) => void;
  /** @internal The caller tries again if this join fails. For `retry_join` of the agent. */
  readonly willRetry?: boolean;
  /** @internal Set if the addresses come from `retryJoin` or `retry_join`. */
  readonly listed?: SeedListInfo;
}

/** Options for `close`. */
export interface CloseOptions {
  /**
   * Called immediately if this member has accepted events that it has not sent, for example because
   * they were waiting for the first join. `count` is the number of those events. Default: a process
   * warning.
   */
  readonly onUnsent?: (count: number) => void;
}

/** Options for `leave`. */
export interface LeaveOptions extends Cancellable {
  /**
   * Called before the leave completes if this member has accepted events for sending that no peer
   * is known to have received. The argument is the number of those events. Default: a process
   * warning.
   */
  readonly onUnsent?: (count: number) => void;
}

/** A query's filters, timeout and response delivery options. */
export interface QueryOptions extends Cancellable {
  /**
   * The names of the members to query. If you name at most 8 live members, the query is sent
   * straight to them instead of being gossiped. In that case, the query and each response can be up
   * to 96 KiB.
   */
  readonly filterNodes?: readonly string[];
  /** Maps tag names to RE2 expressions, each of which must match somewhere in the tag's value. */
  readonly filterTags?: Tags;
  /**
   * The query timeout in milliseconds. 0 selects the default. Default: scales with the cluster
   * size.
   */
  readonly timeoutMs?: number;
  /**
   * The number of extra copies of each response that other members relay, from 0 to 255. Default 0.
   */
  readonly relayFactor?: number;
  /** Ask each recipient to acknowledge the query. Default `false`. */
  readonly ack?: boolean;
  /**
   * End the query as soon as every member that is expected to answer has acked and responded.
   * Default `true`.
   */
  readonly endEarly?: boolean;
  /** @internal A path probe to send instead of the query. Used by the agent's doctor. */
  readonly probe?: PathProbe;
  /**
   * @internal Delivers typed handlers' error responses instead of dropping them. Used by typed
   *   queries.
   */
  readonly wantsFailures?: boolean;
  /**
   * @internal Keeps the query direct even with a `relayFactor`. Used to fetch service documents,
   *   which every member may request.
   */
  readonly staysDirect?: boolean;
  /** @internal Runs again on a member that restarts before it responds. For `askMember`. */
  readonly rerunsAfterRestart?: boolean;
}

/**
 * An ack confirms that a member received the query; a response is its answer. Each member sends at
 * most one of each.
 */
export type QueryAnswer =
  | { readonly kind: "ack"; readonly from: string }
  | { readonly kind: "response"; readonly from: string; readonly payload: Uint8Array };

/**
 * A running query. Iterate it to get acks and responses. The iteration ends at the deadline, or
 * earlier with `endEarly`.
 *
 * If the first join is still pending, the query is held for up to half its timeout, and at most 5
 * s. `expected` is empty during that time.
 */
export interface RunningQuery extends AsyncIterable<QueryAnswer> {
  readonly id: number;
  readonly lamportTime: LamportTime;
  readonly deadlineMs: number;
  /** Alive members that pass the filters, as far as this member knew when it asked. */
  readonly expected: readonly string[];
  /** Expected members that have not sent their ack yet (or, without acks, their response). */
  missing(): readonly string[];
  close(): void;
}

export type { KeyOutcome };

/**
 * Key operations on the whole cluster. They have succeeded only if every member confirms: check
 * `error`.
 */
export interface KeyManager {
  /**
   * Installs a key on every member.
   * @param key - base64, 16, 24 or 32 bytes decoded.
   * @throws {SerfError} `invalid-base64`.
   */
  install(
    key: string,
    options?: {
      /** The number of extra copies of each response that other members relay. Default 0. */
      relayFactor?: number;
    } & Cancellable,
  ): Promise<KeyOutcome>;
  /** Makes an installed key the primary key on every member. */
  use(
    key: string,
    options?: {
      /** The number of extra copies of each response that other members relay. Default 0. */
      relayFactor?: number;
    } & Cancellable,
  ): Promise<KeyOutcome>;
  /** Removes a key from every member. The primary key cannot be removed. */
  remove(
    key: string,
    options?: {
      /** The number of extra copies of each response that other members relay. Default 0. */
      relayFactor?: number;
    } & Cancellable,
  ): Promise<KeyOutcome>;
  /** Lists the installed keys, and how many members have each key. */
  list(
    options?: {
      /** The number of extra copies of each response that other members relay. Default 0. */
      relayFactor?: number;
    } & Cancellable,
  ): Promise<KeyOutcome>;
}

/**
 * The reason why a member shut down: `close` was called, it lost a name conflict, or its
 * `startSerfThread` worker crashed.
 */
export type CloseReason = "requested" | "name-conflict" | "thread-failed";

/**
 * A running member. The objects it returns never change; a newer state is a new object.
 *
 * Every call throws or rejects with a `TypeError` if an argument has the wrong type. The error
 * names it. Unknown options are ignored, with one process warning if they look misspelt or
 * misplaced.
 */
export interface RunningSerf extends AsyncDisposable {
  readonly localMember: Member;
  /** All members, including those that failed or left. */
  readonly members: readonly Member[];
  /**
   * Changes whenever `members` may have changed. Use it to know when cached results are out of
   * date.
   */
  readonly memberRevision: number;
  /** Members listed in the snapshot that have not rejoined or left. They are not in `members`. */
  readonly missingMembers?: readonly MissingMember[];
  readonly state: "alive" | "leaving" | "left" | "shutdown";
  readonly isEncrypted: boolean;
  /**
   * Joins a cluster through one or more seeds.
   *
   * @param addresses - one or more of `[name/]host[:port]`.
   * @returns the number of addresses contacted.
   * @throws {SerfError} `join-failed` with all failures in `failures`, when none answered;
   *   `not-alive` after leave or shutdown.
   */
  join(addresses: string | readonly string[], options?: JoinOptions): Promise<number>;
  /**
   * Flushes accepted events for up to `broadcastTimeoutMs`, broadcasts the leave, and waits for it
   * to propagate. The member then remains in the `left` state.
   *
   * @throws {SerfError} `leave-in-progress`.
   */
  leave(options?: LeaveOptions): Promise<void>;
  /**
   * Marks a member as left. The leave intent is broadcast even if the name is unknown locally.
   *
   * @throws {SerfError} `broadcast-timeout`.
   */
  forceLeave(
    name: string,
    options?: {
      /** Remove the member from the member list completely. Default `false`. */
      prune?: boolean;
    } & Cancellable,
  ): Promise<void>;
  /**
   * Replaces all tags except those set by `announceService`. Drains are stored as tags, so this
   * call can end a drain. Doing so emits a process warning unless `mayEndDrain` is set.
   *
   * @throws {SerfError} `tags-too-large`, `broadcast-timeout` (the tags stay changed).
   */
  setTags(
    tags: TagsInput,
    options?: {
      /** Do not warn if the new tags end a drain. Default `false`. */
      mayEndDrain?: boolean;
    } & Cancellable,
  ): Promise<void>;
  /**
   * Broadcasts an event to all members. Events above the cluster's rate limit are queued.
   *
   * @throws {SerfError} `event-too-large`, with HashiCorp Serf's message; `event-limit` if 32 MiB
   *   of events are already queued; `not-alive` after shutdown.
   */
  userEvent(
    name: string,
    payload?: Payload,
    options?: {
      /** Allow receivers to deliver only the newest event with this name. Default `false`. */
      coalesce?: boolean;
    },
  ): void;
  /**
   * Whether the outbound event queue is short. If it is not, senders should wait before sending
   * more.
   */
  readonly hasRoomForEvent?: boolean;
  /**
   * Resolves as soon as `hasRoomForEvent` is true. Await it before each event to apply
   * backpressure, so that a full queue never rejects an event.
   */
  roomForEvent?(options?: Cancellable): Promise<void>;
  /**
   * Sends a query. Iterate the result to receive acks and responses.
   *
   * @throws {SerfError} `query-too-large`, `query-unsupported`, `query-limit`, `not-alive`.
   */
  query(name: string, payload?: Payload, options?: QueryOptions): RunningQuery;
  /**
   * Yields events through a bounded buffer. An `overflow` item tells a slow consumer how many
   * events it missed. If the item has a `reason`, it refers to user events that never reached this
   * member. The first consumer also receives the user events that arrived during startup or, with
   * `snapshotPath` and no `onEvent`, all that arrived before it subscribed. The same applies to
   * consumers created alongside the first, before any `await`.
   */
  events(
    options?: {
      /** The maximum number of events buffered. Default: the member's `eventBufferLimit`. */
      bufferLimit?: number;
    } & Cancellable,
  ): AsyncIterable<SerfEvent | SerfOverflow>;
  readonly keys: KeyManager;
  /**
   * Returns a member's coordinate, or the local coordinate if `name` is omitted. Returns
   * `undefined` if it is unknown or coordinates are disabled.
   */
  coordinate(name?: string): Coordinate | undefined;
  /** Estimated round-trip time in milliseconds, if both coordinates are known. */
  rtt(from: string, to?: string): number | undefined;
  /**
   * Returns statistics with the same keys and string values as HashiCorp Serf. Source: Serf
   * specification §16 rule 7.
   */
  stats(): Readonly<Record<string, string>>;
  /** Resolves when this member has shut down for any reason. `closeReason` says which. */
  readonly closed: Promise<void>;
  /** `undefined` while this member runs. */
  readonly closeReason?: CloseReason | undefined;
  /** Stops immediately. Unless `leave` was called first, peers report a failure. */
  close(options?: CloseOptions): Promise<void>;
}

/**
 * A {@link RunningSerf} with the additional properties that a real member has but a mock may omit.
 */
export interface StartedSerf extends RunningSerf {
  readonly closeReason: CloseReason | undefined;
  readonly hasRoomForEvent: boolean;
  roomForEvent(options?: Cancellable): Promise<void>;
  /** This member's clock. On a test network, its timers run in virtual time. */
  readonly clock: Clock;
  /**
   * Removes the tags in `deleted`, then adds the tags in `set`. The helpers in `@x/serf/services`
   * build such changes for services and drains.
   *
   * @throws the same errors as `setTags`.
   */
  updateTags(change: Partial<TagChange>, options?: Cancellable): Promise<void>;
}

/** The member running in this process, as returned by `startSerf` and `startSerfThread`. */
export interface LocalSerf extends StartedSerf {
  /**
   * Resolves once this member has found a peer or `readyTimeoutMs` has elapsed, or immediately if
   * neither `retryJoin` nor the snapshot lists another member. Rejects with `not-alive` if the
   * member is closed first.
   */
  readonly ready: Promise<void>;
  /** Whether `ready` has resolved. */
  readonly isReady: boolean;
  /** The member of this name, in any status; `undefined` if it is unknown. */
  member(name: string): Member | undefined;
  /** @internal For `@x/shards`: see `PauseRecovery` of `@x/swim/internal`. */
  readonly catchUp?: () => number;
  /** @internal Records the latest join result for each seed. Used with the `joinsLater` option. */
  noteSeeds?(outcomes: readonly AddressOutcome[]): void;
  /** @internal For the agent: takes a member out of `missingMembers` and of the snapshot. */
  giveUpMissing?(name: string): void;
  /** @internal For the agent: the members that have left, the most recent first. */
  readonly leftNames?: readonly string[];
}
