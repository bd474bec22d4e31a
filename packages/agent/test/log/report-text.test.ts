import { type SerfReport, serfReportLevel, serfReportText } from "@x/serf";
import { type SwimReport, swimReportLevel, swimReportText } from "@x/swim";
import { describe, expect, it } from "vitest";
import { withToJson } from "../../../serf/src/node/report-to-json.ts";
import { ReportLog } from "../../src/log/report-log.ts";
import { member } from "../support/members.ts";

const bar = { address: "127.0.0.1", port: 21001 };
const other = { address: "fd00::1", port: 7946 };

/**
 * A sample of each SWIM report, with its expected log line. The keys are the report kinds, so
 * adding a kind without a sample fails to compile.
 */
const swimReports: { readonly [Kind in SwimReport["kind"]]: readonly [SwimReport, string] } = {
  "probe-failed": [
    { kind: "probe-failed", name: "bar", endpoint: bar },
    "Suspect bar has failed, no acks received",
  ],
  "probe-send-failed": [
    { kind: "probe-send-failed", name: "bar", message: "no route" },
    "Failed to send ping to bar: no route",
  ],
  "ping-timed-out": [
    { kind: "ping-timed-out", name: "bar", endpoint: bar },
    "Failed UDP ping: bar (timeout reached)",
  ],
  "udp-unreachable": [
    { kind: "udp-unreachable", name: "bar", endpoint: bar },
    "Was able to connect to bar over TCP but UDP probes failed, network may be misconfigured",
  ],
  "suspicion-timed-out": [
    { kind: "suspicion-timed-out", name: "bar", confirmationCount: 0 },
    "Marking bar as failed, suspect timeout reached (0 peer confirmations)",
  ],
  refuting: [
    { kind: "refuting", claim: "dead", from: "foo", incarnation: 3 },
    "Refuting a dead message (from: foo)",
  ],
  "incarnation-exhausted": [
    { kind: "incarnation-exhausted" },
    "The local incarnation number has reached its maximum: restart this member under a different name",
  ],
  "health-changed": [
    { kind: "health-changed", score: 2, previous: 1 },
    "Local health score went from 1 to 2",
  ],
  "nacks-missing": [
    { kind: "nacks-missing", name: "bar", missingCount: 2 },
    "2 relays did not respond to an indirect probe of bar",
  ],
  "push-pull-started": [
    { kind: "push-pull-started", name: "bar", endpoint: bar, isJoin: false },
    "Initiating push/pull sync with: bar 127.0.0.1:21001",
  ],
  "push-pull-failed": [
    {
      kind: "push-pull-failed",
      name: "",
      endpoint: other,
      isJoin: false,
      code: "refused",
      message: "refused",
    },
    "Push/Pull with [fd00::1]:7946 failed: refused",
  ],
  "push-pull-merged": [
    { kind: "push-pull-merged", endpoint: bar, memberCount: 3, isJoin: true },
    "Merged the state of 3 members from 127.0.0.1:21001",
  ],
  "version-mismatch": [
    { kind: "version-mismatch", endpoint: bar, name: "x", scope: "record", message: "too new" },
    "Protocol versions of x from 127.0.0.1:21001 do not fit: too new",
  ],
  "members-refused": [
    { kind: "members-refused", endpoint: bar, count: 2 },
    "Ignored 2 invalid members in the push/pull state from 127.0.0.1:21001",
  ],
  "merge-vetoed": [
    { kind: "merge-vetoed", endpoint: bar, reason: "no" },
    "Cluster merge with 127.0.0.1:21001 cancelled: no",
  ],
  "stream-accepted": [
    { kind: "stream-accepted", remote: { address: "127.0.0.1", port: 53016 } },
    "Stream connection from=127.0.0.1:53016",
  ],
  "stream-rejected": [
    { kind: "stream-rejected", remote: bar, code: "not-allowed", message: "not allowed" },
    "failed to receive: not allowed from=127.0.0.1:21001",
  ],
  "packet-rejected": [
    { kind: "packet-rejected", source: bar, code: "undecryptable", message: "No key" },
    "Decrypt packet failed: No key from=127.0.0.1:21001",
  ],
  "ping-misaddressed": [
    { kind: "ping-misaddressed", source: bar, name: "x" },
    "Got ping for unexpected node 'x' from=127.0.0.1:21001",
  ],
  "answer-unexpected": [
    { kind: "answer-unexpected", source: bar, reason: "unknown" },
    "Got an unexpected response from=127.0.0.1:21001 (unknown)",
  ],
  "answer-withheld": [
    { kind: "answer-withheld", source: bar, reason: "rate-limited" },
    "Did not respond to a request from=127.0.0.1:21001 (rate-limited)",
  ],
  "inbound-queue-full": [
    { kind: "inbound-queue-full", source: bar, messageKind: "suspect" },
    "Handler queue full, dropping message (suspect) from=127.0.0.1:21001",
  ],
  "claim-refused": [
    { kind: "claim-refused", name: "x", source: bar, reason: "invalid-name", message: "bad name" },
    "Rejected a membership update about x: bad name",
  ],
  "name-conflict": [
    { kind: "name-conflict", name: "x", existing: bar, other, state: "alive" },
    "Conflicting address for x. Mine: 127.0.0.1:21001 Theirs: [fd00::1]:7946 Old state: 0",
  ],
  "address-changed": [
    { kind: "address-changed", name: "x", previous: bar, current: other },
    "Updating address for left or failed node x from 127.0.0.1:21001 to [fd00::1]:7946",
  ],
  "broadcast-too-large": [
    { kind: "broadcast-too-large", bytes: 9, limitBytes: 5 },
    "Dropped a broadcast of 9 bytes: only 5 bytes were available in the packet",
  ],
  "broadcast-queue-full": [
    { kind: "broadcast-queue-full", droppedCount: 4 },
    "Broadcast queue full, dropped the 4 most transmitted broadcasts",
  ],
  "member-reaped": [{ kind: "member-reaped", name: "x" }, "Reaped member x"],
  "lost-member-tried": [
    { kind: "lost-member-tried", name: "x", endpoint: bar },
    "Trying to reconnect to lost member x at 127.0.0.1:21001",
  ],
  "reports-suppressed": [
    { kind: "reports-suppressed", of: "packet-rejected", count: 7 },
    "Suppressed 7 more reports of packet-rejected",
  ],
  "datagram-failed": [
    { kind: "datagram-failed", target: bar, message: "EPERM" },
    "Failed to send UDP message to 127.0.0.1:21001: EPERM",
  ],
  "hook-failed": [
    { kind: "hook-failed", hook: "vetoAlive", message: "no JSON", error: undefined },
    "The vetoAlive hook failed: no JSON",
  ],
  "user-stream-failed": [
    { kind: "user-stream-failed", endpoint: bar, code: "refused", message: "refused" },
    "Failed to send user message to 127.0.0.1:21001: refused",
  ],
};

