/**
 * The schema for declaring an agent setting. The other files in this directory declare the
 * settings.
 *
 * File and flag parsing, merging, reload, `serf config`, help, completion and the manual are all
 * derived from these declarations, so they stay consistent.
 *
 * Source: agent specification §1, §2.
 */

/** The type of a setting's value, which determines how it is parsed from files and flags. */
export type SettingKind =
  | "text"
  /** A boolean. Its command-line flag sets it to the opposite of its default. */
  | "boolean"
  /** A whole number. */
  | "count"
  /** A duration such as `1m30s`, stored in milliseconds. */
  | "duration"
  /** A duration such as `30s` or a number of seconds, stored in seconds. */
  | "seconds"
  /** An array of strings. */
  | "list"
  /** An array of strings or objects, validated by the component that uses them. */
  | "items"
  /** A map of strings. */
  | "tags";

/** The declaration of one setting: its names, type, default and documentation. */
export interface Setting<Value = unknown> {
  /**
   * The setting's name in configuration files. A key nested in the `mdns` object is written as
   * `mdns.<key>`.
   */
  readonly key: string;
  readonly kind: SettingKind;
  /** The value that applies if no file or flag sets the setting. */
  readonly defaultValue: Value;
  /**
   * A description in Markdown. The command-line help shows it as plain text, with each setting name
   * replaced by its flag.
   */
  readonly help: string;
  /** The flag as shown in help, such as `-bind=<addr>`. Omit it for a file-only setting. */
  readonly flag?: `-${string}`;
  /** The description to show in the command-line help, if it should differ from `help`. */
  readonly flagHelp?: string;
  /**
   * The values to list in the help text and in shell completion. Listing them here does not enforce
   * them: validation is in `config-validation.ts`.
   */
  readonly choices?: readonly string[];
  /** Describes the default if printing `defaultValue` would be misleading. */
  readonly shownDefault?: string;
  /** Whether a reload applies the setting. Otherwise a reload warns that a restart is needed. */
  readonly isReloaded?: true;
  /** Whether the value is a secret, which is redacted in output and error messages. */
  readonly isSecret?: true;
  /**
   * Returns true if a value should be treated as unset. Such a value overrides neither the default
   * nor a value from an earlier file.
   *
   * {@link legacySetting} uses this to ignore 0 and `""`. HashiCorp Serf ignores these
   * values, and existing configuration files rely on that. Omit it for new settings.
   */
  readonly ignores?: (value: unknown) => boolean;
}

/** A table with one setting declaration for each field of `Config`. */
export type Settings<Config> = {
  readonly [Field in keyof Config]: Setting<Config[Field]>;
};

/** The TypeScript type of the parsed value, for each kind of setting. */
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

/**
 * Declares a setting. The compiler checks that its kind and default match the type of the
 * configuration field.
 */
export function setting<Kind extends SettingKind>(
  key: string,
  kind: Kind,
  defaultValue: Values[Kind],
  details: Details,
): Setting<Values[Kind]> {
  return { key, kind, defaultValue, ...details };
}

/**
 * Declares a setting that treats 0 and `""` as unset, as HashiCorp Serf does. Use
 * {@link setting} for new settings, so that those values can override earlier ones.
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
