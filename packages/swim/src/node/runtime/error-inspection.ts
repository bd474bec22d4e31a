/**
 * Reads what was thrown, by its shape. `instanceof Error` is false for an error of another realm, and under
 * Jest all errors of Node itself are of another realm.
 */

/** Whether this is an error, of any realm. */
export function isError(thrown: unknown): thrown is Error {
  return thrown instanceof Error || Object.prototype.toString.call(thrown) === "[object Error]";
}

/** The message of an error, or else the value as text. */
export function messageOf(thrown: unknown): string {
  return isError(thrown) ? thrown.message : String(thrown);
}

/** @returns the system's code of an error, such as `ECONNREFUSED`, or an empty string. */
export function errorCode(thrown: unknown): string {
  return isError(thrown) && "code" in thrown && typeof thrown.code === "string" ? thrown.code : "";
}
