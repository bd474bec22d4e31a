/** Detects Node's permission model, which disables `fsync` whatever access it grants. */
import { fsyncSync } from "node:fs";
import { errorCode } from "../error-inspection.ts";
import { isNullDevice } from "./special-file.ts";

/** No process has this descriptor, so a permitted `fsync` fails with `EBADF` and touches no file. */
const UNUSED_DESCRIPTOR = 2 ** 31 - 1;

/**
 * Checks that this process can sync a state file to disk, without creating the file.
 *
 * @param option - the option or setting that names the file, for the error message.
 * @param alternative - how to run without the file.
 * @throws an error with the code `ERR_ACCESS_DENIED` under `node --permission`.
 */
export async function checkDurableWrites(
  option: string,
  path: string,
  alternative: string = `remove ${option}`,
): Promise<void> {
  if (!("permission" in process)) return;
  try {
    fsyncSync(UNUSED_DESCRIPTOR);
  } catch (cause) {
    const code = errorCode(cause);
    if (code !== "ERR_ACCESS_DENIED" || (await isNullDevice(path))) return;
    const message = `${option} ${JSON.stringify(path)} cannot be written durably, because Node's permission model disables fsync: run without --permission, or ${alternative}`;
    throw Object.assign(new Error(message, { cause }), { code });
  }
}