const barMember = member({ name: "bar", endpoint: bar });

const serfReports: { readonly [Kind in SerfReport["kind"]]: readonly [SerfReport, string] } = {
  "member-changed": [
    { kind: "member-changed", change: "join", member: barMember, isForced: false },
    "EventMemberJoin: bar 127.0.0.1",
  ],
  "member-flapped": [
    { kind: "member-flapped", member: barMember },
    "bar is flapping (it rejoined soon after it failed): its network may be unstable",
  ],
  "flap-held": [
    { kind: "flap-held", member: barMember, failureCount: 3, stableMs: 30_000 },
    "bar has failed 3 times in a row: it counts as failed until it has been stable for 30s",
  ],
  "partition-detected": [
    { kind: "partition-detected", members: [barMember, barMember], presentCount: 3 },
    "2 members failed together, 3 remain: possible network partition",
  ],
  "partition-healed": [
    { kind: "partition-healed", members: [barMember], missingCount: 1, lastedMs: 61_000 },
    "The partition has healed after 61s: 1 back, 1 still missing",
  ],
  "clusters-merged": [
    { kind: "clusters-merged", names: ["a", "b", "c", "d", "e"], ownCount: 7 },
    "Two clusters have become one: a, b, c and 2 more joined the 7 members here",
  ],
  "address-misleads": [
    { kind: "address-misleads", name: "bar", endpoint: { address: "::1", port: 7_946 } },
    "bar advertises [::1]:7946, which is an address of this machine. If that member runs on another machine, use -advertise or -iface to give each agent an address that other members can reach",
  ],
  "member-suspected": [
    { kind: "member-suspected", member: barMember },
    "bar is suspected of having failed: waiting for it to refute the suspicion",
  ],
  "suspicion-refuted": [
    { kind: "suspicion-refuted", member: barMember },
    "bar has refuted the suspicion and is alive",
  ],
  "message-received": [
    { kind: "message-received", messageKind: "join", subject: "baz" },
    "messageJoinType: baz",
  ],
  "message-rejected": [
    { kind: "message-rejected", code: "clock-jump", message: "too far" },
    "Dropped a message (clock-jump): too far",
  ],
  "remote-state-rejected": [
    { kind: "remote-state-rejected", message: "no map" },
    "Dropped a remote state: no map",
  ],
  "state-exchanged": [
    { kind: "state-exchanged" },
    "Merged the state of another member for the first time",
  ],
  "stranger-left": [{ kind: "stranger-left", name: "b" }, "Unknown member has left: b"],
  "leave-refuted": [{ kind: "leave-refuted", lamportTime: 3n }, "Refuting an older leave intent"],
  "event-numbers-jumped": [
    { kind: "event-numbers-jumped", from: 2, to: 4_294_967_295 },
    "A sender's event sequence number jumped from 2 to 4294967295: a member probably sent an invalid number",
  ],
  "clock-jumped": [
    { kind: "clock-jumped", clock: "event", from: 12n, to: 200_000_000_000_000n },
    "The event clock jumped from 12 to 200000000000000: a member sent an invalid Lamport time",
  ],
  "leaving-recovered": [
    { kind: "leaving-recovered", member: barMember },
    "bar did not leave and is marked alive again",
  ],
  "intent-buffer-full": [
    { kind: "intent-buffer-full", name: "x" },
    "Too many buffered intents for unknown members, dropped an intent for x",
  ],
  "reconnect-attempted": [
    { kind: "reconnect-attempted", name: "bar", endpoint: bar },
    "attempting reconnect to bar 127.0.0.1:21001",
  ],
  reconnected: [
    { kind: "reconnected", name: "bar", endpoint: bar },
    "Reconnected to bar 127.0.0.1:21001",
  ],
  "rejoin-attempted": [
    { kind: "rejoin-attempted", name: "bar", address: "127.0.0.1:21001" },
    "Attempting re-join to previously known node: bar: 127.0.0.1:21001",
  ],
  rejoined: [
    { kind: "rejoined", name: "bar", address: "127.0.0.1:21001" },
    "Re-joined to previously known node: bar: 127.0.0.1:21001",
  ],
  "rejoin-failed": [
    { kind: "rejoin-failed", triedCount: 2, retryInMs: 30_000 },
    "Failed to re-join any previously known node (2 tried), trying again in 30s",
  ],
  "leave-timed-out": [
    { kind: "leave-timed-out", stage: "intent" },
    "timeout while waiting for graceful leave",
  ],
  "shutdown-without-leave": [{ kind: "shutdown-without-leave" }, "Shutdown without a Leave"],
  "name-conflict": [
    { kind: "name-conflict", name: "foo", isOwn: true, isPutToVote: true, existing: bar, other },
    "Node name conflicts with another node at [fd00::1]:7946. Names must be unique! (Resolution enabled: true)",
  ],
  "name-rival-silent": [
    { kind: "name-rival-silent", other: { address: "fd00::2", port: 7946 } },
    "The cluster still knows this member's name at [fd00::2]:7946, which does not respond. Other members will accept the new address once the old one is marked failed",
  ],
  "name-conflict-voted": [
    { kind: "name-conflict-voted", agreeingCount: 0, voteCount: 2, hasWon: false },
    "minority in name conflict resolution, quitting [0 / 2]",
  ],
  "events-lost": [
    { kind: "events-lost", cause: "missed", count: 7 },
    "Lost user events: 7 did not arrive, and other members no longer have them",
  ],
  "state-events-dropped": [
    { kind: "state-events-dropped", droppedCount: 9 },
    "Ignored the oldest 9 user events of a push/pull: the merge queue is full",
  ],
  "queue-deep": [{ kind: "queue-deep", queue: "intent", depth: 200 }, "Intent queue depth: 200"],
  "queue-pruned": [
    { kind: "queue-pruned", queue: "event", droppedCount: 3 },
    "Event queue full, dropped 3 messages",
  ],
  "broadcast-too-large": [
    { kind: "broadcast-too-large", queue: "query", bytes: 2000 },
    "Query of 2000 bytes does not fit into a packet and was dropped",
  ],
  "response-dropped": [
    { kind: "response-dropped", from: "bar", lamportTime: 3n, reason: "duplicate-ack" },
    "Dropped a response from bar to query 3 (duplicate-ack)",
  ],
  "query-reasked": [
    { kind: "query-reasked", name: "load", memberCount: 2 },
    "Retrying query 'load' for 2 members that have not responded",
  ],
  "answer-repeated": [{ kind: "answer-repeated", id: 5 }, "Retransmitted the response to query 5"],
  "answer-failed": [
    { kind: "answer-failed", query: "load", asker: bar, message: "late" },
    "Failed to respond to query 'load': late",
  ],
  "relay-refused": [
    { kind: "relay-refused", reason: "unknown-member" },
    "Refused to relay a message (unknown-member)",
  ],
  "conflict-query-received": [
    { kind: "conflict-query-received", name: "foo" },
    "Got conflict resolution query for 'foo'",
  ],
  "internal-query-unknown": [
    { kind: "internal-query-unknown", name: "_serf_x" },
    "Unhandled internal query '_serf_x'",
  ],
  "key-operation": [
    { kind: "key-operation", operation: "install", failure: "disk full" },
    "Failed to install key: disk full",
  ],
  "key-query-received": [
    { kind: "key-query-received", operation: "list" },
    "Received list-keys query",
  ],
  "message-outdated": [
    {
      kind: "message-outdated",
      messageKind: "user-event",
      name: "deploy",
      lamportTime: 3n,
      currentTime: 900n,
    },
    "received old event deploy from time 3 (current: 900)",
  ],
  "query-filter-unreadable": [
    {
      kind: "query-filter-unreadable",
      query: "load",
      message: "query has unrecognized filter type: 9",
    },
    "query has unrecognized filter type: 9",
  ],
  "coordinate-rejected": [
    { kind: "coordinate-rejected", name: "bar", message: "NaN" },
    "Rejected coordinate from bar: NaN",
  ],
  "shut-down": [{ kind: "shut-down", reason: "requested" }, "Stopped (requested)"],
};

