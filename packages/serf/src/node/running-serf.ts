/**
 * The interface of a running member of a Serf cluster.
 *
 * Read next: `start-serf.ts`, which creates one.
 */
import type { ListedJoin } from "@x/swim/internal";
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

/** Options of every call that waits. */
export interface Cancellable {
  /** Aborting rejects with `signal.reason`. What was sent already is not taken back. */
  readonly signal?: AbortSignal;
}

/** How to join. */
export interface JoinOptions extends Cancellable {
  /** Do not deliver user events from before the join. Default `true`. */
  readonly ignoreOldEvents?: boolean;
  /** Receives what happened at each address, before the call resolves or rejects. */
  readonly onOutcomes?: (outcomes: readonly AddressOutcome[]) => void;
  /** @internal The caller tries again if this join fails. For `retry_join` of the agent. */
  readonly willRetry?: boolean;
  /** @internal Set if the addresses come from `retryJoin` or `retry_join`. */
  readonly listed?: ListedJoin;
}

/** How to stop. */
export interface CloseOptions {
  /**
   * Called at once if `count` of the accepted events were not sent, for example because they wait for the first join.
   * Default: a process warning.
   */
  readonly onUnsent?: (count: number) => void;
}

/** How to leave. */
export interface LeaveOptions extends Cancellable {
  /**
   * Called before the leave ends, if no other member is known to have `count` of the accepted events.
   * Default: a process warning.
   */
  readonly onUnsent?: (count: number) => void;
}

/** Which members to ask, for how long, and how the answers travel. */
export interface QueryOptions extends Cancellable {
  /** Up to 8 living members are asked directly. The query and each answer may then have 96 KiB. */
  readonly filterNodes?: readonly string[];
  /** Tag name → RE2 expression that must match somewhere in the tag's value. */
  readonly filterTags?: Tags;
  /** 0 or absent: the default, which depends on the size of the cluster. */
  readonly timeoutMs?: number;
  /** 0 to 255 extra relayed copies of each answer. */
  readonly relayFactor?: number;
  /** Ask for acks. */
  readonly ack?: boolean;
  /** End as soon as every member expected to answer has acked and responded. Default `true`. */
  readonly endEarly?: boolean;
  /** @internal Sends this in place of the query. For the doctor of the agent. */
  readonly probe?: PathProbe;
  /** @internal A typed handler's failure counts as its response. For typed queries, which can read it. */
  readonly wantsFailures?: boolean;
  /** @internal A `relayFactor` does not make it a gossiped query. For documents, which every member may ask for. */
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
 * Before the first join it waits, for half of its timeout and 5 s at most. Meanwhile `expected` is empty.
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
  /** @param key - base64, 16, 24 or 32 bytes decoded. @throws {SerfError} `invalid-base64`. */
  install(key: string, options?: { relayFactor?: number } & Cancellable): Promise<KeyOutcome>;
  use(key: string, options?: { relayFactor?: number } & Cancellable): Promise<KeyOutcome>;
  remove(key: string, options?: { relayFactor?: number } & Cancellable): Promise<KeyOutcome>;
  list(options?: { relayFactor?: number } & Cancellable): Promise<KeyOutcome>;
}

/**
 * Why a member has shut down: `close` was called, or the cluster has given its name to another
 * member, or the thread of `startSerfThread` has ended with an error.
 */
export type CloseReason = "requested" | "name-conflict" | "thread-failed";

