/** Reads the entries of `services` and `-service`, and reports all their faults at once. */
import { isServiceName, readPort } from "@x/serf/services";
import { didYouMean } from "../../config/did-you-mean.ts";
import { DurationError, parseDuration } from "../../go-text/duration.ts";
import { AddressError, splitHostPort } from "../../go-text/host-port.ts";

/** What one run of a check does. */
export type Probe =
  /** A `url` that starts with `/` is a path at the service's own address. */
  | { readonly kind: "http"; readonly url: string; readonly skipsVerify: boolean }
  /** An empty `host` is the service's own address. */
  | { readonly kind: "tcp"; readonly host: string; readonly port: number }
  | { readonly kind: "script"; readonly script: string };

/** A check with all its values. */
export interface DeclaredCheck {
  readonly probe: Probe;
  readonly intervalMs: number;
  readonly timeoutMs: number;
  readonly rise: number;
  readonly fall: number;
}

/** A valid entry. */
export interface DeclaredService {
  readonly name: string;
  readonly port: number;
  readonly check: DeclaredCheck | undefined;
}

const SERVICE_KEYS = ["name", "port", "check"];
const PROBE_KEYS = ["http", "tcp", "script"];
const CHECK_KEYS = [...PROBE_KEYS, "tls_skip_verify", "interval", "timeout", "rise", "fall"];
const DEFAULT_DURATION = "1s";
const DEFAULT_COUNT = 2;
const SHORTEST_MS = 10;
const LONGEST_MS = 24 * 3_600_000;
const LARGEST_COUNT = 100;

type Fields = ReadonlyMap<string, unknown>;

/** One fault of an entry. */
class EntryError extends Error {}

/** Collects the faults of one entry, so that none hides another. */
class Faults {
  readonly texts: string[] = [];

  /** @returns `undefined` if `read` has found a fault. */
  attempt<Value>(read: () => Value): Value | undefined {
    try {
      return read();
    } catch (error) {
      if (!(error instanceof EntryError)) throw error;
      this.texts.push(error.message);
      return undefined;
    }
  }
}

/** @throws {AggregateError} with one error for each fault. Its message has them all. */
export function readServices(entries: readonly unknown[]): readonly DeclaredService[] {
  const services: DeclaredService[] = [];
  const names = new Set<string>();
  const errors: Error[] = [];
  for (const entry of entries) {
    const faults = new Faults();
    const service = faults.attempt(() =>
      readService(typeof entry === "string" ? entryOfText(entry) : entry, names, faults),
    );
    if (service !== undefined) services.push(service);
    const label = JSON.stringify((entry as { readonly name?: unknown } | null)?.name ?? entry);
    for (const text of faults.texts)
      errors.push(new RangeError(`Invalid service ${label}: ${text}`));
  }
  if (errors.length === 0) return services;
  throw new AggregateError(errors, errors.map(({ message }) => message).join("\n"));
}

function entryOfText(text: string): unknown {
  const [, name, port, path] = /^([^:]*):([^:]*)(?::(\/.*))?$/s.exec(text.trim()) ?? [];
  if (port === undefined) throw new EntryError("write NAME:PORT or NAME:PORT:/PATH");
  const number = readPort(port);
  // An invalid port is one fault, and not a second one of its check.
  if (number === undefined) return { name, port };
  return { name, port: number, check: path === undefined ? { tcp: `:${number}` } : { http: path } };
}

/**
 * The result only counts if `faults` stays empty.
 *
 * @param names - of the entries so far, in lower case. This one is added.
 */
function readService(
  entry: unknown,
  names: Set<string>,
  faults: Faults,
): DeclaredService | undefined {
  const fields = fieldsOf("a service", entry, SERVICE_KEYS, faults);
  const name = faults.attempt(() => takeName(textOf(fields, "name"), names));
  const port = faults.attempt(() => wholeNumberOf("port", fields.get("port"), 65_535));
  const check = fields.has("check") ? readCheck(fields.get("check"), faults) : undefined;
  return name === undefined || port === undefined ? undefined : { name, port, check };
}

