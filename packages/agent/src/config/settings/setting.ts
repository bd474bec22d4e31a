/**
 * What one entry says about a setting of the agent. The other files of this folder have the entries.
 *
 * The readers of files and flags, merging, the reload, `serf config`, the usage text, completion and
 * the pages of the manual all follow from these entries, so they cannot disagree.
 *
 * Source: agent specification §1, §2.
 */

/** How a value is written. */
export type SettingKind =
  | "text"
  /** Its flag means the opposite of the default. */
  | "boolean"
  /** A whole number. */
  | "count"
  /** Milliseconds, written as in `1m30s`. */
  | "duration"
  /** The same in seconds, also written as a number. */
  | "seconds"
  /** Texts. */
  | "list"
  /** Texts or objects. The part of the agent that uses them checks them. */
  | "items"
  /** Texts by name. */
  | "tags";

/** One setting. */
export interface Setting<Value = unknown> {
  /** Its name in files. Keys of the object `mdns` are written as `mdns.<key>`. */
  readonly key: string;
  readonly kind: SettingKind;
  /** The default. */
  readonly usual: Value;
  /** What it does, in Markdown. The usage text shows it as text, with flags in place of `keys`. */
  readonly help: string;
  /** As the usage text shows it: `-syslog`, `-bind=<addr>`. Absent = only files can set it. */
  readonly flag?: `-${string}`;
  /** Only for a flag that `help` does not describe. */
  readonly flagHelp?: string;
  /** The values that help and completion offer. `config-validation.ts` refuses invalid values. */
  readonly choices?: readonly string[];
  /** The default in words, if `usual` does not tell it. */
  readonly shownDefault?: string;
  /** A reload applies it. For all others, a reload says that the change needs a restart. */
  readonly isReloaded?: true;
  /** The value is never shown. */
  readonly isSecret?: true;
  /**
   * Values that count as not set. A new setting has none: only absence means "not set", and 0,
   * `false` and `""` replace an earlier value like any other. But HashiCorp's program ignores these
   * three, and so have our released versions. Their files must keep their meaning, so the keys that
   * they knew are an {@link legacySetting}.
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

type Details = Omit<Setting, "key" | "kind" | "usual">;

/** Makes an entry. The compiler checks that its kind and its default fit the field. */
export function setting<Kind extends SettingKind>(
  key: string,
  kind: Kind,
  usual: Values[Kind],
  details: Details,
): Setting<Values[Kind]> {
  return { key, kind, usual, ...details };
}

/** Makes an entry that ignores 0, `false` and `""`. Not for new settings: see {@link Setting.ignores}. */
export const legacySetting: typeof setting = (key, kind, usual, details) =>
  setting(key, kind, usual, { ignores: (value) => !value, ...details });

/** Whether a file or flag that gives this value sets anything. */
export function isSet({ ignores }: Setting, value: unknown): boolean {
  return value !== undefined && ignores?.(value) !== true;
}

/** The name of a setting's flag, without its dash. */
export function flagName({ flag }: Setting): string | undefined {
  return flag?.slice(1).split("=")[0];
}
