/** Finds out whether an agent could write one of its files, without writing it. */
import type { Stats } from "node:fs";
import { access, stat, statfs } from "node:fs/promises";
import { dirname } from "node:path";

/** Why a file cannot be written. */
export interface WriteAccessError {
  readonly kind: "no-folder" | "no-file" | "denied" | "read-only" | "full";
  /** The file's path, or its directory if the file does not exist yet. */
  readonly place: string;
  /** A lower-case reason, suitable for appending to an error message. */
  readonly text: string;
}

/**
 * Describes another process whose write access is being checked. It may have different permissions
 * from this process, and a different view of the file system.
 */
export interface WriterProcess {
  /**
   * Converts a path as the other process sees it to a path at which this process finds the same
   * file.
   */
  readonly locate: (path: string) => string;
  readonly mayWrite: (stats: Stats) => boolean;
}

/** `W_OK` of access(2). */
const WRITE_ACCESS = 2;

/**
 * Checks whether a file can be written or created, without modifying it.
 *
 * @param writer - the process that will write the file. Defaults to this process.
 * @returns the reason why the file cannot be written, or `undefined` if it can.
 * @throws the system error if the check itself fails.
 */
export async function writeAccessError(
  path: string,
  writer?: WriterProcess,
): Promise<WriteAccessError | undefined> {
  const locate = writer?.locate ?? ((ownPath: string): string => ownPath);
  let place = path;
  try {
    let stats = await statIfExists(locate(path));
    if (stats !== undefined && (stats.isDirectory() || stats.isFIFO())) {
      return { kind: "no-file", place, text: "it is not a file" };
    }
    if (stats === undefined) {
      place = dirname(path);
      stats = await statIfExists(locate(place));
      if (stats?.isDirectory() !== true) {
        return { kind: "no-folder", place, text: `directory ${place} does not exist` };
      }
    }
    await access(locate(place), WRITE_ACCESS);
    if (writer?.mayWrite(stats) === false) return denied(place);
    const { bavail, blocks } = await statfs(locate(place));
    // A file system without a fixed size, such as ramfs, reports 0 total blocks but is not full.
    if (bavail > 0 || blocks === 0) return undefined;
    return { kind: "full", place, text: "no space left on device" };
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "EROFS") return { kind: "read-only", place, text: "read-only file system" };
    // A permission error shows only that this process cannot write the file. If `writer` describes
    // another process, that process may still have permission. In that case, rethrow the error
    // instead of reporting `denied`.
    if ((code === "EACCES" || code === "EPERM") && writer === undefined) return denied(place);
    throw error;
  }
}

function denied(place: string): WriteAccessError {
  return { kind: "denied", place, text: "permission denied" };
}

async function statIfExists(path: string): Promise<Stats | undefined> {
  try {
    return await stat(path);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "ENOENT" || code === "ENOTDIR") return undefined;
    throw error;
  }
}
