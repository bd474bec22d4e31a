/** Whether the value is an object other than an array or `null`. */
export function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Whether `await` would unwrap the value. It may be a promise of another realm or library. */
export function isPromise(value: unknown): value is PromiseLike<unknown> {
  // `in` keeps a proxy that invents or forbids properties from being asked for `then`.
  return isRecord(value) && "then" in value && typeof value["then"] === "function";
}

/** Whether the value is an array of strings, without holes. */
export function isStringArray(value: unknown): value is readonly string[] {
  // Unlike `every`, `findIndex` visits holes.
  return Array.isArray(value) && value.findIndex((item) => typeof item !== "string") === -1;
}
