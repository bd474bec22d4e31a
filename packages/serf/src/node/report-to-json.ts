/** Makes reports safe to log with `JSON.stringify`, which would throw on a `bigint` Lamport time. */

/**
 * The method is non-enumerable, so that reports can still be spread, cloned and compared as plain
 * data. An application can replace it with its own.
 */
const TO_JSON: PropertyDescriptor = {
  configurable: true,
  writable: true,
  value(this: object): object {
    const shown = (value: unknown): unknown => (typeof value === "bigint" ? String(value) : value);
    return Object.fromEntries(Object.entries(this).map(([name, value]) => [name, shown(value)]));
  },
};

/** Returns the report, after adding a `toJSON` method if any of its fields is a `bigint`. */
export function withToJson<Report extends object>(report: Report): Report {
  for (const name in report) {
    if (typeof report[name] === "bigint") return Object.defineProperty(report, "toJSON", TO_JSON);
  }
  return report;
}
