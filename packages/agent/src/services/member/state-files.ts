/**
 * Finds and reads the files in which an agent keeps its services across a restart.
 *
 * - `SNAPSHOT.instances`, or else `TAGSFILE.instances`, has what `SavedServices` describes.
 * - `SNAPSHOT.drain` has the drains that are tags, and so has the tags file: see `drain-file.ts`.
 *
 * Each exists only while it has something to keep.
 */
import { existsSync, readFileSync } from "node:fs";
import type { Tags } from "@x/serf";
import { errnoText, JsonError, refuseSpecialFile } from "@x/serf/node/internal";
import {
  type MemberSettings,
  type MemberStart,
  NOTHING_SAVED,
  readSaved,
  type SavedServices,
} from "@x/services/internal";
import { decodeText } from "@x/swim/internal";
import type { CompleteAgentConfig } from "../../config/agent-config.ts";
import {
  type DrainFile,
  NO_DRAIN_FILE,
  parseDrainFile,
  withSavedDrains,
} from "../../state/drain-file.ts";
import { TagsFileError } from "../../state/tags-file.ts";

/** The settings that decide an agent's services. */
export type ServicesConfig = Pick<
  CompleteAgentConfig,
  "tags" | "tagsFile" | "snapshotPath" | "services" | "protocol"
>;

/** A file that holds something else than it should. */
export interface DamagedFile {
  readonly path: string;
  readonly fault: string;
}

/** What an agent finds at its start. A damaged file counts as missing. */
export interface StateFiles {
  readonly keeps: NonNullable<MemberSettings["keeps"]>;
  /** `undefined` if the agent has no place for the file. */
  readonly instancesPath: string | undefined;
  readonly tagsPath: string | undefined;
  readonly drainPath: string | undefined;
  readonly saved: SavedServices;
  readonly fileTags: Tags;
  readonly drainFile: DrainFile;
  /** `undefined` if only a damaged drain file had them. `saved` knows the drains too. */
  readonly keptTags: Tags | undefined;
  /** Of files that a start does not read. */
  readonly warnings: readonly string[];
  readonly damaged: readonly DamagedFile[];
}

/** Whether this setting names a file that keeps something. People give the null device for none. */
export async function isPersistentPath(path: string): Promise<boolean> {
  if (path === "") return false;
  return refuseSpecialFile(path).then(
    () => true,
    () => false,
  );
}

/**
 * Changes nothing.
 *
 * @param fileTags - those of the tags file, if there is one.
 * @throws the text for the operator if a file is there and may not be read.
 */
export async function readStateFiles(config: ServicesConfig, fileTags: Tags): Promise<StateFiles> {
  const { snapshotPath, tagsFile } = config;
  const damaged: DamagedFile[] = [];
  const read = async <Content>(
    path: string,
    parse: (text: string) => Content,
    missing: Content,
  ): Promise<Content | undefined> => {
    try {
      await refuseSpecialFile(path);
      return parse(decodeText(readFileSync(path)).text);
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      // If the folder is wrong, the snapshot or tags file itself says so.
      if (code === "ENOENT" || code === "ENOTDIR" || code === "ENAMETOOLONG") return missing;
      if (![RangeError, JsonError, TagsFileError].some((kind) => error instanceof kind)) {
        throw new Error(`Failed to read ${path}: ${errnoText(error)}`, { cause: error });
      }
      damaged.push({ path, fault: (error as Error).message });
      return undefined;
    }
  };
  const hasSnapshot = await isPersistentPath(snapshotPath);
  const beside = hasSnapshot
    ? snapshotPath
    : (await isPersistentPath(tagsFile))
      ? tagsFile
      : undefined;
  const instancesPath = beside && `${beside}.instances`;
  const saved =
    (instancesPath && (await read(instancesPath, readSaved, NOTHING_SAVED))) || NOTHING_SAVED;
  const drainPath = hasSnapshot ? `${snapshotPath}.drain` : undefined;
  const readable =
    drainPath === undefined ? NO_DRAIN_FILE : await read(drainPath, parseDrainFile, NO_DRAIN_FILE);
  const drainFile = readable ?? NO_DRAIN_FILE;
  const warnings = hasSnapshot && tagsFile !== "" ? unreadWarnings(config) : [];
  const found = { instancesPath, drainPath, saved, fileTags, drainFile, damaged, warnings };
  if (tagsFile !== "") {
    const keptTags = withSavedDrains(fileTags, tagsFile, drainFile);
    return { ...found, keeps: "tags", tagsPath: tagsFile, keptTags };
  }
  const keeps = hasSnapshot ? "drains" : "nothing";
  return { ...found, keeps, tagsPath: undefined, keptTags: readable?.drains };
}

/** The file from before the agent had a snapshot may be of any age, so only its operator can judge it. */
function unreadWarnings({ snapshotPath, tagsFile }: ServicesConfig): readonly string[] {
  const [old, used] = [`${tagsFile}.instances`, `${snapshotPath}.instances`];
  if (!existsSync(old)) return [];
  const advice = `To restore its instances and their drains, rename it to ${used} while the agent is stopped. Otherwise delete it`;
  return [`${old} is ignored because the agent has a snapshot. ${advice}`];
}

/** The start of an agent with this configuration and these files. */
export function startOf(
  { tags, services }: ServicesConfig,
  { saved, keptTags }: StateFiles,
): MemberStart {
  return { kind: "start", tags, services, saved, keptTags };
}
