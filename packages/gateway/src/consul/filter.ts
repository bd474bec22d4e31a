/**
 * Evaluates Consul's `?filter` expressions.
 *
 * Field names are validated against a schema instead of the data, so a misspelt field is rejected
 * even if there are no items to filter.
 */
import { Re2Error, RequestFilters } from "@x/serf/node/internal";
import { type Expression, type FieldTest, parseFilter, rejectFilter } from "./filter-parser.ts";

/** The schema of a scalar, array or object. The field name `*` matches any key. */
export type Shape =
  | "text"
  | "number"
  | "flag"
  | readonly [Shape]
  | { readonly [field: string]: Shape };

/**
 * A predicate that checks whether a response item matches a `?filter` expression.
 *
 * @throws {HttpProblem} 400 if the filter's regular expressions exceed their CPU budget.
 */
export type ItemFilter = (item: unknown) => boolean;

/** Matches everything. Callers can compare against this filter to skip building the items. */
export const everyItem: ItemFilter = () => true;

const FLAGS: Readonly<Record<string, boolean>> = { true: true, false: false };

/**
 * Compiles a filter to a predicate. Do not `await` between calls to the predicate. Its regular
 * expressions have a CPU time budget, and any work that ran in between would be charged to it.
 *
 * @param text - the filter expression. An empty string matches all items.
 * @throws {HttpProblem} 400 if the expression is invalid.
 */
export function itemFilter(text: string, shape: Shape): ItemFilter {
  if (text === "") return everyItem;
  const filter = withRegexErrors(() => compiled(parseFilter(text), shape, new RequestFilters()));
  return (item) => withRegexErrors(() => filter(item));
}

function withRegexErrors<Result>(work: () => Result): Result {
  try {
    return work();
  } catch (error) {
    if (!(error instanceof Re2Error)) throw error;
    return rejectFilter(`invalid regular expression (RE2 syntax): ${error.message}`);
  }
}

function compiled(expression: Expression, shape: Shape, patterns: RequestFilters): ItemFilter {
  if (expression.kind === "test")
    return fieldFilter(expression, { path: expression.path, shape }, patterns);
  if (expression.kind === "not") {
    const inner = compiled(expression.part, shape, patterns);
    return (item) => !inner(item);
  }
  const parts = expression.parts.map((part) => compiled(part, shape, patterns));
  if (expression.kind === "and") return (item) => parts.every((part) => part(item));
  return (item) => parts.some((part) => part(item));
}

function fieldFilter(
  test: FieldTest,
  { path, shape }: { readonly path: readonly string[]; readonly shape: Shape },
  patterns: RequestFilters,
): ItemFilter {
  const [name, ...rest] = path;
  if (name === undefined) {
    const passes = valueFilter(test, shape, patterns);
    return (value) =>
      (value === undefined ? test.operator === "empty" : passes(value)) !== test.isNegated;
  }
  if (isList(shape)) {
    const inner = fieldFilter(test, { path, shape: shape[0] }, patterns);
    return (list) => Array.isArray(list) && list.some(inner);
  }
  const fields = typeof shape === "string" ? {} : shape;
  const known = fields[Object.hasOwn(fields, name) ? name : "*"];
  if (known === undefined) {
    const names = Object.keys(fields).join(", ") || "none";
    return rejectFilter(
      `unknown field ${quoted(test)}. Valid fields in place of ${JSON.stringify(name)}: ${names}`,
    );
  }
  const inner = fieldFilter(test, { path: rest, shape: known }, patterns);
  // A string field that the item omits is treated as `""`, so `Kind == ""` matches. A key that is
  // missing from a map stays undefined, so `Meta.x == ""` does not match.
  const absent = known === "text" && !("*" in fields) ? "" : undefined;
  return (object) => {
    if (object === undefined) return inner(undefined);
    return inner(Object.hasOwn(Object(object), name) ? Reflect.get(Object(object), name) : absent);
  };
}

function valueFilter(test: FieldTest, shape: Shape, patterns: RequestFilters): ItemFilter {
  const { operator, value } = test;
  const isMap = typeof shape === "object" && "*" in shape;
  if (operator === "empty" && (shape === "text" || isMap || isList(shape))) {
    return (found) => (typeof found === "string" ? found : Object.keys(Object(found))).length === 0;
  }
  if (operator === "contains" && isMap) return (found) => Object.hasOwn(Object(found), value);
  if (operator === "contains" && (shape === "text" || (isList(shape) && shape[0] === "text"))) {
    return (found) => (found as string | readonly string[]).includes(value);
  }
  if (operator === "matches" && shape === "text") {
    const matches = patterns.compile(value);
    return (found) => matches(found as string);
  }
  const wanted = operator === "equals" ? scalarValue(value, shape) : undefined;
  if (wanted !== undefined) return (found) => found === wanted;
  const kind = typeof shape === "string" ? `a ${shape}` : isList(shape) ? "an array" : "an object";
  return rejectFilter(`${quoted(test)} is ${kind}, which does not support this operator or value`);
}

function scalarValue(value: string, shape: Shape): unknown {
  if (shape === "number") return /^-?\d+$/.test(value) ? Number(value) : undefined;
  if (shape === "flag") return Object.hasOwn(FLAGS, value) ? FLAGS[value] : undefined;
  return shape === "text" ? value : undefined;
}

function isList(shape: Shape): shape is readonly [Shape] {
  return Array.isArray(shape);
}

function quoted({ path }: FieldTest): string {
  return JSON.stringify(path.join("."));
}
