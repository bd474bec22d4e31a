/**
 * `@x/agent/internal`: validation and reload functions for our own packages. This API is unstable.
 *
 * @packageDocumentation
 */
export { type BrokenFile, brokenFileText } from "./config/hcl-definitions.ts";
export { examineConfig, type ExaminedConfig, type ExaminedFiles } from "./config/load-config.ts";
export { configChanges, restartWarning } from "./config/config-reload.ts";
export { type ProcessOutput, daemonOutput } from "./log/daemon-output.ts";
export { limitLines } from "./log/line-limit.ts";
export { isLogLevel } from "./log/log-level.ts";
export { formatLogJson } from "./log/log-line.ts";
export { Mutex } from "./tasks/mutex.ts";
export { settlesWithin } from "./tasks/task-scope.ts";
export { errnoText } from "@x/serf/node/internal";
