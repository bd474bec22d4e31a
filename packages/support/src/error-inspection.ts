/**
 * Inspects thrown values without relying on `instanceof Error`, which is false for errors from
 * another realm. Under Jest, all errors created by Node itself come from another realm.
 */

/** Whether the value is an `Error` from any realm. */
export function isError(thrown: unknown): thrown is Error {
  return thrown instanceof Error || Object.prototype.toString.call(thrown) === "[object Error]";
}

/** Returns an error's message, or converts any other value to a string. */
export function messageOf(thrown: unknown): string {
  return isError(thrown) ? thrown.message : String(thrown);
}

/** Returns the system error code, such as `ECONNREFUSED`, or an empty string if there is none. */
export function errorCode(thrown: unknown): string {
  return isError(thrown) && "code" in thrown && typeof thrown.code === "string" ? thrown.code : "";
}
