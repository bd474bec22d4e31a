/** Reads the configuration of a running agent again, without blocking its event loop. */
import { readEncryptArg } from "@x/agent/client/internal";
import { type ConfigSources, readConfigSourcesAsync } from "@x/agent/internal";
import { errorCode, messageOf } from "@x/support";
import { isSpecialFile, readSmallFileAsync } from "@x/support/node";
import type { ReadConfig } from "./read-config.ts";

/** The command line of a running agent. */
export type CommandLine = Pick<ReadConfig, "args" | "resolvedArgs">;

/** A configuration that was read again. */
export interface RereadConfig extends ConfigSources {
  /** Why `-encrypt=@FILE` could not be read again. The key from startup then takes its place. */
  readonly keyError: Error | undefined;
}

/**
 * The errors that say nothing about a file's content: it is a pipe, it is missing, or this process
 * lacks resources. Some setups delete a secret after startup, and provide it again for the next.
 */
const INCONCLUSIVE_CODES = new Set(["ESPIPE", "ENOENT", "EMFILE", "ENFILE", "ENOMEM"]);

/**
 * Reads the configuration files, and the key file if there is one.
 *
 * @param read - replaces the function that reads one configuration file.
 */
export async function rereadConfig(
  { args, resolvedArgs }: CommandLine,
  hostName: () => string,
  read?: (path: string) => Promise<Buffer>,
): Promise<RereadConfig> {
  let keyError: Error | undefined;
  let isFromInput = false;
  const current = await readEncryptArg(args, (path) => {
    isFromInput = path === "-";
    return isFromInput ? Promise.reject(pipeError(path)) : readUnlessPipe(path);
  }).catch((cause: unknown) => {
    if (!isFromInput)
      keyError = new Error(`Error reading the encryption key: ${messageOf(cause)}`, { cause });
    return resolvedArgs;
  });
  return { ...(await readConfigSourcesAsync(current, hostName, read)), keyError };
}

/** Rejects a pipe or terminal, which is empty or blocks forever when it is read a second time. */
export async function refusePipe(path: string): Promise<void> {
  if (await isSpecialFile(path)) throw pipeError(path);
}

/** Reads a file that passes `refusePipe`. */
export async function readUnlessPipe(path: string): Promise<Buffer> {
  await refusePipe(path);
  return readSmallFileAsync(path);
}

/** Whether an error from reading a file leaves open whether the next startup would fail too. */
export function isInconclusive(error: unknown): boolean {
  if (error instanceof AggregateError) return error.errors.every(isInconclusive);
  if (INCONCLUSIVE_CODES.has(errorCode(error))) return true;
  return error instanceof Error && isInconclusive(error.cause);
}

function pipeError(path: string): Error {
  return Object.assign(new Error(`'${path}' can be read only once`), { code: "ESPIPE" });
}
