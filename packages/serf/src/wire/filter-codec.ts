/**
 * The filters of a query, which select the members that answer. Each is one type byte and one
 * msgpack value.
 *
 * Read next: `../queries/query-filter.ts`, which applies them.
 *
 * Source: Serf specification §3.6.
 */
import { WireError } from "@x/swim/wire";
import { list, MsgpackReader, MsgpackWriter, record, text } from "@x/swim/wire/internal";
import type { Tags } from "../member.ts";

/** Which members should answer a query. */
export type QueryFilter =
  /** Members whose name is in the list. */
  | { readonly kind: "node"; readonly names: readonly string[] }
  /** Members whose value of `tag` contains a match of the RE2 `expression`. */
  | { readonly kind: "tag"; readonly tag: string; readonly expression: string };

/** The filters of a caller. Absent and empty both mean: no filter of this kind. */
export interface QueryFilterOptions {
  readonly nodes?: readonly string[] | undefined;
  /** Tag → RE2 expression. */
  readonly tags?: Tags | undefined;
}

/** The name list needs no count limit, because the filter's size in bytes already bounds it. */
const names = list(text, Infinity, "names");
const tagFilter = record<Extract<QueryFilter, { kind: "tag" }>>({
  kind: "tag",
  tag: ["Tag", text],
  expression: ["Expr", text],
});

const writer = new MsgpackWriter();

/** Encodes one filter. */
export function encodeFilter(filter: QueryFilter): Uint8Array {
  writer.reset();
  writer.writeByte(filter.kind === "node" ? 0 : 1);
  if (filter.kind === "node") names.write(writer, filter.names);
  else tagFilter.write(writer, filter);
  return writer.finish();
}

/**
 * Encodes the name filter, then the tag filters, as HashiCorp Serf does. Returns `undefined` if
 * there are none.
 */
export function encodeFilters(options: QueryFilterOptions): readonly Uint8Array[] | undefined {
  const filters: Uint8Array[] = [];
  if (options.nodes !== undefined && options.nodes.length > 0) {
    filters.push(encodeFilter({ kind: "node", names: options.nodes }));
  }
  for (const [tag, expression] of Object.entries(options.tags ?? {})) {
    filters.push(encodeFilter({ kind: "tag", tag, expression }));
  }
  return filters.length > 0 ? filters : undefined;
}

/**
 * Decodes one filter.
 *
 * Deviation: an empty filter crashes HashiCorp Serf. Source: Serf specification §20 item 19.
 *
 * @throws {WireError} `empty`, `unknown-type`, or an error of the msgpack reader.
 */
export function decodeFilter(bytes: Uint8Array): QueryFilter {
  const [type] = bytes;
  if (type === undefined) throw new WireError("empty", "the filter is missing its type byte");
  const reader = new MsgpackReader(bytes, 1);
  if (type === 0) return { kind: "node", names: names.read(reader) };
  if (type === 1) return tagFilter.read(reader);
  throw new WireError("unknown-type", `filter type ${type} is unknown`);
}
