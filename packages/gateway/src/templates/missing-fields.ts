/**
 * Detects reads of unknown fields, which Liquid silently renders as empty. Detection happens at
 * render time, because `assign` and filters hide a variable's type from static analysis.
 */

/** Fields that Liquid provides on every value. */
const BUILT_IN = /^(?:size|first|last|-?\d+)$/;
/**
 * The maximum number of missing fields recorded per template. A limit is needed because members can
 * control field names, as in `m[m.tags.field]`.
 */
const FIELD_LIMIT = 16;

/** A nonexistent field that a template tried to read. */
export interface MissingField {
  /** A description of the object that was accessed, such as `a member`. */
  readonly owner: string;
  readonly field: string;
  /** The object's actual fields. Empty for an array. */
  readonly known: readonly string[];
}

/** Collects the missing fields of one template. */
export class MissingFields {
  readonly #found = new Map<string, MissingField>();

  /** The distinct missing fields, in order of first access. */
  get found(): readonly MissingField[] {
    return [...this.#found.values()];
  }

  /** Wraps a value in a proxy that records reads of missing fields. */
  watch<Value extends object>(owner: string, value: Value): Value {
    const note = (field: string | symbol): void => {
      if (typeof field !== "string" || field in value || BUILT_IN.test(field)) return;
      if (this.#found.size >= FIELD_LIMIT) return;
      const known = Array.isArray(value) ? [] : Object.keys(value);
      this.#found.set(`${owner} ${field}`, { owner, field, known });
    };
    // No `get` trap is needed. Liquid checks whether a field exists before reading it, and that
    // check triggers one of these two traps.
    return new Proxy(value, {
      has(target, field) {
        note(field);
        return Reflect.has(target, field);
      },
      getOwnPropertyDescriptor(target, field) {
        note(field);
        return Reflect.getOwnPropertyDescriptor(target, field);
      },
    });
  }
}