/**
 * A running member. The objects it returns never change; a newer state is a new object.
 *
 * Every call throws or rejects with a `TypeError` if an argument has the wrong type. The error
 * names it. Unknown options are ignored, with one process warning if they look misspelt or misplaced.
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
  /** Members of the snapshot that have neither come back nor left. They are not in `members`. */
  readonly missingMembers?: readonly MissingMember[];
  readonly state: "alive" | "leaving" | "left" | "shutdown";
  readonly isEncrypted: boolean;
  /**
   * @param addresses - one or more of `[name/]host[:port]`.
   * @returns the number of addresses contacted.
   * @throws {SerfError} `join-failed` with all failures in `failures`, when none answered;
   *   `not-alive` after leave or shutdown.
   */
  join(addresses: string | readonly string[], options?: JoinOptions): Promise<number>;
  /**
   * Hands over the accepted events (for `broadcastTimeoutMs` at most), announces the leave, waits
   * until the news has spread, and stays as `left`.
   *
   * @throws {SerfError} `leave-in-progress`.
   */
  leave(options?: LeaveOptions): Promise<void>;
  /**
   * @throws {SerfError} `broadcast-timeout`. An unknown name is no error: the intent is sent as
   * well.
   */
  forceLeave(name: string, options?: { prune?: boolean } & Cancellable): Promise<void>;
  /**
   * Replaces all tags, except those of `announceService`. A drain is a tag too. If the call ends one, the process
   * gets a warning, unless `mayEndDrain` is set.
   *
   * @throws {SerfError} `tags-too-large`, `broadcast-timeout` (the tags stay changed).
   */
  setTags(tags: TagsInput, options?: { mayEndDrain?: boolean } & Cancellable): Promise<void>;
  /**
   * Sends an event to all members. Above the rate that the cluster can carry, it waits for its turn.
   *
   * @throws {SerfError} `event-too-large`, with the reference's text; `event-limit` if 32 MiB of events wait
   *   already; `not-alive` after shutdown.
   */
  userEvent(name: string, payload?: Payload, options?: { coalesce?: boolean }): void;
  /** Whether few own events wait for their turn. */
  readonly hasRoomForEvent?: boolean;
  /** Resolves as soon as `hasRoomForEvent` is true. A sender that awaits it before each event is never refused. */
  roomForEvent?(options?: Cancellable): Promise<void>;
  /** @throws {SerfError} `query-too-large`, `query-unsupported`, `query-limit`, `not-alive`. */
  query(name: string, payload?: Payload, options?: QueryOptions): RunningQuery;
  /**
   * The number of waiting events is limited. An `overflow` item tells a slow reader how many it
   * missed. One with a `reason` tells of user events that have not reached this member.
   *
   * The first reader also gets the user events that came during the start; with `snapshotPath` and without `onEvent`,
   * all that came before it. So do the readers that begin together with it, before any `await`.
   */
  events(options?: { bufferLimit?: number } & Cancellable): AsyncIterable<SerfEvent | SerfOverflow>;
  readonly keys: KeyManager;
  /** The own coordinate if `name` is absent. `undefined` if unknown or switched off. */
  coordinate(name?: string): Coordinate | undefined;
  /** Estimated round-trip time in milliseconds, if both coordinates are known. */
  rtt(from: string, to?: string): number | undefined;
  /** The same keys and text values as the reference. Source: Serf specification §16 rule 7. */
  stats(): Readonly<Record<string, string>>;
  /** Resolves when this member has shut down for any reason. `closeReason` says which. */
  readonly closed: Promise<void>;
  /** `undefined` while this member runs. */
  readonly closeReason?: CloseReason | undefined;
  /** Stops at once. Without a `leave` before, the other members report a failure. */
  close(options?: CloseOptions): Promise<void>;
}

/** A member with everything that a stand-in for a {@link RunningSerf} may leave out. */
export interface StartedSerf extends RunningSerf {
  readonly closeReason: CloseReason | undefined;
  readonly hasRoomForEvent: boolean;
  roomForEvent(options?: Cancellable): Promise<void>;
  /** This member's time. Timers that are started here follow a test network too. */
  readonly clock: Clock;
  /**
   * Removes the tags in `deleted`, then adds those in `set`. `@x/serf/services` makes such changes for
   * services and drains.
   *
   * @throws as `setTags`.
   */
  updateTags(change: Partial<TagChange>, options?: Cancellable): Promise<void>;
}

/** The member that runs in this program: what `startSerf` and `startSerfThread` return. */
export interface LocalSerf extends StartedSerf {
  /**
   * Resolves when the wait for the cluster is over. If `retryJoin` or the snapshot names other members,
   * that is when this member has met another one, or after `readyTimeoutMs`; otherwise at once.
   * It rejects with `not-alive` if the member is closed before.
   */
  readonly ready: Promise<void>;
  /** Whether `ready` has resolved. */
  readonly isReady: boolean;
  /** The member of this name, in any status; `undefined` if it is unknown. */
  member(name: string): Member | undefined;
  /** @internal For `@x/shards`: see `PauseRecovery` of `@x/swim/internal`. */
  readonly catchUp?: () => number;
  /** @internal With the option `joinsLater`: takes in the last outcome at every seed. */
  noteSeeds?(outcomes: readonly AddressOutcome[]): void;
  /** @internal For the agent: takes a member out of `missingMembers` and of the snapshot. */
  giveUpMissing?(name: string): void;
}
