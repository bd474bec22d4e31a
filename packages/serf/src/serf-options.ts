/**
 * All options of Serf, with the defaults of the reference.
 *
 * `resolveSerfOptions` fills in the defaults, checks every range and freezes the result, so the
 * core does not check its options again. Options of the membership layer are under `swim`.
 *
 * Source: Serf specification §17.
 */
import {
  argumentKinds,
  checkOptions,
  plainTags,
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
import { validateMemberName } from "./members/name-rules.ts";
import { encodeTags, TAG_BYTES_LIMIT } from "./wire/tag-codec.ts";

/** The oldest protocol version of Serf that this package speaks. Source: Serf specification §18. */
export const SERF_PROTOCOL_MIN = 2;
/** The newest protocol version of Serf that this package speaks. */
export const SERF_PROTOCOL_MAX = 5;

/** The greatest value for `userEventSizeLimit`. Source: Serf specification §9. */
export const USER_EVENT_BYTES_HARD_LIMIT = 9_216;

/** How long events wait to be coalesced. If one of them is 0, coalescing is off. */
export interface CoalescePeriods {
  /** Longest time from the first event of a batch to its delivery, in milliseconds. */
  readonly coalescePeriodMs: number;
  /** A batch is also delivered after this time without a new event, in milliseconds. */
  readonly quiescentPeriodMs: number;
}

/** The complete settings of one member. */
export interface SerfOptions {
  /** Unique in the cluster. */
  readonly name: string;
  /** At most 512 bytes encoded. Below protocol version 3 only `role` is announced. */
  readonly tags: Tags;
  /** Serf's version, 2 to 5; queries need 4. Default 4, as in the reference's library. */
  readonly protocolVersion: number;
  /** The complete options of the membership layer. */
  readonly swim: SwimOptions;

  /** Wait until a leave, force-leave or tag update was sent often enough. Default 5 s. */
  readonly broadcastTimeoutMs: number;
  /**
   * How long a member that has left still answers probes and gossips. Default 1 s; with eager
   * gossip a quarter of a gossip interval, since the news of its departure goes out at once.
   */
  readonly leavePropagateDelayMs: number;
  /** When a member that announced a leave but stays is alive again. Default 60 s; 0 = never. */
  readonly stuckLeavingMs: number;

  /**
   * How many Lamport times of user events a push/pull carries, 1 to 65,536. They are remembered for as long as
   * they are the last ones, and older events for a minute. Default 512.
   */
  readonly eventBufferSlots: number;
  /** How many Lamport times of queries are remembered, 1 to 65,536. Default 512. */
  readonly queryBufferSlots: number;
  /** Limit for the memory of all remembered user events (`eventBytes`). Default 32 MiB. */
  readonly eventBufferBytesLimit: number;
  /** Limit for the number of all remembered queries. Default 262,144. */
  readonly queryBufferLimit: number;
  /** Limit for name and payload together, and for the encoded event. Default 512, at most 9,216. */
  readonly userEventSizeLimit: number;
  /** Limit for an encoded query. Default 1024. One that names up to 8 members may have 96 KiB. */
  readonly querySizeLimit: number;
  /** Limit for an encoded answer. Default 1024; 96 KiB for such a query. */
  readonly queryResponseSizeLimit: number;
  /** Limit for all answers to one query, including the senders' names, in bytes. Default 64 MiB. */
  readonly answerBytesLimit: number;
  /** Default timeout = gossip interval · this · ⌈log10(n + 1)⌉. Default 16. */
  readonly queryTimeoutMultiplier: number;
  /** How many own queries may wait for answers at the same time. Default 4096. */
  readonly outstandingQueryLimit: number;
  /** When missing members are asked again, as fractions of the timeout. Default [0.4, 0.6, 0.8]. */
  readonly reaskAt: readonly number[];
  /** How many of every 256 members are asked again at each of these times; 0 = none. Default 64. */
  readonly reaskMemberLimit: number;
  /** Own answers kept in case the asker repeats its query, within 8 MiB. Default 16,384. */
  readonly recentAnswerLimit: number;
  /** Relayed answers, and answers to askers that are no members, per second. Default 512. */
  readonly relaysPerSecond: number;

  /** How often old members and intents are removed. Default 15 s. */
  readonly reapIntervalMs: number;
  /** Failed members, members of the snapshot and seeds that did not answer a `join` expire after this time. Default 24 h. */
  readonly reconnectTimeoutMs: number;
  /** A member that left is forgotten after this time. Default 24 h. */
  readonly tombstoneTimeoutMs: number;
  /** Replaces one of the two timeouts above for single members. Must not throw. */
  readonly reapTimeoutFor?: (member: Member, timeoutMs: number) => number;
  /** How long intents about unknown members are kept. Default 5 min. */
  readonly recentIntentTimeoutMs: number;
  /** For how many unknown names an intent is kept. Default 16,384. */
  readonly intentNameLimit: number;
  /** How often a failed member is tried again. Default 30 s; 0 = never. */
  readonly reconnectIntervalMs: number;
  /** A member that fails and is back within this time is reported as flapping. Default 60 s. */
  readonly flapTimeoutMs: number;
  /**
   * After this many failures in a row, a member that comes back without a join stays `failed` until
   * it is stable. Two refuted suspicions count as one. Default 2; 0 = show all, as the reference.
   */
  readonly flapFailureLimit: number;
  /** Failures and suspicions are in a row if at most this time lies between them. Default 2 min. */
  readonly flapWindowMs: number;
  /** How long a held member must be alive and not suspected. Default 30 s. */
  readonly flapStableMs: number;
  /** For how many members failures are remembered; 1 to 1,048,576. Default 4096. */
  readonly flapMemberLimit: number;
  /** Share of members whose common failure is a partition; at most 1. Default 0.3; 0 = never. */
  readonly partitionShare?: number;
  /** When silent addresses of a successful join are tried again. Default 60 s; 0 = never. */
  readonly seedRetryMs?: number;
  /** Wait between tries to rejoin; it doubles each time, up to 64-fold. Default 2 s. */
  readonly rejoinRetryMs: number;

  /** How often the queue lengths are checked. Default 30 s. */
  readonly queueCheckIntervalMs: number;
  /** A queue of this length is reported. Default 128. */
  readonly queueDepthWarning: number;
  /** The greatest length of a queue. Default 4096. */
  readonly maxQueueDepth: number;
  /** If above 0, a queue may hold max(this, 2 · members) instead of `maxQueueDepth`. Default 0. */
  readonly minQueueDepth: number;

  /** If another member uses the same name, let the others vote on who keeps it. Default true. */
  readonly resolveNameConflicts: boolean;
  /** Neither send nor use network coordinates. Default false. */
  readonly disableCoordinates: boolean;
  /** Allow only letters, digits, `-` and `.`, and at most 128 bytes. Default false. */
  readonly validateNames: boolean;
  /** Gathers member events into batches. Default off. */
  readonly memberCoalesce?: CoalescePeriods;
  /** Gathers user events that have the coalesce flag into batches. Default off. */
  readonly userCoalesce?: CoalescePeriods;
  /**
   * Called with all members of the other side at every push/pull of a join, and with one member at
   * every announcement. A returned text refuses them. Must not throw.
   */
  readonly vetoMembers?: (members: readonly Member[]) => string | undefined;
}

/** The options of a caller. All except `name` and `swim` have defaults. */
export interface SerfOptionsInput extends Partial<Omit<SerfOptions, "name" | "swim" | "tags">> {
  readonly name: string;
  /** At most 512 bytes encoded. Below protocol version 3 only `role` is announced. */
  readonly tags?: TagsInput;
  /** `advertiseEndpoint`, `profile`, `keyring` and every other option of the membership layer. */
  readonly swim: Omit<SwimOptionsInput, "name" | "meta">;
}

/** Options with every field that has a default. A program that lists all fields may leave out newer ones. */
export type ResolvedSerfOptions = SerfOptions &
  Required<Pick<SerfOptions, "partitionShare" | "seedRetryMs">> & {
    readonly swim: ResolvedSwimOptions;
  };

type Settings = Omit<ResolvedSerfOptions, "name" | "tags" | "swim">;

/** Option → default, least and greatest value. */
const NUMBERS = {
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
  ...(Object.fromEntries(Object.entries(NUMBERS).map(([name, [value]]) => [name, value])) as Record<
    keyof typeof NUMBERS,
    number
  >),
};

const { callback, flag, record, text, unchecked } = argumentKinds;

/** The type of every option. The ranges of numbers are below. */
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
 * Completes, checks and freezes the settings of one member.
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
  const tags = plainTags("tags", givenTags);
  const settings = { ...DEFAULTS, ...rest };
  checkBounds(settings);
  const nameProblem = validateMemberName(input.name, settings.validateNames);
  if (nameProblem !== undefined) throw new SerfError("invalid-name", nameProblem);
  // Serf reconnects to failed members itself. SWIM's list would also keep those that were force-left.
  const wantsLostMembers =
    (swim.lostMemberLimit ?? swim.lostMemberRetryMs ?? swim.lostMemberTimeoutMs) !== undefined;
  const swimOptions = resolveSwimOptions({
    acceptNewAddress: settings.resolveNameConflicts,
    deathMemoryMs: Math.max(settings.tombstoneTimeoutMs, settings.reconnectTimeoutMs),
    ...swim,
    ...(!wantsLostMembers && { lostMemberLimit: 0 }),
    name: input.name,
    meta: checkedTags(tags, settings.protocolVersion),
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

/** Encodes tags. @throws {SerfError} `tags-too-large`, with the reference's text. */
export function checkedTags(tags: TagsInput, protocolVersion: number): Uint8Array {
  const meta = encodeTags(plainTags("tags", tags), protocolVersion);
  if (meta.length > TAG_BYTES_LIMIT) {
    throw new SerfError(
      "tags-too-large",
      `Encoded length of tags exceeds limit of ${TAG_BYTES_LIMIT} bytes`,
    );
  }
  return meta;
}

/** The reference's texts do not name the option, so the `cause` of those errors does. */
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
  for (const [option, [, least, greatest]] of Object.entries(NUMBERS)) {
    const value = settings[option as keyof typeof NUMBERS];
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
