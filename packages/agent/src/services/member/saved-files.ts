/**
 * Finds and reads the files in which an agent keeps its services across a restart.
 *
 * - `SNAPSHOT.instances`, or else `TAGSFILE.instances`, has what `SavedServices` describes.
 * - `SNAPSHOT.drain` has the drains of an agent without a tags file, in the format of a tags file.
 *
 * Each exists only while it has something to keep.
 */
import { readFileSync } from "node:fs";
import type { Tags } from "@x/serf";
import { errnoText, JsonError, refuseSpecialFile } from "@x/serf/node/internal";
import {
  isDrainTag,
  type MemberSettings,
  type MemberStart,
  NOTHING_SAVED,
  readSaved,
  type SavedServices,
  tagsWhere,
} from "@x/services/internal";
import { decodeText } from "@x/swim/internal";
import type { CompleteAgentConfig } from "../../config/agent-config.ts";
import { parseTags, TagsFileError } from "../../state/tags-file.ts";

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
export interface SavedFiles {
  readonly keeps: NonNullable<MemberSettings["keeps"]>;
  /** `undefined` if the agent has no place for the file. */
  readonly instancesPath: string | undefined;
  /** The tags file or the drain file. */
  readonly tagsPath: string | undefined;
  readonly saved: SavedServices;
  /** `undefined` for a damaged drain file. The other file knows the drains too. */
  readonly keptTags: Tags | undefined;
  readonly damaged: readonly DamagedFile[];
}

/** Whether this setting names a file that keeps something. People give the null device for none. */
export async function keepsState(path: string): Promise<boolean> {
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
export async function readSavedFiles(config: ServicesConfig, fileTags: Tags): Promise<SavedFiles> {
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
  const hasSnapshot = await keepsState(snapshotPath);
  const beside = hasSnapshot ? snapshotPath : (await keepsState(tagsFile)) ? tagsFile : undefined;
  const instancesPath = beside && `${beside}.instances`;
  const saved =
    (instancesPath && (await read(instancesPath, readSaved, NOTHING_SAVED))) || NOTHING_SAVED;
  const found = { instancesPath, saved, damaged };
  if (tagsFile !== "") return { ...found, keeps: "tags", tagsPath: tagsFile, keptTags: fileTags };
  if (!hasSnapshot) return { ...found, keeps: "nothing", tagsPath: undefined, keptTags: {} };
  const tagsPath = `${snapshotPath}.drain`;
  const keptTags = await read(tagsPath, (text) => tagsWhere(parseTags(text), isDrainTag), {});
  return { ...found, keeps: "drains", tagsPath, keptTags };
}

/** The start of an agent with this configuration and these files. */
export function startOf(
  { tags, services }: ServicesConfig,
  { saved, keptTags }: SavedFiles,
): MemberStart {
  return { kind: "start", tags, services, saved, keptTags };
}
