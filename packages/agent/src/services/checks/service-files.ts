/** Reads the key `services` of configuration files, for a program other than the agent. */
import { readConfigFiles } from "../../config/config-file.ts";
import type { ServiceEntry } from "../../service-entry.ts";

/**
 * @param paths - files and directories, in the format of an agent. Other keys have no effect.
 * @throws {Error} with a line for each fault of a file.
 */
export function readServiceFiles(paths: readonly string[]): readonly ServiceEntry[] {
  const { configs, faults } = readConfigFiles(paths);
  if (faults.length > 0) throw new Error(faults.join("\n"));
  return configs.flatMap(({ config }) => config.services ?? []);
}
