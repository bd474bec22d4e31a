/** A compile-time check that every output format handles every field of an instance. */
import type { InstanceFields } from "./instance.ts";

/** Converts a union type to an intersection type. */
type UnionToIntersection<Union> = (Union extends unknown ? (each: Union) => void : never) extends (
  all: infer All,
) => void
  ? All
  : never;

/**
 * Builds an output object from an instance's fields, and makes it a type error to forget a field.
 *
 * `parts` maps every field name to the output properties for that field, as in
 * `id: { ID: instance.id }`. Use `{}` to omit a field deliberately. The result merges all these
 * properties.
 */
export function exhaustiveFields<Parts extends Readonly<Record<keyof InstanceFields, object>>>(
  parts: Parts,
): UnionToIntersection<Parts[keyof Parts]> {
  return Object.assign({}, ...Object.values(parts)) as UnionToIntersection<Parts[keyof Parts]>;
}
