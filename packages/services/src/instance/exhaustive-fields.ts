/** A compile-time check that every output format handles every field of an instance. */
import type { InstanceFields } from "./instance.ts";

/** Converts a union type to an intersection type. */
type UnionToIntersection<Union> = (Union extends unknown ? (each: Union) => void : never) extends (
  all: infer All,
) => void
  ? All
  : never;

/**
 * Merges one object per instance field into a single output object. Every field is required, so
 * forgetting a new field is a type error. Pass `{}` to omit a field deliberately.
 */
export function exhaustiveFields<Parts extends Readonly<Record<keyof InstanceFields, object>>>(
  parts: Parts,
): UnionToIntersection<Parts[keyof Parts]> {
  return Object.assign({}, ...Object.values(parts)) as UnionToIntersection<Parts[keyof Parts]>;
}
