/**
 * Serf's options. The defaults follow `DefaultConfig` in HashiCorp Serf's `config.go`.
 *
 * `resolveSerfOptions` fills in the defaults, checks every range and freezes the result, so the
 * core does not check its options again. Options of the membership layer are under `swim`.
 *
 * Source: Serf specification §17.
 */
import {
  argumentKinds,
  checkOptions,
  normaliseTags,
  type ArgumentKind,
  type TagsInput,
} from "./core/arguments.ts";
import {
  type ResolvedSwimOptions,
  resolveSwimOptions,
  type SwimOptions,
  type SwimOptionsInput,
} from "@x/swim";
import { SerfError } from "./errors.ts";
import type { Member, Tags } from "./member.ts";
import { validateMemberName } from "./members/name-validation.ts";
import { encodeTags, TAG_BYTES_LIMIT } from "./wire/tag-codec.ts";

/** The oldest protocol version of Serf that this package speaks. Source: Serf specification §18. */
export const SERF_PROTOCOL_MIN = 2;
/** The newest protocol version of Serf that this package speaks. */
export const SERF_PROTOCOL_MAX = 5;

/** The maximum value of `userEventSizeLimit`. Source: Serf specification §9. */
export const USER_EVENT_BYTES_HARD_LIMIT = 9_216;

/** The timing of event coalescing. Setting either period to 0 disables coalescing. */
export interface CoalescePeriods {
  /** The maximum time from the first event of a batch to its delivery, in milliseconds. */
  readonly coalescePeriodMs: number;
  /** A batch is delivered early if no new event arrives for this many milliseconds. */
  readonly quiescentPeriodMs: number;
}

/** The complete settings of one member. */
export interface SerfOptions {
  /** Unique in the cluster. */
  readonly name: string;
  /**
   * The member's tags, up to 512 bytes when encoded. Protocol versions below 3 advertise only
   * `role`.
   */
  readonly tags: Tags;
  /**
   * The Serf protocol version, from 2 to 5. Queries require at least version 4. Default 4, as in
   * the HashiCorp Serf library.
   */
  readonly protocolVersion: number;
  /** The complete options of the membership layer. */
  readonly swim: SwimOptions;

  /**
   * How long to wait for a leave, force-leave or tag update to finish retransmitting. Default 5 s.
   */
  readonly broadcastTimeoutMs: number;
  /**
   * How long a member keeps answering probes and gossiping after it leaves. Eager gossip sends the
   * leave immediately, so the default is only a quarter of the gossip interval. Without eager
   * gossip, the default is 1 s.
   */
  readonly leavePropagateDelayMs: number;
  /**
   * If a member announces a leave but is still running after this long, its status returns to
   * `alive`. 0 disables this timeout. Default 60 s.
   */
  readonly stuckLeavingMs: number;

  /**
   * The number of slots in the user event buffer, from 1 to 65,536. Each slot holds the events of
   * one recent Lamport time, and a push/pull includes these events. Older events are still
   * remembered for a minute. Default 512.
   */
  readonly eventBufferSlots: number;
  /**
   * The number of slots in the buffer that detects duplicate queries, from 1 to 65,536. Each slot
   * holds the queries of one recent Lamport time. Default 512.
   */
  readonly queryBufferSlots: number;
  /**
   * The memory limit in bytes for all retained user events, as measured by `eventBytes`. Default 32
   * MiB.
   */
  readonly eventBufferBytesLimit: number;
  /** The maximum total number of queries remembered for deduplication. Default 262,144. */
  readonly queryBufferLimit: number;
  /**
   * The maximum size of a user event in bytes, up to 9,216. Both the combined size of the name and
   * payload and the size of the encoded event must be within this limit. Default 512.
   */
  readonly userEventSizeLimit: number;
  /**
   * The maximum size of an encoded query in bytes. Default 1024. A query addressed to at most 8
   * named members can be up to 96 KiB.
   */
  readonly querySizeLimit: number;
  /**
   * The maximum size of an encoded response in bytes. Default 1024. If the query is addressed to at
   * most 8 named members, a response can be up to 96 KiB.
   */
  readonly queryResponseSizeLimit: number;
  /**
   * The maximum total size in bytes of the responses to one query, including the senders' names.
   * Default 64 MiB.
   */
  readonly answerBytesLimit: number;
  /**
   * Scales the default query timeout, which is gossip interval · multiplier · ⌈log10(n + 1)⌉ for n
   * members. Default 16.
   */
  readonly queryTimeoutMultiplier: number;
  /** The maximum number of queries that this member can have in flight. Default 4096. */
  readonly outstandingQueryLimit: number;
  /**
   * When to retry a query to members that have not responded, as fractions of the timeout. Default
   * [0.4, 0.6, 0.8].
   */
  readonly reaskAt: readonly number[];
  /**
   * Limits how many members a query is resent to in each retry round (see `reaskAt`). The limit
   * applies per 256 expected responders. 0 disables retries. Default 64.
   */
  readonly reaskMemberLimit: number;
  /**
   * The maximum number of this member's responses cached for retried queries. The cache is also
   * limited to 8 MiB. Default 16,384.
   */
  readonly recentAnswerLimit: number;
  /** The rate limit per second for relayed responses and responses to non-members. Default 512. */
  readonly relaysPerSecond: number;

