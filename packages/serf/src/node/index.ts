/**
 * A member of a Serf cluster on real sockets and files.
 *
 * Most programs need `startSerf` only. Read `running-serf.ts` (what it returns), `start-serf.ts`,
 * `live-serf.ts`; the files a member keeps are in `open-snapshot.ts`, `snapshot-file.ts` and `keyring-file.ts`.
 *
 * @packageDocumentation
 */
export type { SnapshotRecoveryReport, StartSerfOptions } from "./start-options.ts";
export { startSerf } from "./start-serf.ts";
export type { AnnounceServiceOptions } from "./services/announce-options.ts";
export type { HasMember } from "./member-argument.ts";
export { announceService, setServiceState } from "./services/announce-service.ts";
export type {
  Cancellable,
  CloseReason,
  JoinOptions,
  CloseOptions,
  LeaveOptions,
  KeyManager,
  KeyOutcome,
  LocalSerf,
  QueryAnswer,
  QueryOptions,
  RunningQuery,
  RunningSerf,
  StartedSerf,
} from "./running-serf.ts";
export {
  KeyringFileError,
  readKeyringFile,
  writeKeyringFile,
  type KeyringFileErrorCode,
} from "./keyring-file.ts";
export type { SerfOverflow } from "./lost-events.ts";
export type { SnapshotReport } from "./snapshot-file.ts";

// These were released here, so they stay. Our own packages use the internal entries.
export {
  /** @deprecated Use `JSON.parse`. */
  JsonError,
  /** @deprecated Use `JSON.parse`. */
  readFirstJson,
  /** @deprecated Use `JSON.parse`. */
  readJson,
  /** @deprecated Use `JSON.parse`. */
  type JsonValue,
} from "./json-reader.ts";
export {
  /** @deprecated Use the filters of `serf.query`. */
  RequestFilters,
} from "./request-filters.ts";
export {
  /** @deprecated Use the option `snapshotPath` of `startSerf`. */
  SnapshotFile,
  /** @deprecated Use the option `snapshotPath` of `startSerf`. */
  type SnapshotFileOptions,
} from "./snapshot-file.ts";
export {
  /** @deprecated Use the error's `message`. */
  errnoText,
} from "./errno-text.ts";
export {
  /** @deprecated Use `readKeyringFile` and `writeKeyringFile`. */
  keyringFileText,
  /** @deprecated Use `readKeyringFile` and `writeKeyringFile`. */
  parseKeyringFile,
} from "./keyring-file.ts";
export {
  /** @deprecated Use the option `snapshotPath` of `startSerf`. */
  openSnapshot,
} from "./open-snapshot.ts";
export {
  /** @deprecated Use `node:fs`. */
  readTextFile,
} from "./read-text-file.ts";
export {
  /** @deprecated Use `node:fs`. */
  refuseSpecialFile,
} from "./special-file.ts";
export {
  /** @deprecated Use `node:fs`. */
  replaceFile,
} from "./replace-file.ts";
export {
  /** @deprecated Use the option `retryJoin` of `startSerf`. */
  searchingSerf,
} from "./searching-serf.ts";
export type {
  /** @deprecated Use the option `snapshotPath` of `startSerf`. */
  SnapshotClock,
} from "./snapshot-clock.ts";
