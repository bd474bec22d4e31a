/** Carries a file's owner, group and permissions over to the file that replaces it. */
// `promises` loads on first use. Importing `node:fs/promises` would slow the start of every command.
import { promises, type Stats } from "node:fs";
import type { FileHandle } from "node:fs/promises";
import { errorCode } from "../error-inspection.ts";

/** What Linux shows for a user or group that is not mapped. Source: user_namespaces(7). */
const OVERFLOW_ID = 65_534;
/** The ID map of the initial user namespace, which maps every ID to itself. */
const IDENTITY_MAP = /^\s*0\s+0\s+4294967295\s*$/;

/**
 * Gives `file` the owner, group and permissions in `existing`.
 *
 * @throws `EPERM` if the current user may not change the owner or group, or if they are unknown.
 */
export async function copyOwnerAndMode(existing: Stats, file: FileHandle): Promise<void> {
  // Equal IDs prove nothing here, because every unmapped ID appears as the overflow ID.
  if ((await mayBeUnmapped(existing.uid)) || (await mayBeUnmapped(existing.gid)))
    throw unmappedError();
  const { uid, gid } = await file.stat();
  if (uid !== existing.uid || gid !== existing.gid) {
    await file.chown(existing.uid, existing.gid).catch((error: unknown) => {
      // An unmapped ID is noticed only here if /proc is hidden, or if the overflow ID was changed.
      throw errorCode(error) === "EINVAL" ? unmappedError() : error;
    });
  }
  await file.chmod(existing.mode & 0o777);
}

/** Whether a user or group ID may stand for any ID that is not mapped into this user namespace. */
export async function mayBeUnmapped(id: number): Promise<boolean> {
  if (id !== OVERFLOW_ID) return false;
  // Other systems have no such file, and no user namespaces.
  const map = await promises.readFile("/proc/self/uid_map", "latin1").catch(() => undefined);
  return map !== undefined && !IDENTITY_MAP.test(map);
}

function unmappedError(): Error {
  const message = "the file's owner or group is not mapped into this user namespace";
  return Object.assign(new Error(message), { code: "EPERM" });
}
