/**
 * The two forms of an entry. They have the same keys, but what stands in Consul's form means what it
 * means in Consul, so a missing key has another value.
 *
 * Source: https://developer.hashicorp.com/consul/docs/reference/service/health-check
 */
import { rawValue, isObject } from "./field-reader.ts";

/** Whose defaults an entry has. */
export type EntryForm = "own" | "consul";

/** The defaults and bounds of a check. */
export interface FormDefaults {
  readonly timeoutMs: number;
  readonly scriptTimeoutMs: number;
  /** How many results in a row change the state. */
  readonly resultCount: number;
  readonly followsRedirects: boolean;
  /** A shorter `deregister_critical_service_after` is raised to this. */
  readonly shortestRemovalMs: number;
}

/** Both sets of defaults. */
export const FORM_DEFAULTS: Readonly<Record<EntryForm, FormDefaults>> = {
  own: {
    timeoutMs: 1_000,
    scriptTimeoutMs: 1_000,
    resultCount: 2,
    followsRedirects: false,
    shortestRemovalMs: 0,
  },
  consul: {
    timeoutMs: 10_000,
    scriptTimeoutMs: 30_000,
    resultCount: 1,
    followsRedirects: true,
    shortestRemovalMs: 60_000,
  },
};

const CONSUL_CHECK_KEYS = [
  "name",
  "notes",
  "success_before_passing",
  "failures_before_critical",
  "disable_redirects",
];

/** Consul's port and `.hcl` files put each of their entries under the key `service`. */
export function formOf(entry: unknown): EntryForm {
  const has = (object: unknown, key: string): boolean => rawValue(object, key) !== undefined;
  const checks = [rawValue(entry, "check"), rawValue(entry, "checks")].flat();
  const isConsuls =
    valueUnder("service", entry) !== undefined ||
    has(entry, "weights") ||
    checks.some((check) => CONSUL_CHECK_KEYS.some((key) => has(check, key)));
  return isConsuls ? "consul" : "own";
}

/** The value of an entry that has only this key. */
export function valueUnder(key: "service" | "check", entry: unknown): unknown {
  return isObject(entry) && Object.keys(entry).join() === key ? entry[key] : undefined;
}
