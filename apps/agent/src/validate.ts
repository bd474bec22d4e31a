/** Finds every fault that would keep an agent from starting or joining, and starts nothing. */
import { savedFileWarnings, serviceWarnings } from "@x/agent/internal";
import { foreignAddressWarnings } from "./foreign-addresses.ts";
import { handlerWarnings, joinFaults } from "./list-checks.ts";
import { listenerClashes } from "./listener-clashes.ts";
import { readConfig } from "./read-config.ts";
import { runChecks, startChecks } from "./start-checks.ts";

/** The errors and warnings found in a configuration. */
export interface Validation {
  /**
   * The errors, each with the flag, or the setting and file, that caused it. Empty if the
   * configuration is valid.
   */
  readonly faults: readonly string[];
  /** Warnings, which either do not prevent startup or prevent it only on this machine. */
  readonly notices: readonly string[];
}

/**
 * Reads the agent's files and resolves its addresses. It does not try whether its ports are free, so
 * it can run beside the agent that has them.
 *
 * @param words - the flags of `serf agent`.
 * @throws {FlagError} if the words are not valid flags.
 */
export async function validateConfig(words: readonly string[]): Promise<Validation> {
  const read = await readConfig(words);
  // A check may find again what the values alone have shown.
  const faults = [...new Set([...read.faults, ...(await runChecks(startChecks, read))])];
  const foreign = await foreignAddressWarnings(read, faults);
  const ofServices = (await serviceWarnings(read.config)).map(
    ({ entry, text }) => `Warning: ${text}${read.origin("services", entry)}`,
  );
  const ofFiles = (await savedFileWarnings(read.config)).map((text) => `Warning: ${text}`);
  return {
    faults: [
      ...faults,
      ...read.brokenFiles.map(({ fault }) => fault),
      ...(await listenerClashes(read)),
      ...joinFaults(read, ["startJoin", "retryJoin"]),
    ],
    notices: [...read.notices, ...foreign, ...handlerWarnings(read), ...ofServices, ...ofFiles],
  };
}
