/** Whether the value is an object other than an array or `null`. */
export function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Whether the value is an array of strings, without holes. */
export function isStringArray(value: unknown): value is readonly string[] {
  // Unlike `every`, `findIndex` visits holes.
  return Array.isArray(value) && value.findIndex((item) => typeof item !== "string") === -1;
}
