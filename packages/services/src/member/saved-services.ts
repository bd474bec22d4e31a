/**
 * The file that keeps what tags cannot: registered instances, the times and accounts of drains, the
 * drains of single instances, and the last reports to `ttl` checks. It may hold secrets of checks.
 *
 * The first agents with this file do not start if `registered` has an entry that they refuse. Such
 * entries stand in `more_registered`, each with its position. Those agents skip lists that are new.
 */
import { lacksHost } from "../definitions/check-definition.ts";
import { rawValue, isObject, isStringArray } from "../definitions/field-reader.ts";
import { type EntryForm, FORM_DEFAULTS, valueUnder } from "../definitions/entry-form-defaults.ts";
import { isCheckState } from "../instance/service-tags.ts";
import type { TtlReport } from "./check-status.ts";
import type { Drain } from "./service-calls-api.ts";

const VERSION = 1;

/** The last report to a check. */
export interface SavedReport extends TtlReport {
  readonly check: string;
  /** Of the instance; empty for a check of the member. The first files do not have it. */
  readonly id?: string | undefined;
}

/** A check that stands by itself. */
export interface SavedCheck {
  readonly entry: unknown;
  readonly form: EntryForm;
}

/** An item of `more_registered`. */
interface PositionedEntry {
  readonly position: number;
  readonly entry: unknown;
}

/** The content of the file. */
export interface SavedServices {
  /** What was understood of each entry. A start reads them again. */
  readonly registered: readonly unknown[];
  readonly checks: readonly SavedCheck[];
  /** See `MemberState`. */
  readonly heirs: readonly string[];
  readonly drains: readonly Drain[];
  readonly reports: readonly SavedReport[];
}

/** What a missing file holds. */
export const NOTHING_SAVED: SavedServices = {
  registered: [],
  checks: [],
  heirs: [],
  drains: [],
  reports: [],
};

/** A file that means the same as none. */
export const NOTHING_SAVED_TEXT: string = `{"version": ${VERSION}, "registered": [], "drains": [], "reports": []}\n`;

type FieldValidators<Item> = { readonly [Key in keyof Item]-?: (value: unknown) => boolean };

const isString = (value: unknown): boolean => typeof value === "string";
const isOptionalString = (value: unknown): boolean => value === undefined || isString(value);
const isOptionalTime = (value: unknown): boolean => value === undefined || Number.isFinite(value);

const DRAIN: FieldValidators<Drain> = {
  service: isOptionalString,
  id: isOptionalString,
  reason: isString,
  account: isOptionalString,
  untilMs: isOptionalTime,
  sinceMs: isOptionalTime,
};
const CHECK: FieldValidators<SavedCheck> = {
  entry: isObject,
  form: (value) => typeof value === "string" && Object.hasOwn(FORM_DEFAULTS, value),
};
const PLACED: FieldValidators<PositionedEntry> = { position: Number.isInteger, entry: isObject };
const REPORT: FieldValidators<SavedReport> = {
  state: isCheckState,
  output: isString,
  timeMs: Number.isFinite,
  check: isString,
  id: isOptionalString,
};

/**
 * Serialises the state to persist, or returns `undefined` if there is nothing to persist and the
 * file should not exist.
 */
export function savedText(saved: SavedServices): string | undefined {
  const { checks, heirs, drains, reports } = saved;
  if (Object.values(saved).every((list: readonly unknown[]) => list.length === 0)) return undefined;
  const more = saved.registered
    .map((entry, position) => ({ position, entry }))
    .filter(({ entry }) => !isLegacyCompatible(entry));
  const added = Object.entries({ more_registered: more, checks, heirs });
  const content = {
    version: VERSION,
    registered: saved.registered.filter(isLegacyCompatible),
    drains,
    reports,
    ...Object.fromEntries(added.filter(([, list]) => list.length > 0)),
  };
  return `${JSON.stringify(content, undefined, 2)}\n`;
}

/**
 * Parses the output of `savedText` for use in the `start` change.
 *
 * @throws {RangeError} that says what is wrong, for any text that is no such file.
 */
export function readSaved(text: string): SavedServices {
  const { version, registered, drains, reports, ...added } = parsed(text);
  const { more_registered: more = [], checks = [], heirs = [] } = added;
  if (version !== VERSION) throw new RangeError(`it is not a version ${VERSION} file`);
  if (!Array.isArray(registered)) throw new RangeError("its 'registered' array is invalid");
  if (!isStringArray(heirs)) throw new RangeError("its 'heirs' array is invalid");
  for (const { position, entry } of items("more_registered", more, PLACED)) {
    registered.splice(position, 0, entry);
  }
  return {
    registered,
    checks: items("checks", checks, CHECK),
    heirs,
    drains: items("drains", drains, DRAIN),
    reports: items("reports", reports, REPORT),
  };
}

function isLegacyCompatible(entry: unknown): boolean {
  const service = valueUnder("service", entry) ?? entry;
  const name = rawValue(service, "name");
  return (
    !(typeof name === "string" && name.includes(".")) &&
    rawValue(service, "tagged_addresses") === undefined &&
    [rawValue(service, "checks")].flat().every(isLegacyCheck)
  );
}

function isLegacyCheck(check: unknown): boolean {
  return rawValue(check, "grpc") === undefined && !lacksHost(String(rawValue(check, "http")));
}

function parsed(text: string): Readonly<Record<string, unknown>> {
  if (/^[\s\0]*$/.test(text)) throw new RangeError("it is empty");
  try {
    const value: unknown = JSON.parse(text);
    return isObject(value) ? value : {};
  } catch (error) {
    // The parser's message quotes the text, which may hold secrets.
    throw new RangeError("it is not valid JSON", { cause: error });
  }
}

/** Copies with the known fields alone. */
function items<Item>(name: string, list: unknown, tests: FieldValidators<Item>): readonly Item[] {
  const damaged = (): never => {
    throw new RangeError(`its '${name}' array is invalid`);
  };
  const fields = Object.entries<(value: unknown) => boolean>(tests);
  return (Array.isArray(list) ? list : damaged()).map((item: unknown) => {
    if (!isObject(item) || !fields.every(([key, test]) => test(item[key]))) return damaged();
    return Object.fromEntries(fields.map(([key]) => [key, item[key]])) as Item;
  });
}
