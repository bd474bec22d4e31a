/**
 * Keeps the drains of an agent that has a snapshot but no tags file. The file is beside the snapshot,
 * has the format of a tags file, and exists only during a drain.
 */
import { rm } from "node:fs/promises";
import type { Tags } from "@x/serf";
import { isDrainTag } from "@x/serf/services";
import { readTagsFile, writeTagsFile } from "./tags-file.ts";

/** The path of the file. */
export function drainFilePath(snapshotPath: string): string {
  return `${snapshotPath}.drain`;
}

/** @throws {Error} as `readTagsFile`. */
export async function readDrainFile(path: string): Promise<Tags> {
  const tags = (await readTagsFile(path))?.tags ?? {};
  return Object.fromEntries(Object.entries(tags).filter(([tag]) => isDrainTag(tag)));
}

/** @throws {Error} if the file could not be written or removed. */
export async function writeDrainFile(path: string, drains: Tags): Promise<void> {
  if (Object.keys(drains).length > 0) await writeTagsFile(path, drains);
  else await rm(path, { force: true });
}