  /**
   * The interval at which expired member records and expired join and leave messages (intents) are
   * removed. Default 15 s.
   */
  readonly reapIntervalMs: number;
  /**
   * How long to keep reconnecting to a peer before forgetting it. This applies to failed members,
   * snapshot entries and seeds that did not respond to a `join`. Default 24 h.
   */
  readonly reconnectTimeoutMs: number;
  /** How long a member with the status `left` stays in the member list. Default 24 h. */
  readonly tombstoneTimeoutMs: number;
  /**
   * Overrides `reconnectTimeoutMs` or `tombstoneTimeoutMs` for individual members. It must not
   * throw.
   */
  readonly reapTimeoutFor?: (member: Member, timeoutMs: number) => number;
  /**
   * How long a join or leave message (an intent) is buffered if the member that it refers to is not
   * yet known. Default 5 min.
   */
  readonly recentIntentTimeoutMs: number;
  /**
   * The maximum number of unknown members for which a join or leave intent is buffered. Default
   * 16,384.
   */
  readonly intentNameLimit: number;
  /**
   * The interval between attempts to reconnect to a failed member. 0 disables reconnects. Default
   * 30 s.
   */
  readonly reconnectIntervalMs: number;
  /**
   * If a member recovers within this time after failing, a diagnostic report identifies it as
   * flapping. Default 60 s.
   */
  readonly flapTimeoutMs: number;
  /**
   * The flap damping threshold. After this many consecutive failures, a member that recovers keeps
   * the status `failed` until it is stable, unless it restarts or explicitly joins again. Two
   * refuted suspicions count as one failure. 0 disables damping, which matches HashiCorp Serf.
   * Default 2.
   */
  readonly flapFailureLimit: number;
  /**
   * The maximum gap between failures or suspicions that flap damping counts as consecutive. Default
   * 2 min.
   */
  readonly flapWindowMs: number;
  /**
   * How long a member must stay alive and unsuspected before flap damping shows it as `alive`
   * again. Default 30 s.
   */
  readonly flapStableMs: number;
  /**
   * The maximum number of members whose failure history is tracked, from 1 to 1,048,576. Default
   * 4096.
   */
  readonly flapMemberLimit: number;
  /**
   * The fraction of members, up to 1, that must fail together before this member concludes that the
   * network is partitioned and reports the partition. 0 disables partition detection. Default 0.3.
   */
  readonly partitionShare?: number;
  /**
   * The delay before retrying seeds that did not respond during a successful join. 0 disables these
   * retries. Default 60 s.
   */
  readonly seedRetryMs?: number;
  /**
   * The initial delay between rejoin attempts. Exponential backoff doubles it up to 64 times the
   * initial value. Default 2 s.
   */
  readonly rejoinRetryMs: number;

  /** How often the queue lengths are checked. Default 30 s. */
  readonly queueCheckIntervalMs: number;
  /** The number of messages in a broadcast queue that triggers a warning. Default 128. */
  readonly queueDepthWarning: number;
  /** The maximum number of messages in a broadcast queue. Default 4096. */
  readonly maxQueueDepth: number;
  /**
   * If positive, the queue limit is max(`minQueueDepth`, 2 · members) instead of `maxQueueDepth`.
   * Default 0.
   */
  readonly minQueueDepth: number;

  /**
   * If another member uses the same name, the rest of the cluster votes on which of the two members
   * keeps the name. Default true.
   */
  readonly resolveNameConflicts: boolean;
  /** Neither send nor use network coordinates. Default false. */
  readonly disableCoordinates: boolean;
  /** Restrict member names to letters, digits, `-` and `.`, and to 128 bytes. Default false. */
  readonly validateNames: boolean;
  /** Coalesces member events into batches. Default off. */
  readonly memberCoalesce?: CoalescePeriods;
  /** Batches and coalesces the user events that were sent with the `coalesce` flag. Default off. */
  readonly userCoalesce?: CoalescePeriods;
  /**
   * An admission hook. During a join, it is called with the peer's whole member list for each
   * push/pull. It is also called with a single member for each alive message. Return a string to
   * reject those members. It must not throw.
   */
  readonly vetoMembers?: (members: readonly Member[]) => string | undefined;
}

