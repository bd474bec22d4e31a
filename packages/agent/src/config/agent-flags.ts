/**
 * The flags of `serf agent`, and how they change the configuration.
 *
 * Source: agent specification §1.
 */
import { configKeys } from "./config-keys.ts";
import type { PartialAgentConfig } from "./config-merge.ts";
import { DurationError, parseDuration } from "../go-text/duration.ts";
import { type FlagSpec, parseFlags, valueFlag } from "./flag-syntax.ts";
import { parseTag, TagError } from "./tag-text.ts";

/** Files and directories share one list, which keeps the order in which they were given. */
const CONFIG_LIST = "config";

/** In the order of the help text. */
export const agentFlags: readonly FlagSpec[] = [
  valueFlag("text", "bind", "addr", "Address to bind to.", { shownDefault: "0.0.0.0:7946" }),
  valueFlag("text", "iface", "name", "Network interface to bind to."),
  valueFlag("text", "advertise", "addr", "Address that other members connect to."),
  valueFlag("list", "config-file", "path", "JSON file to read options from. May be repeated.", {
    sharedList: CONFIG_LIST,
  }),
  valueFlag(
    "list",
    "config-dir",
    "path",
    "Directory whose *.json files are read. May be repeated.",
    {
      sharedList: CONFIG_LIST,
    },
  ),
  valueFlag(
    "text",
    "encrypt",
    "key",
    "Base64 key of 16, 24 or 32 bytes (see keygen); @PATH reads it from a file, - from standard input.",
  ),
  valueFlag("text", "keyring-file", "path", "File to keep the keys in."),
  valueFlag("text", "label", "text", "Only talk to members with the same label."),
  valueFlag(
    "list",
    "event-handler",
    "spec",
    "Script to run on events: [FILTER=]SCRIPT. May be repeated.",
  ),
  valueFlag(
    "list",
    "join",
    "addr",
    "Member to join at start; without a port, that of -bind. May be repeated.",
  ),
  { name: "replay", kind: "boolean", help: "Deliver user events from before the join." },
  valueFlag("text", "log-level", "level", "Lowest level to log.", {
    shownDefault: "INFO",
    choices: ["TRACE", "DEBUG", "INFO", "WARN", "ERR"],
  }),
  valueFlag("text", "log-format", "format", "Log lines for people (text) or machines (json).", {
    shownDefault: "text",
    choices: ["text", "json"],
  }),
  valueFlag("text", "node", "name", "Unique name of this member.", {
    shownDefault: "the host name",
  }),
  valueFlag("integer", "protocol", "n", "Protocol version to speak.", { shownDefault: "5" }),
  valueFlag("text", "role", "role", "Deprecated: use -tag role=ROLE."),
  valueFlag("text", "rpc-addr", "addr", "Address the RPC server listens on.", {
    shownDefault: "127.0.0.1:7373",
  }),
  valueFlag("text", "rpc-auth-file", "path", "File with the token that RPC clients must send."),
  valueFlag("text", "profile", "name", "Timing profile.", {
    shownDefault: "lan",
    choices: ["lan", "wan", "local"],
  }),
  valueFlag(
    "text",
    "snapshot",
    "path",
    "File that stores the known members, to rejoin after a restart.",
  ),
  valueFlag("list", "tag", "tag", "Tag of this member: key=value. May be repeated."),
  valueFlag("text", "tags-file", "path", "File to keep the tags in."),
  valueFlag(
    "list",
    "service",
    "name:port[:/path]",
    "Service to announce, checked by a TCP connection or an HTTP GET of the path. May be repeated.",
  ),
  valueFlag("text", "discover", "name", "Find the members of the cluster with this name by mDNS."),
  valueFlag("text", "mdns-iface", "name", "Interface for mDNS."),
  { name: "mdns-disable-ipv4", kind: "boolean", help: "No mDNS over IPv4." },
  { name: "mdns-disable-ipv6", kind: "boolean", help: "No mDNS over IPv6." },
  { name: "syslog", kind: "boolean", help: "Log to syslog as well." },
  valueFlag(
    "list",
    "retry-join",
    "addr",
    "Member to join, tried until it succeeds. May be repeated.",
  ),
  valueFlag("text", "retry-interval", "duration", "Time between tries.", { shownDefault: "30s" }),
  valueFlag("integer", "retry-max", "n", "Give up after this many more tries; 0 = never.", {
    shownDefault: "0",
  }),
  { name: "rejoin", kind: "boolean", help: "Rejoin from the snapshot even after a leave." },
  { name: "disable-compression", kind: "boolean", help: "Send messages uncompressed." },
  valueFlag(
    "integer",
    "packet-size",
    "bytes",
    "Largest UDP packet, for networks that lose large ones.",
    { shownDefault: "1400" },
  ),
  valueFlag(
    "text",
    "broadcast-timeout",
    "duration",
    "Time limit for announcing a leave or a tag change.",
    {
      shownDefault: "5s",
    },
  ),
  valueFlag(
    "text",
    "http-addr",
    "addr",
    "Serve the dashboard, HTTP API and metrics here. Off by default.",
  ),
  valueFlag(
    "list",
    "http-name",
    "name",
    "Host name by which clients or a proxy reach -http-addr. May be repeated.",
  ),
  valueFlag(
    "text",
    "http-read-token",
    "token",
    "Token for -http-addr that only reads, without keys and log.",
  ),
  valueFlag("text", "http-read-token-file", "path", "File that holds that token."),
  valueFlag(
    "text",
    "http-cert-file",
    "path",
    "Serve -http-addr as HTTPS with this certificate chain (PEM).",
  ),
  valueFlag(
    "text",
    "http-key-file",
    "path",
    "File with the private key of that certificate (PEM).",
  ),
  valueFlag("text", "dns-addr", "addr", "Answer DNS queries about members here. Off by default."),
  valueFlag("text", "dns-domain", "name", "Domain of the members' DNS names.", {
    shownDefault: "serf.",
  }),
  valueFlag(
    "text",
    "dns-prefer",
    "key",
    "DNS answers with the instances whose member has this agent's value of this tag, while one is usable.",
  ),
  valueFlag("text", "dns-ttl", "duration", "How long resolvers may keep a DNS answer.", {
    shownDefault: "0s",
  }),
  valueFlag("text", "consul-addr", "addr", "Answer tools that read Consul here. Off by default."),
  valueFlag("text", "consul-datacenter", "name", "Datacenter for those tools, and in DNS names.", {
    shownDefault: "dc1",
  }),
];

