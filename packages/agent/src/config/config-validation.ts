/**
 * Finds invalid values in a configuration, as far as that is possible without the operating system.
 *
 * Source: agent specification §2 (order and messages).
 */
import { Base64Error, decodeBase64 } from "@x/serf/internal";
import type { AgentConfig, CompleteAgentConfig } from "./agent-config.ts";
import { settings } from "./config-keys.ts";
import { detectionErrors } from "./detection-timing.ts";
import { PACKET_BYTES } from "./settings/network.ts";
import type { ValueOrigins } from "./value-origin.ts";
import { interfaceAdvice } from "./interface-advice.ts";
import { AddressError, parsePort, splitHostOptionalPort } from "../formats/host-port.ts";
import { InvalidHandlerError, parseHandlerSpec } from "../handler/handler-spec.ts";
import { isLogLevel, logLevels } from "../log/log-level.ts";
import { facilityNumber } from "../log/syslog.ts";

/** Source: RFC 2181 §8. */
const MAX_DNS_TTL = 2 ** 31 - 1;

const DURATIONS = [
  "reconnectIntervalMs",
  "reconnectTimeoutMs",
  "tombstoneTimeoutMs",
  "handlerTimeoutMs",
] as const;
const SIZE_LIMITS = ["querySizeLimit", "queryResponseSizeLimit"] as const;
const MAX_SIZE_LIMIT = 1_048_576;

/** @returns `undefined` for a valid level. */
export function logLevelError(level: string): string | undefined {
  if (isLogLevel(level.toUpperCase())) return undefined;
  return `Invalid log level: ${level.toUpperCase()}. Valid log levels are: [${logLevels.join(" ")}]`;
}

/** Returns every error, each with the flag or file that set the invalid value. */
export function findConfigErrors(
  config: CompleteAgentConfig,
  origins: ValueOrigins,
): readonly string[] {
  const faults: string[] = [];
  const add = (field: keyof AgentConfig, fault: string | undefined, item?: string): void => {
    if (fault !== undefined) faults.push(`${fault}${origins.of(field, item)}`);
  };
  const checkChoice = (field: "logFormat" | "profile", fault: string, noun: string): void => {
    const { choices = [] } = settings[field];
    if (choices.includes(config[field])) return;
    add(field, `${fault} ${noun}: ${config[field]}. Valid ${noun}s are: [${choices.join(" ")}]`);
  };
  for (const spec of config.eventHandlers) {
    add(
      "eventHandlers",
      parserError(() => parseHandlerSpec(spec), InvalidHandlerError),
      spec,
    );
  }
  if (config.mdnsInterface !== "") {
    if (config.discover === "") {
      add("mdnsInterface", "mDNS interface specified without enabling mDNS discovery");
    }
    if (config.mdnsDisableIpv4 && config.mdnsDisableIpv6) {
      faults.push("Invalid mDNS configuration: both IPv4 and IPv6 are disabled");
    }
  }
  add("logLevel", logLevelError(config.logLevel));
  checkChoice("logFormat", "Invalid", "log format");
  const facility = config.syslogFacility.toUpperCase();
  if (config.enableSyslog && facilityNumber(facility) === undefined) {
    add("syslogFacility", `Syslog setup failed: invalid syslog facility: ${facility}`);
  }
  for (const field of ["bind", "advertise"] as const) {
    const parse = (): unknown =>
      config[field] && parsePort(splitHostOptionalPort(config[field]).port);
    const fault = parserError(parse, AddressError);
    if (fault !== undefined)
      add(field, `Invalid ${field} address: ${fault}${interfaceAdvice(config[field])}`);
  }
  const keyFault = parserError(() => decodeBase64(config.encryptKey), Base64Error);
  if (keyFault !== undefined) {
    add("encryptKey", `Invalid encryption key: ${keyFault}. 'serf keygen' generates a valid key`);
  }
  checkChoice("profile", "Unknown", "profile");
  if (settings.profile.choices?.includes(config.profile) === true) {
    for (const [field, error] of detectionErrors(config)) add(field, error);
  }
  for (const field of DURATIONS) {
    if (config[field] < 0) add(field, "Invalid duration: it must not be negative");
  }
  for (const field of SIZE_LIMITS) {
    const limit = config[field];
    if (limit >= 1 && limit <= MAX_SIZE_LIMIT) continue;
    add(field, `Invalid size limit: ${limit}. It must be 1 to ${MAX_SIZE_LIMIT} bytes`);
  }
  if (config.userEventSizeLimit < 0) {
    add("userEventSizeLimit", `Invalid size limit: ${config.userEventSizeLimit}`);
  }
  const { packetSizeBytes } = config;
  if (packetSizeBytes < PACKET_BYTES.min || packetSizeBytes > PACKET_BYTES.max) {
    add(
      "packetSizeBytes",
      `Invalid packet size: ${packetSizeBytes}. It must be ${PACKET_BYTES.min} to ${PACKET_BYTES.max} bytes`,
    );
  }
  const { dnsTtlSeconds: ttl } = config;
  if (!Number.isInteger(ttl) || ttl < 0 || ttl > MAX_DNS_TTL) {
    add("dnsTtlSeconds", `Invalid TTL: ${ttl}s. It must be whole seconds, 0 to ${MAX_DNS_TTL}`);
  }
  return faults;
}

/** @returns the message of the error that the parser throws for an invalid string. */
function parserError(
  parse: () => unknown,
  expected: typeof AddressError | typeof Base64Error | typeof InvalidHandlerError,
): string | undefined {
  try {
    parse();
    return undefined;
  } catch (error) {
    if (!(error instanceof expected)) throw error;
    return error.message;
  }
}
