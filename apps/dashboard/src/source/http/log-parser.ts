/**
 * Parses the agent's log lines into events. The log provides suspicions, key operations, and events
 * older than those that the gateway has stored.
 *
 * An agent replays its last 512 lines to each new log subscriber. This implementation and HashiCorp
 * Serf log member events in the same format.
 */
import type { Activity, KeyChange, MemberActivityKind } from "../cluster-source.ts";

const MEMBER_LINES: Readonly<Record<string, MemberActivityKind>> = {
  EventMemberJoin: "member-join",
  EventMemberLeave: "member-leave",
  EventMemberFailed: "member-failed",
  EventMemberUpdate: "member-update",
  EventMemberReap: "member-reap",
};

const KEY_REFUSED =
  /^serf: (?:Failed to (?:install|change primary|remove) key|No keyring to modify)/;
const LINE = /^(\d{4})\/(\d\d)\/(\d\d) (\d\d):(\d\d):(\d\d)(?:\.\d+)? \[\w+\] +(.*)$/s;

/**
 * Parses a log line into an event, or returns `undefined` if the line describes none.
 *
 * @param line - the raw line, timestamped in the agent's time zone.
 * @param timeMs - the gateway's timestamp. Defaults to the line's time in the browser's time zone.
 */
export function readLogLine(line: string, timeMs?: number): Activity | undefined {
  const [, year, month, day, hour, minute, second, text = ""] = LINE.exec(line) ?? [];
  if (year === undefined) return undefined;
  const [y = 0, mo = 0, d = 0, h = 0, mi = 0, s = 0] = [year, month, day, hour, minute, second].map(
    Number,
  );
  const atMs = timeMs ?? new Date(y, mo - 1, d, h, mi, s).getTime();
  const [, event = "", forced, about = ""] =
    /^serf: (EventMember\w+)( \(forced\))?: (.*)$/s.exec(text) ?? [];
  const kind = Object.hasOwn(MEMBER_LINES, event) ? MEMBER_LINES[event] : undefined;
  if (kind !== undefined) {
    // The member's name is followed by its address, which must be removed. The exceptions are
    // update lines and reap lines without "(forced)", which contain only the name.
    const isBare = forced === undefined && (kind === "member-update" || kind === "member-reap");
    return { kind, atMs, names: [isBare ? about : about.replace(/ \S+$/, "")] };
  }
  const [, suspect] = /^memberlist: Suspect (.*) has failed, no acks received/s.exec(text) ?? [];
  if (suspect !== undefined) return { kind: "member-suspected", atMs, names: [suspect] };
  const [, step] = /^serf: Received (install|use|remove)-key query/.exec(text) ?? [];
  if (step !== undefined) return { kind: "key", atMs, step: step as KeyChange };
  if (KEY_REFUSED.test(text)) return { kind: "key", atMs, step: "refused" };
  const [, what, name] = /^agent: Received event: (user-event|query): (.*)$/s.exec(text) ?? [];
  if (name === undefined) return undefined;
  return { kind: what === "query" ? "query" : "user", atMs, name, payload: "" };
}
