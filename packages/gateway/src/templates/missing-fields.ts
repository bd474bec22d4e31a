/**
 * Notices when a template reads a field that does not exist, such as `status` of an instance. Liquid
 * writes nothing for it. Only a rendering shows what a name stands for, after `assign` and filters.
 */

/** Liquid answers these for every value. */
const BUILT_IN = /^(?:size|first|last|-?\d+)$/;
/** Members can choose a field, as in `m[m.tags.field]`. */
const FIELD_LIMIT = 16;

/** A field that a template has read in vain. */
export interface MissingField {
  /** Such as `a member`. */
  readonly owner: string;
  readonly field: string;
  /** The fields that it has; none for a list. */
  readonly known: readonly string[];
}

/** Collects them for one template. */
export class MissingFields {
  readonly #found = new Map<string, MissingField>();

  /** Each once, in the order in which they were first read. */
  get found(): readonly MissingField[] {
    return [...this.#found.values()];
  }

  /** @returns what the template gets in place of the value. */
  watch<Value extends object>(owner: string, value: Value): Value {
    const note = (field: string | symbol): void => {
      if (typeof field !== "string" || field in value || BUILT_IN.test(field)) return;
      if (this.#found.size >= FIELD_LIMIT) return;
      const known = Array.isArray(value) ? [] : Object.keys(value);
      this.#found.set(`${owner} ${field}`, { owner, field, known });
    };
    // Before Liquid reads a field, it asks in one of these two ways whether there is one.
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
