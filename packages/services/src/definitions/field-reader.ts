/** Reads the values of one object of a definition, and collects all their faults. */
import { didYouMean, DurationError, parseDuration } from "@x/swim/words/internal";
import { isWellFormed } from "../instance/strings.ts";

/** The keys of one kind of object. */
export interface KnownKeys {
  readonly own: readonly string[];
  /** Other spellings that Consul takes, with the key that each stands for. */
  readonly aliases?: Readonly<Record<string, string>>;
  /** Keys of Consul for things that we cannot do. */
  readonly refused?: readonly string[];
}

/** Consul's programs write this for a duration that they do not use. */
const ZERO_DURATION = /^\s*0+(?:ns|ms|s|m|h)?\s*$/;

/** The shortest duration of any key. */
const MIN_DURATION_MS = 10;
/** More than any object can have, with all of Consul's keys. */
const KEY_LIMIT = 64;
/** No value of Consul's is nested more deeply. */
const DEPTH_LIMIT = 6;
/** A longer value is cut in a fault. */
const QUOTED_LENGTH = 60;

/** Each method gives `undefined` for a value that is absent, or has a fault. */
export class FieldReader {
  /** Copies of the values that were read, by their own keys. They mean the same as the object. */
  readonly understood: Record<string, unknown> = {};
  readonly #values = new Map<string, unknown>();
  readonly #errors: string[];

  /**
   * As in Consul, capitals and underscores make no difference to a key, and `null` or an empty text
   * means absent.
   *
   * @param what - names the object in faults.
   * @param faults - gets one text for each fault.
   */
  constructor(what: string, object: object, keys: KnownKeys, faults: string[]) {
    this.#errors = faults;
    const { own, aliases = {}, refused = [] } = keys;
    const pairs = Object.entries(object);
    if (pairs.length > KEY_LIMIT) this.addError(`${what} has more than ${KEY_LIMIT} keys`);
    for (const [given, value] of pairs.slice(0, KEY_LIMIT)) {
      const spelling = given.slice(0, QUOTED_LENGTH);
      if (isAbsent(value)) continue;
      const isMeant = (key: string): boolean => normaliseKey(key) === normaliseKey(spelling);
      const key = own.find(isMeant) ?? aliases[Object.keys(aliases).find(isMeant) ?? ""];
      const quoted = JSON.stringify(spelling);
      if (key !== undefined) {
        if (this.has(key) && this.value(key) !== value) {
          this.addError(`${what} has '${key}' twice, once as ${quoted}`);
        }
        this.#values.set(key, value);
      } else if (refused.some(isMeant)) {
        // Without namespaces and partitions, Consul has one of each with this name.
        if (isUnset(value) || (value === "default" && ["namespace", "partition"].some(isMeant)))
          continue;
        this.addError(`${what} uses the Consul key ${quoted}, which Serf does not support`);
      } else {
        const advice = didYouMean(spelling.toLowerCase(), own);
        if (advice === "" && isUnset(value)) continue;
        this.addError(
          `${what} has an unknown key ${quoted}.${advice || ` Valid keys are ${own.join(", ")}.`}`,
        );
      }
    }
  }

  has(key: string): boolean {
    return this.#values.has(key);
  }

  /** The value as it is. The caller checks it, and gives a copy to `keep`. */
  value(key: string): unknown {
    return this.#values.get(key);
  }

  /** Adds a value to `understood`. */
  keep<Value>(key: string, value: Value): Value {
    if (value !== undefined) this.understood[key] = value;
    return value;
  }

  /** Refuses texts that other members and the next start would read as other ones. */
  areWellFormed(key: string, texts: readonly string[]): boolean {
    if (texts.every(isWellFormed)) return true;
    return this.addError(`'${key}' contains invalid Unicode: encode it as UTF-8`) ?? false;
  }

  addError(text: string): undefined {
    this.#errors.push(text);
    return undefined;
  }

  /** A fault that quotes the value. Not for values that may hold a secret. */
  addInvalidValue(key: string, expected: string): undefined {
    const shown = shownValue(this.value(key));
    const cut = shown.length > QUOTED_LENGTH ? `${shown.slice(0, QUOTED_LENGTH)}…` : shown;
    return this.addError(`'${key}' must be ${expected}, got ${cut}`);
  }

  text(key: string): string | undefined {
    const value = this.value(key);
    if (value === undefined) return undefined;
    if (typeof value !== "string")
      return this.addError(`'${key}' must be a string, got ${typeName(value)}`);
    return this.areWellFormed(key, [value]) ? this.keep(key, value) : undefined;
  }

