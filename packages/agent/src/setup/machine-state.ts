/** Takes stock of a machine for `serf init`: its configuration, its secrets and its missing files. */
import { resolve } from "node:path";
import type { LoadedConfig } from "../config/loading/load-config.ts";
import {
  exists,
  type MachineSecrets,
  readMachineConfig,
  readMachineSecrets,
} from "./machine-files.ts";
import { type SecretFileField, secretFileFields, type SetupPaths } from "./setup-paths.ts";

const INLINE_TOKENS = {
  rpcAuthFile: "rpcAuth",
  servicesTokenFile: "servicesToken",
  httpReadTokenFile: "httpReadToken",
} as const;

/** A file that `serf init` has yet to create. */
export interface MissingFile {
  readonly kind: "settings" | SecretFileField;
  readonly path: string;
}

/** Until the settings file exists, `config` has the paths that the file will set. */
export interface MachineState extends LoadedConfig, MachineSecrets {
  readonly hasSettings: boolean;
  /** The settings come first, so that an agent refuses to start after an interrupted run. */
  readonly missing: readonly MissingFile[];
}

/** @throws if a system directory is missing, or if a file is unreadable or invalid. */
export function readMachineState(paths: SetupPaths): MachineState {
  const { configDirectory, stateDirectory, settingsFile } = paths;
  const absent = [configDirectory, stateDirectory].find((path) => !exists(path, "directory"));
  if (absent !== undefined && paths.isSystem)
    throw new Error(`${absent} does not exist. Install the package, create it, or use -dir`);

  const hasSettings = exists(settingsFile, "file");
  const loaded = readMachineConfig(configDirectory);
  const config = { ...loaded.config };
  const missing: MissingFile[] = hasSettings ? [] : [{ kind: "settings", path: settingsFile }];
  for (const kind of secretFileFields) {
    if (!hasSettings) config[kind] ||= paths.secretFiles[kind];
    // The agent ignores a token's file if the configuration has the token itself.
    if (kind !== "keyringFile" && config[INLINE_TOKENS[kind]] !== "") continue;
    const path = config[kind];
    if (path !== "" && !exists(path, "file")) missing.push({ kind, path: resolve(path) });
  }
  const secrets = readMachineSecrets({ ...loaded, config });
  // The settings and key of a concurrent run must not be mistaken for the operator's.
  if (!hasSettings && exists(settingsFile, "file")) return readMachineState(paths);
  return { ...loaded, ...secrets, config, hasSettings, missing };
}
