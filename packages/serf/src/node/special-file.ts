/**
 * Recognises devices, pipes and sockets. A rename would replace one by a regular file, and for root
 * even `/dev/null`.
 */
import type { Stats } from "node:fs";
import { stat } from "node:fs/promises";
import { devNull } from "node:os";

/** If the path cannot be examined, the operation that follows says why. */
function statIfPossible(path: string): Promise<Stats | undefined> {
  return stat(path).catch(() => undefined);
}

/** Whether `path` is the null device, under any name. People give it to switch a file off. */
export async function isNullDevice(path: string): Promise<boolean> {
  const found = await statIfPossible(path);
  return (
    found?.isCharacterDevice() === true && found.rdev === (await statIfPossible(devNull))?.rdev
  );
}

/** @throws {Error} with `path`, like the system's errors, if it is a device, a pipe or a socket. */
export async function refuseSpecialFile(path: string): Promise<void> {
  const found = await statIfPossible(path);
  if (found === undefined || found.isFile() || found.isDirectory()) return;
  let kind = "device";
  if (found.isFIFO()) kind = "pipe";
  if (found.isSocket()) kind = "socket";
  throw Object.assign(new Error(`is a ${kind}, not a regular file`), { path });
}