/** The result of the command line: a part of the configuration, and the files to read before it. */
export interface AgentFlags {
  readonly config: PartialAgentConfig;
  readonly configPaths: readonly string[];
  /** All invalid tags and durations, in the reference's words. */
  readonly faults: readonly string[];
}

/** @throws {FlagError} for words that do not belong to a flag. */
export function readAgentFlags(words: readonly string[]): AgentFlags {
  const { values, lists } = parseFlags(words, agentFlags);
  const config: Record<string, unknown> = {};
  const faults: string[] = [];
  for (const entry of configKeys) {
    if (entry.kind === "ignored-claim" || entry.flag === undefined) continue;
    const { kind, field, flag } = entry;
    const [value, list = []] = [values.get(flag), lists.get(flag)];
    if (kind === "list" || kind === "items") config[field] = list;
    else if (kind === "tags") config[field] = readTags(list, faults);
    else if (value === undefined || value === "") continue;
    else if (kind === "switch") config[field] = value !== true;
    else if (kind === "duration") config[field] = readDuration(flag, value, faults);
    else if (kind === "seconds") config[field] = readDuration(flag, value, faults) / 1_000;
    else config[field] = value;
  }
  return { config, configPaths: lists.get(CONFIG_LIST) ?? [], faults };
}

function readTags(texts: readonly string[], faults: string[]): Readonly<Record<string, string>> {
  const tags: (readonly [string, string])[] = [];
  for (const text of texts) {
    try {
      tags.push(parseTag(text));
    } catch (error) {
      if (!(error instanceof TagError)) throw error;
      faults.push(`Error: ${error.message} (flag -tag: write key=value)`);
    }
  }
  return Object.fromEntries(tags);
}

/**
 * Deviation: the flag's name is added to the reference's text, which does not contain it.
 *
 * @returns milliseconds; 0, which changes nothing, if the value is invalid.
 */
function readDuration(flag: string, value: unknown, faults: string[]): number {
  try {
    return parseDuration(String(value)).ms;
  } catch (error) {
    if (!(error instanceof DurationError)) throw error;
    faults.push(`Error: ${error.message} (flag -${flag})`);
    return 0;
  }
}
