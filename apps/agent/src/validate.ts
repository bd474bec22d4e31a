/** Finds configuration errors that would prevent startup or joining, without running an agent. */
import { prepare } from "./prepare.ts";
import { readConfig } from "./read-config.ts";

const NO_FILE_WARNING =
  "No configuration file was read, so only flags and defaults were checked. Specify files with -config-file or -config-dir.";

/** The errors and warnings found in a configuration. */
export interface Validation {
  /**
   * The error messages. Each says which flag, or which setting in which file, caused the error.
   * Empty if the configuration is valid.
   */
  readonly faults: readonly string[];
  /**
   * The warnings. Only one kind describes a problem that would prevent startup here: a listen
   * address that this machine does not have. It is not an error, because the configuration may be
   * meant for another machine.
   */
  readonly notices: readonly string[];
}

/**
 * Validates a configuration, which includes reading its files and resolving its addresses. Does not
 * test whether the ports are free, so it can be used while the agent is running.
 *
 * @param words - the flags of `serf agent`.
 * @throws {FlagError} if the arguments are not valid flags.
 */
export async function validateConfig(
  words: readonly string[],
  options: {
    /** Add a warning if no configuration file was read. Default `false`. */
    readonly expectsFile?: boolean | undefined;
  } = {},
): Promise<Validation> {
  const read = await readConfig(words);
  const { loadErrors, errors, warnings } = await prepare(read, "validate");
  // Warn that there is no configuration file only if loading reported no errors. `fileCount` is
  // also 0 if a file was given but could not be read, and that failure has its own error message.
  const lacksFile =
    options.expectsFile === true && read.fileCount === 0 && read.errors.length === 0;
  const ignored = read.ignoredFiles.map(
    (file) =>
      `Warning: '${file}' is ignored, because only *.json and *.hcl files are loaded from a directory`,
  );
  return {
    faults: [...loadErrors, ...errors],
    notices: [...warnings, ...ignored, ...(lacksFile ? [NO_FILE_WARNING] : [])],
  };
}
