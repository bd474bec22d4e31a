/** Lets the compiler ask every output what it shows of each field of an instance. */
import type { InstanceFields } from "./instance.ts";

/** One type with the keys of all types in a union. */
type Joined<Union> = (Union extends unknown ? (each: Union) => void : never) extends (
  all: infer All,
) => void
  ? All
  : never;

/**
 * Joins what an output shows for each field. `{}` leaves a field out on purpose, so a new field
 * cannot be forgotten.
 */
export function exhaustiveFields<Parts extends Readonly<Record<keyof InstanceFields, object>>>(
  parts: Parts,
): Joined<Parts[keyof Parts]> {
  return Object.assign({}, ...Object.values(parts)) as Joined<Parts[keyof Parts]>;
}
