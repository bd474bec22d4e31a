/**
 * `@x/serf/node/internal`: helpers shared with this project's other packages, mainly for file I/O,
 * JSON parsing and error messages. This API is unstable.
 *
 * @packageDocumentation
 */
export { errnoText } from "./errno-text.ts";
export {
  JsonError,
  type JsonValue,
  readFirstJson,
  readJson,
  readLimitedJson,
} from "./json-reader.ts";
export { parseKeyringFile } from "./keyring-file.ts";
export { readTextFile } from "./read-text-file.ts";
export { removeFile, replaceFile } from "./replace-file.ts";
export { RequestFilters } from "./request-filters.ts";
export { searchingSerf } from "./retry-join.ts";
export { refuseSpecialFile } from "./special-file.ts";
export { snapshotReportLevel } from "./snapshot-report-level.ts";
export { checkStartOptions, protocolOptions } from "./start-options.ts";
