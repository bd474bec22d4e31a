/** Finds settings that a program has given where they have no effect. */
import { warnOfExposure, warnOfMisplacing } from "@x/swim/options/internal";
import type { AgentConfig } from "../config/agent-config.ts";
import { fieldKeys } from "../config/config-keys.ts";

const FIELDS = new Set<string>(fieldKeys.map(({ field }) => field));

/** The field of each setting, by the names that it has in files and in `startSerf`. */
const ALIASES = new Map<string, keyof AgentConfig>([
  ...fieldKeys.filter(({ key }) => !FIELDS.has(key)).map(({ key, field }) => [key, field] as const),
  ["name", "nodeName"],
  ["join", "startJoin"],
  ["keyring", "keyringFile"],
  ["keyringPath", "keyringFile"],
]);

/** Where each name belongs that a program may give beside `config`. */
const PLACES = new Map(
  [...[...FIELDS].map((field) => [field, field] as const), ...ALIASES].map(([name, field]) => [
    name,
    `config.${field}`,
  ]),
);

PLACES.set("logger", "log");

const KEY_PLACES = ["config.encryptKey", "config.keyringFile"];

/**
 * Warns of each setting that stands beside `config`, or in there under another name, and of an empty key.
 *
 * @throws {TypeError} if the only key is a misplaced one.
 */
export function checkMisplacedSettings(
  call: string,
  options: { readonly config?: Partial<AgentConfig> },
): void {
  const { config = {}, ...beside } = options;
  const key = config.encryptKey || config.keyringFile || undefined;
  const misnamed = Object.entries(config).filter(([name]) => !FIELDS.has(name));
  for (const [name, value] of [...Object.entries(beside), ...misnamed]) {
    const place = PLACES.get(name) ?? "";
    if (key !== undefined || !value || !KEY_PLACES.includes(place)) continue;
    throw new TypeError(
      `${call} ignores ${name} in this position, so this member would run unencrypted: use ${place}`,
    );
  }
  warnOfMisplacing(call, beside, PLACES);
  // A complete configuration has both fields. A program that names only this one has meant a key.
  const meansKey =
    key !== undefined || ("encryptKey" in config && config.keyringFile === undefined);
  const protections = {
    ...(meansKey && { encryptKey: key }),
    bind: config.bind || config.interfaceName || undefined,
  };
  const unplaced = Object.entries(beside).filter(([name]) => !PLACES.has(name));
  const others = Object.entries(config).filter(([name]) => name !== "encryptKey");
  const all = { ...Object.fromEntries([...unplaced, ...others]), ...protections };
  warnOfExposure(`the config of ${call}`, all, (name) => FIELDS.has(name));
  warnOfMisplacing(
    `the config of ${call}`,
    config,
    new Map([...ALIASES, ["log", "log next to config"]]),
  );
}
