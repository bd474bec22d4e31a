/**
 * Parses the agent's log lines into events. The dashboard needs them for what the gateway's event
 * stream can lack: suspicions, key operations, the agent's start and older events.
 *
 * An agent replays its last 512 lines to each new log subscriber. Our agent and HashiCorp Serf log
 * member events in the same format.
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
 * Parses a log line into an event, or returns `undefined` if the line does not describe an event.
 *
 * @param line - the raw line. Its timestamp is in the agent's time zone, which it does not state.
 * @param timeMs - the time that the gateway recorded for the line. If absent, the line's own
 *   timestamp is used, and is assumed to be in the browser's time zone.
 */
export function readLogLine(line: string, timeMs?: number): Activity | undefined {
  const [, year, month, day, hour, minute, second, text = ""] = LINE.exec(line) ?? [];
  if (year === undefined) return undefined;
  const [y = 0, mo = 0, d = 0, h = 0, mi = 0, s = 0] = [year, month, day, hour, minute, second].map(
    Number,
  );
  const atMs = timeMs ?? new Date(y, mo - 1, d, h, mi, s).getTime();
  const [, event = "", forced, subject = ""] =
    /^serf: (EventMember\w+)( \(forced\))?: (.*)$/s.exec(text) ?? [];
  const kind = Object.hasOwn(MEMBER_LINES, event) ? MEMBER_LINES[event] : undefined;
  if (kind !== undefined) {
    // Most lines end in "NAME ADDRESS", so strip the address. An update or reap line ends in just
    // the name, unless it is marked "(forced)".
    const isNameOnly = forced === undefined && (kind === "member-update" || kind === "member-reap");
    return { kind, atMs, names: [isNameOnly ? subject : subject.replace(/ \S+$/, "")] };
  }
  const [, suspect] = /^memberlist: Suspect (.*) has failed, no acks received/s.exec(text) ?? [];
  if (suspect !== undefined) return { kind: "member-suspected", atMs, names: [suspect] };
  const [, step] = /^serf: Received (install|use|remove)-key query/.exec(text) ?? [];
  if (step !== undefined) return { kind: "key", atMs, step: step as KeyChange };
  if (text === "agent: Serf agent starting") return { kind: "agent-started", atMs };
  if (KEY_REFUSED.test(text)) return { kind: "key", atMs, step: "refused" };
  const [, what, name] = /^agent: Received event: (user-event|query): (.*)$/s.exec(text) ?? [];
  if (name === undefined) return undefined;
  return { kind: what === "query" ? "query" : "user", atMs, name, payload: "" };
}
