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
  keyringFileText,
  parseKeyringFile,
  readKeyringFile,
  writeKeyringFile,
  type KeyringFileErrorCode,
} from "./keyring-file.ts";
export type { SerfOverflow } from "./lost-events.ts";
export { errnoText } from "./errno-text.ts";
export { searchingSerf } from "./searching-serf.ts";
export { JsonError, type JsonValue, readFirstJson, readJson } from "./json-reader.ts";
export { readTextFile } from "./read-text-file.ts";
export { replaceFile } from "./replace-file.ts";
export { RequestFilters } from "./request-filters.ts";
export { refuseSpecialFile } from "./special-file.ts";
export { openSnapshot } from "./open-snapshot.ts";
export { SnapshotFile, type SnapshotFileOptions, type SnapshotReport } from "./snapshot-file.ts";
export type { SnapshotClock } from "./snapshot-clock.ts";
