/**
 * Remembers where each configuration value was set, for errors and warnings about it.
 *
 * Deviation: HashiCorp Serf's errors do not say which flag or file set a value.
 */
import type { AgentConfig } from "../agent-config.ts";
import type { ConfigFiles } from "./config-file.ts";
import { fieldKeys, settings } from "../config-keys.ts";
import type { PartialAgentConfig } from "./config-merge.ts";
import { flagName, isSet } from "../settings/setting.ts";

/** Looks up which flag or configuration file set a value. */
export class ValueOrigins {
  readonly #flags: PartialAgentConfig;
  readonly #files: ConfigFiles["configs"];

  constructor(flags: PartialAgentConfig, files: ConfigFiles["configs"]) {
    this.#flags = flags;
    this.#files = files;
  }

  /**
   * Returns a suffix for error messages that says where a value was set, such as `(flag -profile)`
   * or `(key 'profile' in 'a.json')`, with a leading space. The suffix is empty for a default
   * value.
   *
   * @param item - for an array setting, the entry to look up.
   */
  of(field: keyof AgentConfig, item?: unknown): string {
    const setting = settings[field];
    const setsField = (config: PartialAgentConfig): boolean => {
      const value = config[field];
      if (Array.isArray(value)) return item === undefined ? value.length > 0 : value.includes(item);
      if (typeof value === "object") return Object.keys(value).length > 0;
      return isSet(setting, value);
    };
    return this.#lastOf(field, setsField, item);
  }

  /**
   * Returns warnings about settings whose value is 0 or `""`. Legacy settings treat such a
   * value as unset, which can surprise the user. A warning is returned in two cases:
   *
   * - The value was meant to override an earlier value, which stays in effect.
   * - The value is 0, and a non-zero default applies instead.
   */
  ignoredValues(merged: PartialAgentConfig): readonly string[] {
    const sources = [...this.#files.map(({ config }) => config), this.#flags];
    return fieldKeys.flatMap((setting) => {
      const { field } = setting;
      const setsField = (config: PartialAgentConfig): boolean => config[field] !== undefined;
      const value = sources.findLast(setsField)?.[field];
      if (value === undefined || isSet(setting, value) || value === merged[field]) return [];
      const earlier = this.of(field);
      if (earlier === "" && typeof value !== "number") return [];
      const kept = earlier === "" ? "the default" : `the earlier value${earlier}`;
      return `Warning: ${JSON.stringify(value)}${this.#lastOf(field, setsField)} is treated as unset, so ${kept} applies`;
    });
  }

  #lastOf(
    field: keyof AgentConfig,
    setsField: (config: PartialAgentConfig) => boolean,
    item?: unknown,
  ): string {
    const setting = settings[field];
    const flag = flagName(setting);
    if (flag !== undefined && setsField(this.#flags)) return ` (flag -${flag})`;
    const file = this.#files.findLast(({ config }) => setsField(config))?.file;
    // Name the key that the user wrote. An entry of the `services` setting may have come from the
    // Consul-style key `service` or `check`. Such an entry has the form `{ service: … }` or
    // `{ check: … }`, which reveals the original key.
    const [wrapperKey, other] =
      field === "services" && typeof item === "object" ? Object.keys(item ?? {}) : [];
    const written =
      other === undefined && (wrapperKey === "service" || wrapperKey === "check")
        ? wrapperKey
        : setting.key;
    return file === undefined ? "" : ` (key '${written}' in '${file}')`;
  }
}
