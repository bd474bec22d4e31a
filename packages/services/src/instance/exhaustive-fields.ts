/** A compile-time check that every output format handles every field of an instance. */
import type { InstanceFields } from "./instance.ts";

/** Converts a union type to an intersection type. */
type UnionToIntersection<Union> = (Union extends unknown ? (each: Union) => void : never) extends (
  all: infer All,
) => void
  ? All
  : never;

/**
 * Merges `parts` into a single object. `parts` must have an entry for every instance field, holding
 * the output properties for that field, so forgetting to handle a new field is a type error. Pass
 * `{}` to omit a field deliberately.
 */
export function exhaustiveFields<Parts extends Readonly<Record<keyof InstanceFields, object>>>(
  parts: Parts,
): UnionToIntersection<Parts[keyof Parts]> {
  return Object.assign({}, ...Object.values(parts)) as UnionToIntersection<Parts[keyof Parts]>;
}
