/**
 * What an agent reads from its files before it starts: tags and keys.
 *
 * Source: agent specification §2 (texts), §8.
 */
import type { Tags } from "@x/serf";
import { Base64Error, decodeBase64, encodeBase64 } from "@x/serf/internal";
import { KeyringFileError, readKeyringFile } from "@x/serf/node";
import { errnoText } from "@x/serf/node/internal";
import { Keyring, KeyringError } from "@x/swim";
import { AgentError } from "../agent-error.ts";
import type { AgentConfig } from "../config/agent-config.ts";
import { invalidEncodingWarning } from "../config/config-file.ts";
import type { LogLevel } from "../log/log-level.ts";
import { readTagsFile, type TagsFile } from "../state/tags-file.ts";
import type { KeyKeeping } from "../telemetry/version-query.ts";

/** The content of these files. */
export interface AgentSetup {
  readonly tags: Tags;
  /** From the keyring file, or with the one key of `encrypt_key`. The member changes it. */
  readonly keyring: Keyring | undefined;
  readonly keyKeeping: () => KeyKeeping | undefined;
}

/** Where the files of a running agent and the agent itself differ. */
export interface AgentFiles {
  /** The paths of the `BrokenFile`s of its start, for the doctor. Its program sets them. */
  broken: readonly string[];
  /** When the last reload failed (RFC 3339). The program clears it after a successful reload. */
  reloadFailedAt?: string | undefined;
  /** Whether a restart would find other keys in the keyring file than the member has, or none. */
  hasOtherKeys(): Promise<boolean>;
}

type Log = (level: LogLevel, text: string) => void;

/**
 * @throws {AgentError} `setup-failed`, in the reference's words.
 */
export async function setUpAgent(config: AgentConfig, log: Log): Promise<AgentSetup> {
  const tags = await readTags(config, log);
  const saved = await readKeyring(config, log);
  if (saved !== undefined) return { tags, keyring: saved, keyKeeping: () => "file" };
  const keyring = singleKeyKeyring(config.encryptKey);
  const keysText = (): string | undefined => keyring?.keys.map(encodeBase64).join();
  const configured = keysText();
  const keyKeeping = (): KeyKeeping | undefined =>
    keyring && (keysText() === configured ? "configured" : "unsaved");
  return { tags, keyring, keyKeeping };
}

/** @param keyring - that of `setUpAgent`. */
export function agentFiles({ keyringFile }: AgentConfig, keyring: Keyring | undefined): AgentFiles {
  // Only the first key has a place of its own.
  const textOf = (keys: readonly Uint8Array[] = []): string =>
    [keys.slice(0, 1).map(encodeBase64), ...new Set(keys.map(encodeBase64).sort())].join();
  return {
    broken: [],
    async hasOtherKeys() {
      if (keyringFile === "") return false;
      try {
        return textOf(await readKeyringFile(keyringFile)) !== textOf(keyring?.keys);
      } catch (error) {
        if (error instanceof KeyringFileError) return true;
        throw error;
      }
    },
  };
}

function singleKeyKeyring(encryptKey: string): Keyring | undefined {
  if (encryptKey === "") return undefined;
  try {
    return Keyring.create([], decodeBase64(encryptKey));
  } catch (error) {
    // The start of the member refuses such a key, with the reference's text.
    if (error instanceof Base64Error || error instanceof KeyringError) return undefined;
    throw error;
  }
}

function setupError(message: string, cause?: unknown): AgentError {
  return new AgentError("setup-failed", message, { cause });
}

/** @throws {AgentError} `setup-failed`. */
export async function readTags({ tags, tagsFile: path }: AgentConfig, log: Log): Promise<Tags> {
  if (path === "") return tags;
  if (Object.keys(tags).length > 0)
    throw setupError("Tags config not allowed while using tag files");
  let file: TagsFile | undefined;
  try {
    file = await readTagsFile(path);
  } catch (error) {
    throw setupError((error as Error).message, error);
  }
  if (file === undefined) return {};
  log("INFO", `Restored ${Object.keys(file.tags).length} tag(s) from ${path}`);
  if (file.invalidLine !== undefined) log("WARN", invalidEncodingWarning(path, file.invalidLine));
  return file.tags;
}

/** @throws {AgentError} `setup-failed`. */
export async function readKeyring(config: AgentConfig, log: Log): Promise<Keyring | undefined> {
  const { encryptKey, keyringFile: path } = config;
  // The size of a single key is checked at the start of the member, which has the reference's text.
  if (path === "") return undefined;
  if (encryptKey !== "") throw setupError("Encryption key not allowed while using a keyring");
  try {
    const keys = await readKeyringFile(path);
    log("INFO", `Restored keyring with ${keys.length} keys from ${path}`);
    return Keyring.create(keys, keys[0]);
  } catch (error) {
    if (!(error instanceof KeyringFileError)) throw error;
    throw setupError(keyringError(path, error), error);
  }
}

function keyringError(path: string, { code, message, cause }: KeyringFileError): string {
  switch (code) {
    case "unreadable": {
      const isMissing = (cause as NodeJS.ErrnoException).code === "ENOENT";
      if (isMissing) return `stat ${path}: no such file or directory`;
      return `Failed to read keyring file: open ${path}: ${errnoText(cause)}`;
    }
    case "not-a-keyring": {
      const why = cause instanceof Error ? cause.message : "expected an array of strings";
      return `Failed to decode keyring file: ${why} in ${path}`;
    }
    case "empty":
      return `Keyring file contains no keys: ${path}`;
    case "invalid-key": {
      const what = cause instanceof Base64Error ? "decode key from" : "restore";
      return `Failed to ${what} keyring: ${message}`;
    }
  }
}
