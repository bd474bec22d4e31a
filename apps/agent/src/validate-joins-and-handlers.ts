/**
 * Finds entries of lists that can never work. An agent starts with most of them, and only logs a
 * failure when it uses one.
 */
import { existsSync } from "node:fs";
import type { ExaminedConfig } from "@x/agent/internal";
import { parseJoinAddress } from "@x/swim/core/internal";
import { checkRetryJoin, isMalformedIpv4, malformedIpv4Advice } from "@x/swim/internal";

/** An entry of `retry_join` that is read for addresses. `file:7946` is a host called `file`. */
const SOURCE = /^(?:file|exec):(?!\d*$)/;
/** The first word of a handler's script, if it is a path that the shell takes as it is. */
const SCRIPT_PATH = /^(?:[^=]*=|(?!.*=))\s*([\w.@+-]*\/[\w./@+-]+)(?:\s|$)/s;

type JoinField = "startJoin" | "retryJoin";

/** @returns a fault for each entry of these lists that is no address. */
export function joinAddressErrors(
  { config, origin }: ExaminedConfig,
  fields: readonly JoinField[],
): readonly string[] {
  return fields.flatMap((field) =>
    config[field].flatMap((entry) => {
      const advice = SOURCE.test(entry) ? sourceAdvice(field) : addressAdvice(entry);
      if (advice === undefined) return [];
      return [`Invalid join address ${JSON.stringify(entry)}: ${advice}${origin(field, entry)}`];
    }),
  );
}

function sourceAdvice(field: JoinField): string | undefined {
  return field === "retryJoin" ? undefined : "only retry_join supports file: and exec: entries";
}

function addressAdvice(entry: string): string | undefined {
  try {
    checkRetryJoin({ retryJoin: [entry] });
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    return "each entry must be one HOST, HOST:PORT or [IPV6]:PORT";
  }
  // Any default but 0 will do: only a port that the entry names is judged.
  const { host, port } = parseJoinAddress(entry, 1);
  if (port === 0) return "the port must not be 0";
  return isMalformedIpv4(host) ? malformedIpv4Advice : undefined;
}

/** @returns a warning for each handler whose script is a path that this machine does not have. */
export function handlerWarnings({ config, origin }: ExaminedConfig): readonly string[] {
  return config.eventHandlers.flatMap((spec) => {
    const path = SCRIPT_PATH.exec(spec)?.[1];
    if (path === undefined || existsSync(path)) return [];
    const place = origin("eventHandlers", spec);
    return [`Warning: the event handler script '${path}' does not exist on this machine${place}`];
  });
}
