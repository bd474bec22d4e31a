/**
 * The schema for declaring an agent setting. The other files in this directory declare the
 * settings.
 *
 * File and flag parsing, merging, reload, `serf config`, help, completion and the manual are all
 * derived from these declarations, so they stay consistent.
 *
 * Source: agent specification §1, §2.
 */

/** How a value is written. */
export type SettingKind =
  | "text"
  /** A boolean. Passing its flag inverts the default. */
  | "boolean"
  /** A whole number. */
  | "count"
  /** Milliseconds, written as in `1m30s`. */
  | "duration"
  /** Seconds, written as a duration or as a number. */
  | "seconds"
  /** An array of strings. */
  | "list"
  /** An array of strings or objects, validated by the component that uses them. */
  | "items"
  /** A map of strings. */
  | "tags";

/** One setting. */
export interface Setting<Value = unknown> {
  /** Its name in files. Keys of the object `mdns` are written as `mdns.<key>`. */
  readonly key: string;
  readonly kind: SettingKind;
  /** The default. */
  readonly defaultValue: Value;
  /** A Markdown description. The help text shows it as plain text, with setting names as flags. */
  readonly help: string;
  /** The flag as shown in help, such as `-bind=<addr>`. Omit it for a file-only setting. */
  readonly flag?: `-${string}`;
  /** Overrides `help` for the flag. */
  readonly flagHelp?: string;
  /** The values that help and completion offer. `config-validation.ts` rejects invalid values. */
  readonly choices?: readonly string[];
  /** Describes the default if printing `defaultValue` would be misleading. */
  readonly shownDefault?: string;
  /** Whether a reload applies the setting. Otherwise a reload warns that a restart is needed. */
  readonly isReloaded?: true;
  /** The value is never shown. */
  readonly isSecret?: true;
  /**
   * Identifies values that are treated as unset. Omit this for new settings, so that 0, `false` and
   * `""` override earlier values. HashiCorp Serf and our earlier releases ignore those three
   * values, so their settings use {@link legacySetting} to keep existing files working.
   */
  readonly ignores?: (value: unknown) => boolean;
}

/** One entry for each field of `Config`. */
export type Settings<Config> = {
  readonly [Field in keyof Config]-?: Setting<Exclude<Config[Field], undefined>>;
};

/** The value that an agent gets for each kind. */
interface Values {
  text: string;
  boolean: boolean;
  count: number;
  duration: number;
  seconds: number;
  list: readonly string[];
  items: readonly never[];
  tags: Readonly<Record<string, string>>;
}

type Details = Omit<Setting, "key" | "kind" | "defaultValue">;

/** Makes an entry. The compiler checks that its kind and its default fit the field. */
export function setting<Kind extends SettingKind>(
  key: string,
  kind: Kind,
  defaultValue: Values[Kind],
  details: Details,
): Setting<Values[Kind]> {
  return { key, kind, defaultValue, ...details };
}

/**
 * Makes an entry that ignores 0, `false` and `""`. Not for new settings: see {@link
 * Setting.ignores}.
 */
export const legacySetting: typeof setting = (key, kind, defaultValue, details) =>
  setting(key, kind, defaultValue, { ignores: (value) => !value, ...details });

/** Whether a value from a file or flag counts as set. */
export function isSet({ ignores }: Setting, value: unknown): boolean {
  return value !== undefined && ignores?.(value) !== true;
}

/** The name of a setting's flag, without its dash. */
export function flagName({ flag }: Setting): string | undefined {
  return flag?.slice(1).split("=")[0];
}