/**
 * The options supplied by the caller, before defaults are applied. All except `name` and `swim`
 * have defaults.
 */
export interface SerfOptionsInput extends Partial<Omit<SerfOptions, "name" | "swim" | "tags">> {
  readonly name: string;
  /**
   * The member's tags, up to 512 bytes when encoded. Protocol versions below 3 advertise only
   * `role`.
   */
  readonly tags?: TagsInput;
  /** `advertiseEndpoint`, `profile`, `keyring` and every other option of the membership layer. */
  readonly swim: Omit<SwimOptionsInput, "name" | "meta">;
}

/**
 * The options with all defaults applied, including the fields that `SerfOptions` leaves optional.
 */
export type ResolvedSerfOptions = SerfOptions &
  Required<Pick<SerfOptions, "partitionShare" | "seedRetryMs">> & {
    readonly swim: ResolvedSwimOptions;
  };

type Settings = Omit<ResolvedSerfOptions, "name" | "tags" | "swim">;

/** The `[default, minimum, maximum]` of each numeric option. */
const NUMERIC_OPTIONS = {
  broadcastTimeoutMs: [5_000, 1, Infinity],
  leavePropagateDelayMs: [1_000, 0, Infinity],
  stuckLeavingMs: [60_000, 0, Infinity],
  eventBufferSlots: [512, 1, 65_536],
  queryBufferSlots: [512, 1, 65_536],
  eventBufferBytesLimit: [32 * 1_048_576, 1, 1 << 30],
  queryBufferLimit: [262_144, 1, 1 << 24],
  querySizeLimit: [1_024, 1, 1 << 20],
  queryResponseSizeLimit: [1_024, 1, 1 << 20],
  answerBytesLimit: [64 * 1_048_576, 1, 1 << 30],
  queryTimeoutMultiplier: [16, 1, 1 << 20],
  outstandingQueryLimit: [4_096, 1, 1 << 20],
  reaskMemberLimit: [64, 0, 1 << 20],
  recentAnswerLimit: [16_384, 0, 1 << 20],
  relaysPerSecond: [512, 0, 1 << 20],
  reapIntervalMs: [15_000, 1, Infinity],
  reconnectTimeoutMs: [86_400_000, 0, Infinity],
  tombstoneTimeoutMs: [86_400_000, 0, Infinity],
  recentIntentTimeoutMs: [300_000, 0, Infinity],
  intentNameLimit: [16_384, 1, 1 << 20],
  reconnectIntervalMs: [30_000, 0, Infinity],
  flapTimeoutMs: [60_000, 0, Infinity],
  flapFailureLimit: [2, 0, 1 << 20],
  flapWindowMs: [120_000, 0, Infinity],
  flapStableMs: [30_000, 0, Infinity],
  flapMemberLimit: [4_096, 1, 1 << 20],
  partitionShare: [0.3, 0, 1],
  seedRetryMs: [60_000, 0, Infinity],
  rejoinRetryMs: [2_000, 1, Infinity],
  queueCheckIntervalMs: [30_000, 1, Infinity],
  queueDepthWarning: [128, 1, 1 << 24],
  maxQueueDepth: [4_096, 1, 1 << 24],
  minQueueDepth: [0, 0, 1 << 24],
} satisfies Partial<Record<keyof Settings, [number, number, number]>>;

export const DEFAULTS: Settings = {
  protocolVersion: 4,
  userEventSizeLimit: 512,
  reaskAt: [0.4, 0.6, 0.8],
  resolveNameConflicts: true,
  disableCoordinates: false,
  validateNames: false,
  ...(Object.fromEntries(
    Object.entries(NUMERIC_OPTIONS).map(([name, [value]]) => [name, value]),
  ) as Record<keyof typeof NUMERIC_OPTIONS, number>),
};

const { callback, flag, record, text, unchecked } = argumentKinds;

/** The expected type of each option. `checkBounds` validates the numeric ranges. */
export const serfOptionKinds: Readonly<Record<string, ArgumentKind>> = {
  ...Object.fromEntries(
    Object.entries(DEFAULTS).map(([name, value]) => [
      name,
      typeof value === "boolean" ? flag : unchecked,
    ]),
  ),
  name: text,
  tags: unchecked,
  reapTimeoutFor: callback,
  vetoMembers: callback,
  memberCoalesce: record,
  userCoalesce: record,
};

/**
 * Applies defaults to a member's options, then validates and freezes them.
 *
 * @throws {RangeError | TypeError} naming the option, its value and the allowed range.
 * @throws {SerfError} `tags-too-large` or `invalid-name`.
 *
 * @example
 * const swim = { advertiseEndpoint: { address: "127.0.0.1", port: 7946 } };
 * resolveSerfOptions({ name: "a", swim }).eventBufferSlots; // => 512
 */
