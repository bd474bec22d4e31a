/**
 * Reads facts from the log of an agent, ours or the reference's.
 *
 * Other members choose the names of events and their own, and those appear in the log. So every
 * pattern for a line must match from its first character, with the part of the agent that wrote it.
 *
 * Source: agent specification §4.
 */
import type { AddressOutcome } from "@x/swim/node";

/** One record of the log. It may have several lines. */
export interface LogLine {
  /** Seconds before the newest record. An examination writes some itself. */
  readonly ageSeconds: number;
  /** After the time, such as `[INFO] agent: Serf agent starting`. */
  readonly text: string;
}

/** An IP address and a port. The group is the address. */
export const ENDPOINT: string = String.raw`\[?([\da-fA-F:.]+?)(?:%[\w.-]+)?\]?:\d{1,5}`;

const RECORD = /^(\d{4})\/(\d\d)\/(\d\d) (\d\d):(\d\d):(\d\d) (\[[A-Z]+\] .*)$/s;
/** Older lines may be about problems that are over. */
export const RECENT_SECONDS = 30;
/** A member whose datagrams get no answer opens a connection for each of its pings. */
const FREQUENT_PEER_CONNECTIONS = 3;

/** Records without a time are left out. */
export function readLog(records: readonly string[]): readonly LogLine[] {
  const lines = records.flatMap((record) => {
    const match = RECORD.exec(record);
    if (match === null) return [];
    const [year = 0, month = 1, day, hour, minute, second] = match.slice(1, 7).map(Number);
    return [{ ms: Date.UTC(year, month - 1, day, hour, minute, second), text: match[7] ?? "" }];
  });
  const newestMs = lines.at(-1)?.ms ?? 0;
  // The times are local, so lines from before the end of summer time seem to lie ahead.
  return lines.map(({ ms, text }) => ({ ageSeconds: Math.abs(newestMs - ms) / 1_000, text }));
}

/** How often the first group of a pattern had each value in recent lines. */
function countRecent(log: readonly LogLine[], pattern: RegExp): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const { ageSeconds, text } of log) {
    const value = ageSeconds <= RECENT_SECONDS ? pattern.exec(text)?.[1] : undefined;
    if (value !== undefined) counts.set(value, (counts.get(value) ?? 0) + 1);
  }
  return counts;
}

/** For each member, how many direct pings were not answered recently. */
export function failedPings(log: readonly LogLine[]): ReadonlyMap<string, number> {
  return countRecent(log, /^\[DEBUG\] memberlist: Failed (?:UDP )?ping: (.+) \(timeout reached\)$/);
}

/** The members that flap damping has recently kept as failed. */
export function heldMembers(log: readonly LogLine[]): ReadonlyMap<string, number> {
  return countRecent(log, /^\[WARN\] serf: (.+) has failed [\w ]+: it counts as failed until /);
}

/** Where a second member of some name has recently been heard of, as `ip:port`. */
export function nameConflictAddresses(log: readonly LogLine[]): readonly string[] {
  const line =
    /^\[\w+\] memberlist: Conflicting address for .+\. Mine: \S+ Theirs: (\S+)(?: Old state: \d)?$/;
  return [...countRecent(log, line).keys()];
}

/** Whether this machine has just refused to send a datagram, as its firewall does. */
export function isSendingForbidden(log: readonly LogLine[]): boolean {
  const pattern =
    /^\[(?:ERR|WARN)\] memberlist: Failed to send [\w ]+(?: to \S+)?: write udp \S+ (?:sendto: operation not permitted|send EPERM \S+)$/;
  return log.some(({ ageSeconds, text }) => ageSeconds <= RECENT_SECONDS && pattern.test(text));
}

/** The IP addresses from which several connections have come recently. */
export function frequentTcpPeers(log: readonly LogLine[]): readonly string[] {
  const line = String.raw`^\[DEBUG\] memberlist: Stream connection from=${ENDPOINT}$`;
  const counts = [...countRecent(log, new RegExp(line))];
  return counts.flatMap(([address, count]) => (count >= FREQUENT_PEER_CONNECTIONS ? address : []));
}

/** The reference's words for a message that cannot be decrypted. Source: wire specification §13. */
export const KEY_ERRORS: string =
  "No installed keys could decrypt the message|Encryption is configured but remote state is not encrypted|Remote state is encrypted and encryption is not configured";

/** Whether the failure of an exchange that this agent began shows that the other side has no key. */
export function isUnencryptedResponse(failure: string): boolean {
  return /remote[ -]error: /.test(failure)
    ? failure.includes("encryption is not configured")
    : failure.includes("remote state is not encrypted");
}

/** A line about a message that could not be decrypted, after its level. The group is the sender. */
export const UNDECRYPTED: string = `memberlist: (?:failed to receive: (?:${KEY_ERRORS})|Decrypt packet failed: .*) from=${ENDPOINT}`;

/** The IP addresses with which an exchange has recently failed because of the key. */
export function keyMismatchAddresses(log: readonly LogLine[]): ReadonlySet<string> {
  const patterns = [
    `${UNDECRYPTED}$`,
    `memberlist: Failed to join ${ENDPOINT}: (?:remote error: )?(?:${KEY_ERRORS})`,
  ].map((pattern) => new RegExp(String.raw`^\[[A-Z]+\] ${pattern}`));
  return new Set(patterns.flatMap((pattern) => [...countRecent(log, pattern).keys()]));
}

const FAILURE_KINDS: readonly (readonly [RegExp, AddressOutcome["kind"]])[] = [
  [/^Failed to resolve /, "unresolved"],
  [new RegExp(KEY_ERRORS), "wrong-key"],
  [/connection refused$/, "refused"],
  [/(?:timeout|no route to host|network is unreachable)$/, "unanswered"],
  [/(?:EOF|connection reset by peer)$/, "other-label"],
];

/** The failures of the last attempt of `retry_join`, for an agent that has no other way to tell. */
export function loggedJoinAttempts(log: readonly LogLine[]): readonly AddressOutcome[] {
  const last = log.findLast(({ text }) =>
    /^\[(?:WARN|INFO)\] agent: Join (?:failed|completed)/.test(text),
  );
  const failures = last?.text.matchAll(/^\s*\* (Failed to (?:join|resolve) (\S+): (.*))$/gm) ?? [];
  return [...failures].map(([, failure = "", text = "", message = ""]) => {
    const kind = FAILURE_KINDS.find(([pattern]) => pattern.test(failure))?.[1] ?? "failed";
    return { text, address: "", kind, message };
  });
}