  texts(key: string): readonly string[] | undefined {
    const value = this.value(key);
    if (value === undefined) return undefined;
    if (!isStringArray(value)) {
      const got = Array.isArray(value)
        ? `an array that contains ${typeName(value.find((item) => typeof item !== "string"))}`
        : typeName(value);
      return this.addError(`'${key}' must be an array of strings, got ${got}`);
    }
    return this.areWellFormed(key, value) ? this.keep(key, [...value]) : undefined;
  }

  /** The values of an object within this one. */
  inner(key: string, keys: KnownKeys): FieldReader | undefined {
    const value = this.value(key);
    if (value === undefined) return undefined;
    if (!isObject(value))
      return this.addInvalidValue(key, `an object with the keys ${keys.own.join(", ")}`);
    const inner = new FieldReader(`'${key}'`, value, keys, this.#errors);
    this.keep(key, inner.understood);
    return inner;
  }

  /** The values of an object in a value of this one. The caller keeps what it reads of them. */
  readerFor(what: string, value: unknown, keys: KnownKeys): FieldReader | undefined {
    if (isObject(value)) return new FieldReader(what, value, keys, this.#errors);
    return this.addError(`${what} must be an object with the keys ${keys.own.join(", ")}`);
  }

  flag(key: string): boolean | undefined {
    const value = this.value(key);
    if (value === undefined || typeof value === "boolean") return this.keep(key, value);
    return this.addInvalidValue(key, "true or false");
  }

  integer(key: string, least: number, largest: number): number | undefined {
    const value = this.value(key);
    if (value === undefined) return undefined;
    if (typeof value === "number" && Number.isInteger(value)) {
      if (value >= least && value <= largest) return this.keep(key, value);
    }
    return this.addInvalidValue(key, `an integer from ${Math.max(1, least)} to ${largest}`);
  }

  /** In milliseconds. As in Consul, 0 means absent, and a number counts nanoseconds. */
  duration(key: string, longestHours: number): number | undefined {
    const value = this.value(key);
    if (value === undefined) return undefined;
    try {
      const text =
        typeof value === "number" ? `${value}ns` : typeof value === "string" ? value : "";
      const { ms } = parseDuration(text.trim());
      if (ZERO_DURATION.test(text)) return undefined;
      if (ms >= MIN_DURATION_MS && ms <= longestHours * 3_600_000) {
        this.keep(key, value);
        return ms;
      }
    } catch (error) {
      if (!(error instanceof DurationError)) throw error;
    }
    return this.addInvalidValue(
      key,
      `a duration from "${MIN_DURATION_MS}ms" to "${longestHours}h"`,
    );
  }
}

/** Whether this is what JSON calls an object. */
export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

export function isStringArray(value: unknown): value is readonly string[] {
  return Array.isArray(value) && Array.from(value).every((item) => typeof item === "string");
}

/** The value of a key in any spelling, as `EntryFields` would find it. It is not checked. */
export function rawValue(object: unknown, key: string): unknown {
  const pairs = isObject(object) ? Object.entries(object).slice(0, KEY_LIMIT) : [];
  return pairs.find(
    ([given, value]) => !isAbsent(value) && normaliseKey(given) === normaliseKey(key),
  )?.[1];
}

/**
 * Whether a value asks for nothing, as `{"Native": false}`. Programs that write Consul's definitions
 * also write the keys that they do not use.
 */
export function isUnset(value: unknown, depth = 0): boolean {
  if (typeof value === "string") return value === "" || ZERO_DURATION.test(value);
  if (typeof value !== "object" || value === null) return !value;
  // Even an empty one asks for a proxy.
  if (depth >= DEPTH_LIMIT || rawValue(value, "sidecar_service") !== undefined) return false;
  return Object.values(value).every((each) => isUnset(each, depth + 1));
}

/** Describes a value by its type alone, for errors about values that may contain a secret. */
export function typeName(value: unknown): string {
  if (value === null || value === undefined) return String(value);
  if (Array.isArray(value)) return "an array";
  return isObject(value) ? "an object" : `a ${typeof value}`;
}

/** A list or an object is not quoted, since it may be nested without end. */
function shownValue(value: unknown): string {
  if (typeof value === "string") return JSON.stringify(value);
  return Array.isArray(value) || isObject(value) ? typeName(value) : String(value ?? "nothing");
}

function isAbsent(value: unknown): boolean {
  return value === null || value === undefined || value === "";
}

function normaliseKey(key: string): string {
  return key.toLowerCase().replaceAll("_", "");
}