function agentLines(report: SerfReport | SwimReport): string[] {
  const lines: string[] = [];
  new ReportLog((_, component, text) => lines.push(`${component}: ${text}`)).handle(report, 0);
  return lines;
}

describe("swimReportText (agent specification §4)", () => {
  it.each(Object.entries(swimReports))("has a line for %s", (_, [report, text]) => {
    expect(agentLines(report)).toEqual([`memberlist: ${text}`]);
    expect(serfReportLevel(report)).toBe(swimReportLevel(report));
    expect(swimReportText(report)).toBe(text);
  });

  it("omits the sender when an alive message is refuted", () => {
    const report = { kind: "refuting", claim: "alive", from: "", incarnation: 1 } as const;

    expect(swimReportText(report)).toBe("Refuting an alive message");
  });
});

describe("serfReportText (agent specification §4)", () => {
  it.each(Object.entries(serfReports))("has a line for %s", (_, [report, text]) => {
    const withoutFlags = text.replace(
      "-advertise or -iface to give each agent",
      "the advertise option to give each member",
    );

    expect(agentLines(report)).toEqual(report.kind === "shut-down" ? [] : [`serf: ${text}`]);
    expect(serfReportText(report)).toBe(withoutFlags);
    expect(serfReportText(report)).not.toMatch(/agent| -[a-z]/);
  });

  it("reports that resolution is disabled in a conflict over the local name", () => {
    const conflict = { kind: "name-conflict", name: "foo", isOwn: true, existing: bar } as const;

    expect(serfReportText({ ...conflict, other, isPutToVote: false })).toContain(
      "Names must be unique! (Resolution enabled: false)",
    );
  });

  it.each([
    ["snapshot", "timeout while writing the leave to the snapshot"],
    ["intent", "timeout while waiting for graceful leave"],
    ["membership", "timeout waiting for leave broadcast"],
  ] as const)("reports a leave timeout in the %s stage", (stage, text) => {
    expect(serfReportText({ kind: "leave-timed-out", stage })).toBe(text);
  });

  it.each([
    ["leave", false, "EventMemberLeave: bar 127.0.0.1"],
    ["failed", false, "EventMemberFailed: bar 127.0.0.1"],
    ["update", false, "EventMemberUpdate: bar"],
    ["reap", false, "EventMemberReap: bar"],
    ["leave", true, "EventMemberLeave (forced): bar 127.0.0.1"],
    ["reap", true, "EventMemberReap (forced): bar 127.0.0.1"],
  ] as const)("formats a member %s (forced: %s) like HashiCorp Serf", (change, isForced, text) => {
    const report = { kind: "member-changed", change, member: barMember, isForced } as const;

    expect(serfReportText(report)).toBe(text);
  });

  it.each([
    ["leave", "messageLeaveType: x"],
    ["user-event", "messageUserEventType: x"],
    ["query", "messageQueryType: x"],
    ["query-response", "messageQueryResponseType: x"],
  ] as const)("formats a received %s message like HashiCorp Serf", (messageKind, text) => {
    expect(serfReportText({ kind: "message-received", messageKind, subject: "x" })).toBe(text);
  });
});

it("serialises every kind of report as JSON", () => {
  for (const [report] of Object.values(swimReports))
    expect(JSON.stringify(report)).toContain(report.kind);
  for (const [report] of Object.values(serfReports))
    expect(JSON.stringify(withToJson({ ...report }))).toContain(report.kind);
});
