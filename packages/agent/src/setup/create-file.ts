/** Creates files and directories durably, and never replaces one. */
import {
  closeSync,
  fchmodSync,
  fchownSync,
  fsyncSync,
  linkSync,
  mkdirSync,
  openSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { dirname } from "node:path";
import { hasCode, syncDirectory, temporaryPath } from "@x/support/node";
import { explainErrors } from "./machine-files.ts";

/** Who may use a new file. */
export interface FileAccess {
  readonly mode: number;
  /** Default: this process's user and group. */
  readonly owner?: { readonly uid: number; readonly gid: number };
}

/**
 * Creates a file atomically, with its final content, owner and mode.
 *
 * @returns `false` if the path already exists, even as a link.
 */
export async function createFile(path: string, text: string, access: FileAccess): Promise<boolean> {
  const isCreated = explainErrors("create", path, () => linkNewFile(path, text, access));
  await syncDirectory(dirname(path));
  return isCreated;
}

/** Creates a directory that only its owner can use, and any missing parents, unless it exists. */
export async function createPrivateDirectory(path: string): Promise<void> {
  const options = { recursive: true, mode: 0o700 } as const;
  const topmost = explainErrors("create", path, () => mkdirSync(path, options));
  if (topmost === undefined) return;
  for (let each = path; each.length >= topmost.length; each = dirname(each))
    await syncDirectory(dirname(each));
}

function linkNewFile(path: string, text: string, { mode, owner }: FileAccess): boolean {
  const temporary = temporaryPath(path);
  const file = openSync(temporary, "wx", 0o600);
  try {
    if (owner !== undefined) fchownSync(file, owner.uid, owner.gid);
    fchmodSync(file, mode);
    writeFileSync(file, text);
    fsyncSync(file);
    // Unlike a rename, a hard link fails if the name is taken.
    linkSync(temporary, path);
    return true;
  } catch (error) {
    if (hasCode(error, "EEXIST")) return false;
    throw error;
  } finally {
    closeSync(file);
    rmSync(temporary, { force: true });
  }
}
