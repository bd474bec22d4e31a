/** Where `serf init` puts its files. */
import { join, resolve } from "node:path";
import {
  SYSTEM_CONFIG_DIRECTORY,
  SYSTEM_STATE_DIRECTORY,
  TOKEN_FILE_NAME,
} from "../config/system-paths.ts";

/** The settings that name a secret's file, in the order in which `serf init` creates the files. */
export const secretFileFields = [
  "rpcAuthFile",
  "servicesTokenFile",
  "httpReadTokenFile",
  "keyringFile",
] as const;

export type SecretFileField = (typeof secretFileFields)[number];

/** The absolute paths of one agent's directories and files. */
export interface SetupPaths {
  /** Whether the directories are the system's, which `serf init` does not create. */
  readonly isSystem: boolean;
  readonly configDirectory: string;
  readonly stateDirectory: string;
  readonly settingsFile: string;
  readonly snapshotFile: string;
  readonly secretFiles: Readonly<Record<SecretFileField, string>>;
}

/** @param directory - the directory of all files. Default: the system's two directories. */
export function setupPaths(directory?: string): SetupPaths {
  const configDirectory = resolve(directory ?? SYSTEM_CONFIG_DIRECTORY);
  const stateDirectory = resolve(directory ?? SYSTEM_STATE_DIRECTORY);
  return {
    isSystem: directory === undefined,
    configDirectory,
    stateDirectory,
    // The name sorts early, so that the operator's files override these settings.
    settingsFile: join(configDirectory, "00-init.json"),
    snapshotFile: join(stateDirectory, "snapshot"),
    secretFiles: {
      rpcAuthFile: join(configDirectory, TOKEN_FILE_NAME),
      servicesTokenFile: join(configDirectory, "services-token"),
      httpReadTokenFile: join(configDirectory, "read-token"),
      keyringFile: join(stateDirectory, "keyring"),
    },
  };
}
