/**
 * The options of `startSerf`.
 *
 * Read next: `start-serf.ts`.
 */
import type { Keyring, SwimOptionsInput, SwimProfile, SwimReport } from "@x/swim";
import { checkRetryJoin, retryJoinKinds, swimOptionNames } from "@x/swim/internal";
import type { RetryJoinOptions, Transport, TransportReport } from "@x/swim/node";
import { warnOfExposure, warnOfMisplacing } from "@x/swim/options/internal";
import {
  argumentKinds,
  checkArgument,
  checkOptions,
  type ArgumentKind,
} from "../core/arguments.ts";
import type { MeasureListener } from "../core/measure.ts";
import type { SerfEvent } from "../serf-event.ts";
import { serfOptionKinds, type SerfOptionsInput } from "../serf-options.ts";
import type { SerfReport } from "../serf-report.ts";
import type { SnapshotReport } from "./snapshot-file.ts";

type ProtocolOptions = Omit<SerfOptionsInput, "name" | "swim">;

/** All options of the protocol, plus addresses, files and listeners. All are optional. */
export interface StartSerfOptions extends ProtocolOptions, RetryJoinOptions {
  /** Unique in the cluster. Default: the host name. */
  readonly name?: string;
  /** `address[:port]`, IPv6 in brackets; port 0 lets the system choose. Default `0.0.0.0:7946`. */
  readonly bind?: string;
  /**
   * Where others reach this member if not at `bind`, for example behind NAT. Default port: the
   * bound one.
   */
  readonly advertise?: string;
  /** The kind of network between the members. Default `lan`. */
  readonly profile?: SwimProfile;
  /**
   * One or more members to join at the start: `[name/]host[:port]`. The start fails if none
   * answers.
   */
  readonly join?: string | readonly string[];
  /** Do not deliver user events from before `join`, or the first join of `retryJoin`. Default `true`. */
  readonly ignoreOldEvents?: boolean;
  /**
   * @internal For the agent, which opens its ports before it joins, and logs why it waits: whether it has seeds.
   * It reports them to `noteSeeds`.
   */
  readonly joinsLater?: boolean;

  /** Base64 of 16, 24 or 32 bytes: encrypts everything. Not together with `keyringPath` or `keyring`. */
  readonly encryptKey?: string;
  /** A file with the keys, primary first. Every key rotation updates it. */
  readonly keyringPath?: string;
  /** A keyring of the caller. With `keyringPath`, that file is written but not read. */
  readonly keyring?: Keyring;

  /** A file that stores the known members, to rejoin after a restart. */
  readonly snapshotPath?: string;
  /** Rejoin after a restart even if this member had left. Default `false`. */
  readonly rejoinAfterLeave?: boolean;

  /** Options of the membership layer. */
  readonly swim?: Partial<Omit<SwimOptionsInput, "name" | "meta" | "keyring" | "profile">>;
  /** Replaces the sockets on `bind`. `serf.close()` closes it. */
  readonly transport?: Transport;
  /** A join asks the first name server in this file. Default `/etc/resolv.conf`. */
  readonly dnsConfigPath?: string;
  /** Events that may wait for each reader of `events()`, within 16 MiB. Default 16,384. */
  readonly eventBufferLimit?: number;
  /**
   * Receives every event, in order, and at once. With `snapshotPath` it waits until the snapshot's
   * lines about the event are written, so that a killed member does not hear an event twice. An
   * error that it throws is an uncaught exception. Default: events are dropped.
   */
  readonly onEvent?: (event: SerfEvent) => void;
  /**
   * Reports for the log. `serfReportLevel` and `swimReportLevel` return their level. Default:
   * dropped, except that another member with the same name causes a process warning.
   */
  readonly onReport?: (report: SerfReport | SwimReport) => void;
  /** Reports about the snapshot file. Default: dropped. */
  readonly onSnapshotReport?: (report: SnapshotReport | SnapshotRecoveryReport) => void;
  /** Reports about the sockets. Default: dropped. */
  readonly onTransportReport?: (report: TransportReport) => void;
  /**
   * Numbers for metrics, several for each packet: sizes, times, queue lengths. Default: dropped.
   */
  readonly onMeasure?: MeasureListener;
  /** Aborting during the start rejects with `signal.reason`. Afterwards it has no effect. */
  readonly signal?: AbortSignal;
}

/** What the user should know about the content of the snapshot. */
export type SnapshotRecoveryReport =
  /** "Ignoring previous leave in snapshot". */
  | { readonly kind: "leave-ignored"; readonly message: string }
  | { readonly kind: "line-skipped"; readonly message: string };

const { callback, flag, record, signal, text, textOrTexts, unchecked } = argumentKinds;

/** The options that are not part of the protocol. */
const START_KINDS: Readonly<
  Record<Exclude<keyof StartSerfOptions, keyof ProtocolOptions>, ArgumentKind>
> = {
  name: text,
  bind: text,
  advertise: text,
  profile: text,
  join: textOrTexts,
  ...retryJoinKinds,
  ignoreOldEvents: flag,
  joinsLater: flag,
  encryptKey: { ...text, isSecret: true },
  keyringPath: text,
  keyring: { ...record, isSecret: true },
  snapshotPath: text,
  rejoinAfterLeave: flag,
  swim: record,
  transport: record,
  dnsConfigPath: text,
  eventBufferLimit: unchecked,
  onEvent: callback,
  onReport: callback,
  onSnapshotReport: callback,
  onTransportReport: callback,
  onMeasure: callback,
  signal,
};

const KINDS = { ...serfOptionKinds, ...START_KINDS };

const KNOWN = new Set([...Object.keys(KINDS), ...swimOptionNames.map((name) => `swim.${name}`)]);

/** The options that `startSwim` takes directly, and `startSerf` in `swim`. */
const PLACES = new Map(
  swimOptionNames.filter((name) => !(name in KINDS)).map((name) => [name, `swim.${name}`]),
)
  .set("meta", "tags")
  .set("seeds", "join")
  .set("peers", "join")
  .set("startJoin", "join")
  .set("port", 'bind: "ADDRESS:PORT"');

/** @throws {TypeError} naming an option of another type, or an entry of `retryJoin` that is no address. */
export function checkStartOptions(options: StartSerfOptions): void {
  checkArgument('argument "options" of startSerf', options, record);
  warnOfExposure("startSerf", options, (name) => KNOWN.has(name));
  warnOfMisplacing("startSerf", options, PLACES);
  checkOptions("startSerf", options, KINDS);
  checkRetryJoin(options);
}

/** The remaining options belong to the protocol, which checks them itself. */
export function protocolOptions(options: StartSerfOptions): ProtocolOptions {
  const entries = Object.entries(options).filter(([name]) => !Object.hasOwn(START_KINDS, name));
  return Object.fromEntries(entries) as ProtocolOptions;
}
