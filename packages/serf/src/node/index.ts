/**
 * A member of a Serf cluster on real sockets and files.
 *
 * Most programs need `startSerf` only. Read `running-serf.ts` (what it returns), `start-serf.ts`,
 * `in-process-serf.ts`; the files a member keeps are in `open-snapshot.ts`, `snapshot-file.ts` and
 * `keyring-file.ts`.
 *
 * @packageDocumentation
 */
export type { SnapshotRecoveryReport, StartSerfOptions } from "./start-options.ts";
export { startSerf } from "./start-serf.ts";
export type { AnnounceServiceOptions } from "./services/announce-options.ts";
export type { HasMember } from "./unwrap-member.ts";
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

export * from "../compat/node/names.ts";