function takeName(name: string, names: Set<string>): string {
  if (!isServiceName(name)) {
    throw new EntryError("its name must be a DNS label: 1 to 63 letters, digits and inner hyphens");
  }
  if (names.has(name.toLowerCase())) throw new EntryError("it is declared twice");
  names.add(name.toLowerCase());
  return name;
}

function readCheck(value: unknown, faults: Faults): DeclaredCheck | undefined {
  const check = fieldsOf("'check'", value, CHECK_KEYS, faults);
  const skipsVerify = faults.attempt(() => flagOf(check, "tls_skip_verify")) ?? false;
  const probe = faults.attempt(() => readProbe(check, { skipsVerify }));
  const [intervalMs = 0, timeoutMs = 0] = ["interval", "timeout"].map((key) =>
    faults.attempt(() => durationOf(check, key)),
  );
  const [rise = 0, fall = 0] = ["rise", "fall"].map((key) =>
    faults.attempt(() => wholeNumberOf(key, check.get(key) ?? DEFAULT_COUNT, LARGEST_COUNT)),
  );
  return probe && { probe, intervalMs, timeoutMs, rise, fall };
}

function readProbe(check: Fields, { skipsVerify }: { readonly skipsVerify: boolean }): Probe {
  const [kind, other] = PROBE_KEYS.filter((key) => check.has(key));
  if (kind === undefined || other !== undefined) {
    throw new EntryError("'check' needs exactly one of 'http', 'tcp' and 'script'");
  }
  const text = textOf(check, kind);
  if (kind === "script") return { kind, script: text };
  if (kind === "tcp") return { kind, ...readTcpAddress(text) };
  if (text.startsWith("/") || (/^https?:\/\//i.test(text) && URL.canParse(text))) {
    return { kind: "http", url: text, skipsVerify };
  }
  throw wrong("http", text, "a URL that starts with http:// or https://, or a path");
}

function readTcpAddress(text: string): { readonly host: string; readonly port: number } {
  try {
    const address = splitHostPort(text);
    const port = readPort(address.port);
    if (port !== undefined) return { host: address.host, port };
  } catch (error) {
    if (!(error instanceof AddressError)) throw error;
  }
  throw wrong("tcp", text, "HOST:PORT, with an IPv6 address in brackets");
}

/** As for all keys of a configuration, capitals make no difference, and `null` means absent. */
function fieldsOf(what: string, value: unknown, keys: readonly string[], faults: Faults): Fields {
  if (typeof value !== "object" || value === null || Array.isArray(value)) {
    throw new EntryError(`${what} must be an object with the keys ${keys.join(", ")}`);
  }
  const fields = new Map<string, unknown>();
  for (const [spelling, item] of Object.entries(value)) {
    const key = spelling.toLowerCase();
    if (!keys.includes(key)) {
      const advice = didYouMean(key, keys) || ` Its keys are ${keys.join(", ")}.`;
      faults.texts.push(`${what} has no key ${JSON.stringify(spelling)}.${advice}`);
    } else if (item !== null && item !== undefined) fields.set(key, item);
  }
  return fields;
}

function textOf(fields: Fields, key: string): string {
  const value = fields.get(key);
  if (typeof value === "string" && value.trim() !== "") return value.trim();
  throw wrong(key, value, "a text");
}

function flagOf(fields: Fields, key: string): boolean {
  const value = fields.get(key) ?? false;
  if (typeof value === "boolean") return value;
  throw wrong(key, value, "true or false");
}

function wholeNumberOf(key: string, value: unknown, largest: number): number {
  if (typeof value === "number" && Number.isInteger(value) && value >= 1 && value <= largest) {
    return value;
  }
  throw wrong(key, value, `a number from 1 to ${largest}`);
}

function durationOf(fields: Fields, key: string): number {
  const value = fields.get(key) ?? DEFAULT_DURATION;
  try {
    const ms = typeof value === "string" ? parseDuration(value.trim()).ms : 0;
    if (ms >= SHORTEST_MS && ms <= LONGEST_MS) return ms;
  } catch (error) {
    if (!(error instanceof DurationError)) throw error;
  }
  throw wrong(key, value, 'a duration from "10ms" to "24h"');
}

function wrong(key: string, value: unknown, expected: string): EntryError {
  return new EntryError(`'${key}' is ${JSON.stringify(value) ?? "missing"}: give ${expected}`);
}