export function resolveSerfOptions(input: SerfOptionsInput): ResolvedSerfOptions {
  checkOptions("a member", input, { ...serfOptionKinds, swim: record });
  const given = Object.fromEntries(
    Object.entries(input).filter(([, value]) => value !== undefined),
  ) as unknown as SerfOptionsInput;
  const { tags: givenTags = {}, swim, ...rest } = given;
  const tags = normaliseTags("tags", givenTags);
  const settings = { ...DEFAULTS, ...rest };
  checkBounds(settings);
  const nameProblem = validateMemberName(input.name, settings.validateNames);
  if (nameProblem !== undefined) throw new SerfError("invalid-name", nameProblem);
  // Disable SWIM's lost-member retries by default. Serf reconnects to failed members itself, and
  // SWIM would keep retrying members after a force-leave.
  const wantsLostMembers =
    (swim.lostMemberLimit ?? swim.lostMemberRetryMs ?? swim.lostMemberTimeoutMs) !== undefined;
  const swimOptions = resolveSwimOptions({
    acceptNewAddress: settings.resolveNameConflicts,
    deathMemoryMs: Math.max(settings.tombstoneTimeoutMs, settings.reconnectTimeoutMs),
    ...swim,
    ...(!wantsLostMembers && { lostMemberLimit: 0 }),
    name: input.name,
    meta: encodeTagsWithinLimit(tags, settings.protocolVersion),
    // Every version of Serf since 0.3 speaks version 2 of SWIM.
    protocolVersion: swim.protocolVersion ?? 2,
    delegateProtocolMin: SERF_PROTOCOL_MIN,
    delegateProtocolMax: SERF_PROTOCOL_MAX,
    delegateProtocolVersion: settings.protocolVersion,
  });
  const lingerMs = swimOptions.eagerGossip
    ? swimOptions.gossipIntervalMs / 4
    : settings.leavePropagateDelayMs;
  const resolved: ResolvedSerfOptions = {
    ...settings,
    leavePropagateDelayMs: rest.leavePropagateDelayMs ?? lingerMs,
    tags: Object.freeze(tags),
    swim: swimOptions,
  };
  return Object.freeze(resolved);
}

/** Encodes tags. @throws {SerfError} `tags-too-large`, with HashiCorp Serf's message. */
export function encodeTagsWithinLimit(tags: TagsInput, protocolVersion: number): Uint8Array {
  const meta = encodeTags(normaliseTags("tags", tags), protocolVersion);
  if (meta.length > TAG_BYTES_LIMIT) {
    throw new SerfError(
      "tags-too-large",
      `Encoded length of tags exceeds limit of ${TAG_BYTES_LIMIT} bytes`,
    );
  }
  return meta;
}

/**
 * Validates numeric ranges. Errors that use HashiCorp Serf's wording give the option's name in
 * `cause`.
 */
function checkBounds(settings: Settings): void {
  const { protocolVersion, userEventSizeLimit } = settings;
  const range = `Must be in range: [${SERF_PROTOCOL_MIN}, ${SERF_PROTOCOL_MAX}]`;
  const isLow = !(protocolVersion >= SERF_PROTOCOL_MIN);
  if (isLow || protocolVersion > SERF_PROTOCOL_MAX || !Number.isInteger(protocolVersion)) {
    const text = `Protocol version '${protocolVersion}' too ${isLow ? "low" : "high"}. ${range}`;
    throw new RangeError(text, { cause: { option: "protocolVersion" } });
  }
  if (!(userEventSizeLimit <= USER_EVENT_BYTES_HARD_LIMIT && userEventSizeLimit >= 0)) {
    throw new RangeError(
      `user event size limit exceeds limit of ${USER_EVENT_BYTES_HARD_LIMIT} bytes`,
      { cause: { option: "userEventSizeLimit" } },
    );
  }
  for (const [option, [, least, greatest]] of Object.entries(NUMERIC_OPTIONS)) {
    const value = settings[option as keyof typeof NUMERIC_OPTIONS];
    if (typeof value === "number" && value >= least && value <= greatest) continue;
    throw new RangeError(
      `${option} must be between ${least} and ${greatest}, got ${String(value)}`,
    );
  }
  if (!Array.isArray(settings.reaskAt)) throw new TypeError("reaskAt must be an array of numbers");
  for (const part of settings.reaskAt) {
    if (part > 0 && part < 1) continue;
    throw new RangeError(`reaskAt must contain fractions above 0 and below 1, got ${part}`);
  }
}
