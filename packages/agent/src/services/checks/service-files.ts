/** Reads the services of configuration files and flags, for a program other than the agent. */
import { readConfigFiles } from "../../config/config-file.ts";
import type { BrokenFile, EntryUser } from "../../config/hcl-definitions.ts";
import {
  type InstanceDefinition,
  type LoneCheck,
  readDeclarations,
  type ServiceEntry,
  type ServiceEntryError,
} from "@x/services/internal";

/** For a file that has one service without a key around it, as Consul's HTTP API takes it. */
const FORM_ADVICE =
  'Use {"service": {"name": …}} for one service, or {"services": […]} for several';

/**
 * @param paths - files and directories, in the format of an agent. Other keys have no effect.
 * @param more - further entries, which follow those of the files.
 * @throws {Error} with a line for each fault, and its file.
 */
export function readDefinitionFiles(
  paths: readonly string[],
  more: readonly unknown[],
  user: EntryUser = {},
): {
  readonly definitions: readonly (InstanceDefinition | LoneCheck)[];
  readonly notices: readonly string[];
  /** Only a start may go on without them. */
  readonly brokenFiles: readonly BrokenFile[];
} {
  const { configs, faults, notices, brokenFiles } = readConfigFiles(paths, {
    ...user,
    services: more as readonly ServiceEntry[],
  });
  const entries = configs.flatMap(({ config }) => config.services ?? []);
  if (faults.length > 0) {
    const hasNoServices = configs.length > 0 && entries.length === 0;
    throw new Error([...faults, ...(hasNoServices ? [FORM_ADVICE] : [])].join("\n"));
  }
  try {
    const { instances, loneChecks } = readDeclarations([...entries, ...more]);
    return { definitions: [...instances, ...loneChecks], notices, brokenFiles };
  } catch (error) {
    if (!(error instanceof AggregateError)) throw error;
    const lines = error.errors.map(({ message, entry }: ServiceEntryError) => {
      const found = configs.findLast(({ config }) =>
        config.services?.some((each) => each === entry),
      );
      return found === undefined ? message : `${message} (in '${found.file}')`;
    });
    throw new Error(lines.join("\n"), { cause: error });
  }
}
